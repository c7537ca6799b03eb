"""What tasks know of a host without asking it again."""

import json
from dataclasses import replace

import pytest
from ansible_collections.tandem.platform.plugins.action.units import read_units
from ansible_collections.tandem.platform.plugins.module_utils.host import state
from ansible_collections.tandem.platform.plugins.module_utils.host.systemd import Found, Wanted
from ansible_collections.tandem.platform.plugins.plugin_utils.sections import known_state
from ansible_collections.tandem.platform.plugins.plugin_utils.sections.known_state import KnownState

RUNNING = Found(load="loaded", active="active", sub="running", file_state="enabled")


@pytest.fixture
def known(tmp_path):
    """Return a function that gives the state of the host `h` as the next task sees it."""
    return lambda: KnownState("h", tmp_path / "run", tmp_path / "cache")


def save_units(known, **found):
    known().save({"units": {f"{name}.service": vars(unit) for name, unit in found.items()}})


def test_without_a_state_everything_is_asked(known):
    assert not known().has_units([Wanted("x.service", state="started")])
    assert not known().has_packages(["curl"])
    assert not known().has_files({"absent": [{"path": "/etc/x", "keep": []}]})
    known().learn(paths=["/etc/x"])
    assert known().names == {"paths": [], "units": []}


def test_accounts(known):
    known().save({"users": ["root"], "groups": ["root", "adm"]})
    assert known().has_accounts(["root"], ["adm"])
    assert not known().has_accounts(["adm"], [])
    assert not known().has_accounts([], ["shop"])


def test_names_are_kept_for_the_next_run(known):
    known().save({})
    known().learn(paths=["/etc/b"], units=["x.service"])
    known().learn(paths=["/etc/a", "/etc/b"])
    assert known().names == {"paths": ["/etc/a", "/etc/b"], "units": ["x.service"]}


def test_the_list_of_names_starts_again_when_it_is_long(known, monkeypatch):
    monkeypatch.setattr(known_state, "LARGEST_LIST", 2)
    known().save({})
    known().learn(paths=["/etc/a", "/etc/b"])
    known().learn(paths=["/etc/c"])
    assert known().names == {"paths": ["/etc/c"], "units": []}


def test_a_change_discards_the_state(known):
    known().save({"packages": {"curl": "8"}})
    assert known().has_packages(["curl"])
    known().discard()
    assert not known().has_packages(["curl"])
    known().learn(paths=["/etc/x"])
    assert known().names["paths"] == ["/etc/x"]


def test_what_a_task_changed_is_forgotten(known):
    directory, absent = {"type": "directory"}, {"type": "absent"}
    paths = {"/etc/x": directory, "/etc/x/a": absent, "/etc/y": directory, "/new": absent, "/etc": directory}
    known().save({"paths": paths, "units": {"x.service": {}}, "packages": {"curl": "8"}})
    known().forget("units", paths=["/etc/x/b", "/new/folder/file"])
    assert json.loads(known()._state_file.read_text()) == {
        "paths": {"/etc/x/a": absent, "/etc/y": directory, "/etc": directory},
        "packages": {"curl": "8"},
    }
    known().forget(paths=["/etc/y"])
    known().forget(paths=["/etc/x"])
    assert [*json.loads(known()._state_file.read_text())["paths"]] == []


