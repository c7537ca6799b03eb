"""A package comes first; without one, the host gets the program of the archive."""

import pytest

from .conftest import NAME, pack

# What the host knows of packages: by name, the installed or the offered version.
DPKG_QUERY = """#!/bin/sh
for name; do case $name in
current) printf 'current\\t1.0.0\\tinstalled\\n' ;;
old) printf 'old\\t0.9.0\\tinstalled\\n' ;;
esac; done
"""
APT_CACHE = """#!/bin/sh
case $2 in
offered) echo ' offered | 1.0.0 | http://packages.example.org stable/main amd64 Packages' ;;
old) echo ' old | 0.9.0 | http://packages.example.org stable/main amd64 Packages' ;;
esac
"""


@pytest.fixture
def task(url, tmp_path):
    """Return a function that describes a task; its name is that of the package."""

    def describe(name, package="none", address=url, path="tool", check=False, **arguments):
        settings = {
            "package": f"{package}=1.0.0",
            "archives": {"amd64": address},
            "member": "tool-prod",
            "path": str(tmp_path / path),
            "checksums": str(tmp_path / "checksums.txt"),
            **arguments,
        }
        return {
            "name": name,
            "tandem.platform.upstream_program": settings,
            "check_mode": check,
            "diff": check,
        }

    return describe


@pytest.fixture
def play(player, program, tmp_path):
    """Return a function that runs tasks on this machine, and returns their results."""
    program("dpkg", "#!/bin/sh\necho amd64\n")
    program("dpkg-query", DPKG_QUERY)
    player.environment["PATH"] = f"{program('apt-cache', APT_CACHE)}:/usr/bin:/bin"
    player.environment["XDG_CACHE_HOME"] = str(tmp_path / "cache")
    return player.play


def outcome(result):
    return result["changed"], result["source"], result["reason"]


def test_the_program_is_installed_once(play, task, release, tmp_path):
    exists = {"ansible.builtin.stat": {"path": str(tmp_path / "checksums.txt")}}
    done = play(
        [
            task("Predict", check=True),
            {"name": "Look", **exists},
            task("Install"),
            {"name": "Remove", "ansible.builtin.file": {"path": str(release), "state": "absent"}},
            task("Again"),
            task("Predict again", check=True),
            task("On another host", path="other"),
        ]
    )
    assert outcome(done["Predict"]) == (True, "archive", "")
    assert done["Predict"]["diff"][0]["prepared"].startswith(
        f"{tmp_path}/tool: the program of http://127.0.0.1"
    )
    assert done["Look"]["stat"]["exists"] is False
    assert (*outcome(done["Install"]), done["Install"]["recorded"]) == (True, "archive", "", True)
    for name in ("Again", "Predict again"):
        assert (*outcome(done[name]), done[name]["recorded"]) == (False, "archive", "", False)
    assert outcome(done["On another host"]) == (True, "archive", "")
    for name in ("tool", "other"):
        assert (tmp_path / name).read_text() == "#!/bin/sh\necho one\n"
        assert (tmp_path / name).stat().st_mode & 0o777 == 0o755


def test_what_comes_first_and_what_is_left(play, task):
    closed = f"http://127.0.0.1:9/{NAME}"
    done = play(
        [
            task("offered", "offered"),
            task("installed", "current"),
            task("configured", configured=True),
            task("old", "old", check=True),
            task("nothing", address=closed),
            task("nothing predicted", address=closed, check=True),
            task("nothing new", "old", address=closed),
            task("another architecture", archives={"arm64": closed}),
        ]
    )
    reason = f"{closed} can't be downloaded ([Errno 111] Connection refused)"
    assert {name: outcome(done[name]) for name in done.ran} == {
        "offered": (False, "package", ""),
        "installed": (False, "package", ""),
        "configured": (False, "package", ""),
        "old": (True, "archive", ""),
        "nothing": (False, "", reason),
        "nothing predicted": (False, "", reason),
        "nothing new": (False, "package", reason),
        "another architecture": (False, "", "there is no archive for amd64"),
    }


@pytest.mark.parametrize(
    ("published", "expected"), [("1.0.0", "current=1.0.0"), ("1.0.0-1", "current=1.0.0-1")]
)
def test_a_corrected_package_is_taken_where_the_repository_has_it(
    play, task, program, tmp_path, published, expected
):
    """The lists of the host are older than the repository."""
    program("apt-get", f"#!/bin/sh\necho ' current | {published} | x' > {tmp_path}/lists\n")
    program("apt-cache", f"#!/bin/sh\ngrep -s $2 {tmp_path}/lists\n")
    done = play(
        [
            task("installed", "current", corrected="current=1.0.0-1", configured=True, check=True),
            task("new host", corrected="none=1.0.0-1", configured=True),
        ]
    )
    assert [(done[name]["source"], done[name]["package"]) for name in done.ran] == [
        ("package", expected),
        ("package", "none=1.0.0-1"),
    ]


def test_another_archive_fails_and_the_program_stays(play, task, url, release, tmp_path):
    other = release.parent / "other" / NAME
    other.parent.mkdir()
    other.write_bytes(pack(b"two"))
    done = play(
        [
            task("Install"),
            # So that it is installed and downloaded again.
            {
                "name": "Remove",
                "ansible.builtin.file": {"path": str(tmp_path / "cache/tandem"), "state": "absent"},
            },
            {"name": "Change", "ansible.builtin.file": {"path": str(tmp_path / "tool"), "mode": "0700"}},
            task("Install another", address=url.replace(NAME, f"other/{NAME}")),
        ]
    )
    assert done["Install another"]["failed"]
    assert "expected SHA-256" in done["Install another"]["msg"]
    assert "actual SHA-256" in done["Install another"]["msg"]
    assert (tmp_path / "tool").read_text() == "#!/bin/sh\necho one\n"
