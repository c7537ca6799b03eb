"""With `platform_build_reads`, builds find the programs of a home folder, and a failed one says what it lacks."""

import sys
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.isolation import user_environment


@pytest.fixture
def home(tmp_path, monkeypatch):
    """A home folder that is reached through a link. The controller's Python is not in it."""
    (tmp_path / "home").mkdir()
    (tmp_path / "link").symlink_to("home")
    monkeypatch.setenv("HOME", str(tmp_path / "link"))
    monkeypatch.setenv("PATH", "/usr/bin")
    return tmp_path / "home"


def write(home, *names):
    for name in names:
        (home / name).parent.mkdir(parents=True, exist_ok=True)
        (home / name).touch()


def seen(home, *reads):
    return [str(path.relative_to(home)) for path in user_environment.paths(home, reads)]


@pytest.mark.parametrize(
    ("folder", "files", "expected"),
    [
        (".nvm/v20/bin", [".nvm/v20/lib/npm", ".nvm/alias"], [".nvm/v20/bin", ".nvm/v20/lib"]),
        (".cargo/bin", [".cargo/credentials.toml"], [".cargo/bin"]),
        (".local/bin", [".local/share/keyrings/login"], [".local/bin"]),
        ("bin", ["lib/letters"], ["bin"]),
        ("", [".netrc"], []),
    ],
)
def test_programs_on_path(home, monkeypatch, folder, files, expected):
    write(home, Path(folder, "program"), "project/vault-password", *files)
    monkeypatch.chdir(home / "project")
    monkeypatch.setenv("PATH", f"/usr/bin::{Path.home() / folder}")  # an empty one is the current folder
    assert seen(home) == expected


def test_a_python_that_links_lead_to(home, monkeypatch):
    """As in a virtual environment that uv has made."""
    write(home, "python/3.12.1/bin/python", "python/3.12.1/lib/os.py", "tool/bin/pip")
    (home / "python/3.12").symlink_to("3.12.1")
    (home / "tool/bin/python").symlink_to(Path.home() / "python/3.12/bin/python")
    monkeypatch.setattr(sys, "executable", str(Path.home() / "tool/bin/python"))
    assert seen(home) == ["python/3.12/bin", "python/3.12/lib", "tool/bin"]


def test_what_the_platform_allows(home):
    write(home, ".config/hugo/a", ".config/hugo/b", ".netrc")
    assert seen(home, "~/.config/hugo", "~/.config/hugo/a", "~/missing", "MAPS_KEY") == [".config/hugo"]


def test_a_failed_build_says_what_it_could_not_read(home, monkeypatch):
    write(home, "seen/a", "settings.json")
    monkeypatch.setenv("MAPS_KEY", "secret")
    monkeypatch.setattr(user_environment.tempfile, "gettempdir", lambda: "/var/tmp")
    paths = f"'{home}/settings.json', {Path.home()}/seen/a {home}/missing"
    output = f"Error: MAPS_KEY is not set, PATH is\nENOENT: {paths}"
    found = user_environment.advice(output, home, ["~/seen"])
    assert found.endswith("platform_build_reads: [~/seen, MAPS_KEY, ~/settings.json]")
    assert not user_environment.advice("SyntaxError", home, [])