@pytest.mark.parametrize(
    ("found", "wanted", "same"),
    [
        (RUNNING, {"state": "started", "enabled": True}, True),
        (RUNNING, {"state": "restarted"}, False),
        (RUNNING, {"state": "started", "status_text": "Ready."}, False),
        (replace(RUNNING, status_text="Ready."), {"state": "started", "status_text": "Ready."}, True),
        (RUNNING, {"state": "reloaded"}, False),
        (RUNNING, {"state": "stopped"}, False),
        (RUNNING, {"masked": True}, False),
        (Found(load="loaded", active="failed", file_state="enabled"), {"state": "started"}, False),
        (
            Found(load="loaded", active="active", file_state="enabled", stale=True),
            {"state": "started"},
            False,
        ),
        (Found(load="masked", file_state="masked"), {"masked": True}, True),
        (Found(), {"state": "stopped", "enabled": False}, True),
        (Found(), {"enabled": True}, False),
    ],
)
def test_units(known, found, wanted, same):
    save_units(known, x=found)
    assert known().has_units([Wanted("x.service", **wanted)]) is same
    assert not known().has_units([Wanted("x.service", **wanted), Wanted("unknown.service", **wanted)])


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ({"units": [{"name": "x.service", "enabled": True}]}, [Wanted("x.service", enabled=True)]),
        ({"units": [{"name": "x.service", "enabled": "no"}]}, None),
        ({"units": [{"unit": "x.service"}]}, None),
        ({"units": [], "daemon_reload": "always"}, None),
        ({"units": []}, []),
        ({"unknown": 1}, None),
    ],
)
def test_only_plain_arguments_are_compared(arguments, expected):
    assert read_units(arguments) == expected


def payload(me, section="files", **settings):
    entry = {"path": "", "mode": "0640", "content": "aGVsbG8=", "target": "t", **me, **settings}
    return {section: [entry]}


def test_files(known, tmp_path, me):
    file, folder, link, other = (tmp_path / name for name in ("file", "folder", "link", "other"))
    file.write_text("hello")
    file.chmod(0o640)
    folder.mkdir(mode=0o750)
    (folder / "unlisted.txt").write_text("")
    link.symlink_to("t")
    read = [str(path) for path in (file, folder, link, other)]
    found = {path: state.describe(path, "key") for path in read}
    known().save({"paths": json.loads(json.dumps(found)), "key": "key"})

    def same(section, path, **settings):
        return known().has_files(payload(me, section, path=str(path), **settings))

    assert same("files", file)
    assert not same("files", file, content="aGVsbG8h")
    assert same("files", file, content="aGVsbG8h", keep=True)
    assert not same("files", other, keep=True)
    assert not same("files", file, mode="0644")
    assert not same("files", file, owner="nobody")
    assert not same("files", folder)
    assert not same("files", other)
    assert same("directories", folder, mode="0750")
    assert not same("directories", folder, mode="0755")
    assert not same("directories", file)
    assert same("links", link)
    assert not same("links", link, target="u")
    assert same("absent", other)
    assert not same("absent", file)
    assert not same("absent", tmp_path / "unknown")
    assert same("directories", folder, mode="0750", purge="*.conf")
    assert not same("directories", folder, mode="0750", purge="*.txt")


def test_a_run_asks_the_host_only_where_something_differs(player, program, tmp_path, me):
    """The second run calls no module for what is in place, and repairs what is not."""
    calls = tmp_path / "calls"
    folder = program("dpkg-query", f"#!/bin/sh\necho x >> {calls}\nprintf 'curl\\t8\\tinstalled\\n'\n")
    player.environment.update(PATH=f"{folder}:/usr/bin:/bin", XDG_CACHE_HOME=str(tmp_path / "cache"))
    out = tmp_path / "out"
    tasks = [
        {"name": "Read", "tandem.platform.host_state": {}},
        {"name": "Install", "tandem.platform.packages": {"names": ["curl"]}},
        {"name": "Deploy", "tandem.platform.files": {"files": [{"path": str(out), "content": "x", **me}]}},
        {"name": "Install again", "tandem.platform.packages": {"names": ["curl"]}},
    ]

    def run():
        calls.write_text("")
        done = player.play(tasks)
        assert done.rc == 0, done.output
        assert "state" not in done["Read"]
        return done["Read"]["paths"], done["Deploy"]["changed"], len(calls.read_text().split())

    assert run() == (0, True, 2)
    assert run() == (1, False, 1)
    out.write_text("changed by hand")
    # The change of a file changes no packages.
    assert run() == (1, True, 1)
    assert out.read_text() == "x"
