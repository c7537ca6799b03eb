"""Modules run through one process per host. `ssh` and sudo are stand-ins that run the command on this machine."""

import json
import os
import time
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[3]
SSH = """#!/bin/sh
for command; do :; done
case "$command" in
    *'serve(place)'*) echo "channel $$" >> "$CALLS"; echo 'Welcome'; test -z "$NO_CHANNEL" || exit 255 ;;
    *python*) echo module >> "$CALLS" ;;
esac
exec sh -c "$command"
"""
SUDO = """#!/bin/sh
while [ "$1" != /bin/sh ]; do shift; done
exec "$@"
"""
OVER_SSH = {"connection": "ssh", "become": True}


@pytest.fixture
def remote(player, program, tmp_path):
    """A player whose hosts seem to be reached by SSH; `calls` returns how each connection ran modules."""
    program("sudo", SUDO)
    calls = tmp_path / "calls"
    calls.touch()
    player.environment |= {
        "PATH": f"{program('ssh', SSH)}:{os.environ['PATH']}",
        "CALLS": str(calls),
        "ANSIBLE_PIPELINING": "true",
        "ANSIBLE_SSH_TRANSFER_METHOD": "piped",
        "TANDEM_CODE_FOLDER": str(tmp_path / "code"),
        "XDG_CACHE_HOME": str(tmp_path / "cache"),
    }
    player.calls = lambda: [line.split() for line in calls.read_text().splitlines()]
    player.kinds = lambda: [words[0] for words in player.calls()]
    return player


def tasks(folder, me):
    """A module with an action of its own, one without, and one that refuses its arguments."""
    file = {"path": f"{folder}/a", "content": "Grüße", **me}
    return [
        {"name": "write", "tandem.platform.files": {"files": [file]}},
        {"name": "find", "tandem.platform.find_paths": {"patterns": [f"{folder}/?"]}},
        {"name": "fail", "tandem.platform.find_paths": {}},
    ]


def test_results_are_those_of_ansibles_own_way(remote, tmp_path, me):
    results = []
    for setting in ("on", "off"):
        (tmp_path / "a").unlink(missing_ok=True)
        remote.environment["TANDEM_CHANNEL"] = setting
        results.append(remote.play(tasks(tmp_path, me), "--diff", **OVER_SSH).results["here"])
    assert remote.kinds() == ["channel", "module", "module", "module"]
    assert results[0] == results[1]
    assert results[0]["find"]["paths"] == [f"{tmp_path}/a"] and results[0]["fail"]["failed"]


def test_check_mode_changes_nothing(remote, tmp_path, me):
    played = remote.play(tasks(tmp_path, me)[:2], "--check", **OVER_SSH)
    assert played["write"]["changed"] and played["find"]["paths"] == []
    assert remote.kinds() == ["channel"]


def test_the_process_ends_with_the_run_and_its_code_is_kept(remote, tmp_path, me):
    for _ in range(2):
        assert remote.play(tasks(tmp_path, me)[:2], **OVER_SSH).rc == 0
    assert len(list((tmp_path / "code").iterdir())) == 1
    deadline = time.monotonic() + 30
    while any(Path("/proc", pid).exists() for _, pid in remote.calls()):
        assert time.monotonic() < deadline
        time.sleep(0.1)


def test_a_channel_that_does_not_open_is_given_up(remote, tmp_path, me):
    remote.environment["NO_CHANNEL"] = "1"
    played = remote.play(tasks(tmp_path, me), **OVER_SSH)
    assert played["find"]["paths"] == [f"{tmp_path}/a"]
    assert remote.kinds() == ["channel", "module", "channel", "module", "module"]


@pytest.mark.parametrize(
    ("refused", "kinds"), [("", ["channel"]), ("1", ["channel", "channel", "module", "channel", "module"])]
)
def test_a_channel_that_was_opened_early_is_used_or_tried_again(remote, tmp_path, me, refused, kinds):
    remote.environment["NO_CHANNEL"] = refused
    early = [{"tandem.platform.open_channel": {}}] * 2
    played = remote.play([*early[: 1 if refused else 2], *tasks(tmp_path, me)[:2]], **OVER_SSH)
    assert played["find"]["paths"] == [f"{tmp_path}/a"]
    assert remote.kinds() == kinds


@pytest.mark.parametrize("signal", ["KILL", "STOP"])
def test_a_lost_connection_is_opened_again(remote, tmp_path, me, signal):
    """A host that has booted does not answer on its former connections."""
    write, find, _ = tasks(tmp_path, me)
    server = (
        "$(pgrep -n -f '^/usr/bin/py.* -I -c .*serve' -s $(ps -o sid= -p $(head -1 $CALLS | cut -d' ' -f2)))"
    )
    kill = f"server={server}; kill -{signal} $server; sleep 7; kill -KILL $server; true"
    lose = {"name": "lose", "ansible.builtin.raw": kill, "become": False}
    played = remote.play([write, lose, find], **OVER_SSH)
    assert played["find"]["paths"] == [f"{tmp_path}/a"], played.output
    assert remote.kinds() == ["channel", "channel"]


def test_a_module_is_not_repeated_if_the_connection_ends_meanwhile(remote, program, tmp_path, me):
    program("end", "#!/bin/sh\npkill -KILL -s 0 -f '^/usr/bin/python3 -I -c .*serve'\n")
    file = {"path": f"{tmp_path}/a", "content": "a", "validate": "end %s", **me}
    played = remote.play([{"name": "write", "tandem.platform.files": {"files": [file]}}], **OVER_SSH)
    assert played["write"]["unreachable"] and remote.kinds() == ["channel"]


@pytest.mark.parametrize("more", [{"environment": {"A": "b"}}, {"become": False}, {"become_user": "other"}])
def test_unusual_tasks_take_ansibles_own_way(remote, tmp_path, me, more):
    assert remote.play([tasks(tmp_path, me)[1] | more], **OVER_SSH).rc == 0
    assert remote.kinds() == ["module"]


def test_delegated_tasks_share_the_channel_of_their_host(remote, tmp_path, me):
    played = remote.play([tasks(tmp_path, me)[1] | {"delegate_to": "one"}], hosts="one,two,three", **OVER_SSH)
    assert played.rc == 0 and len(played.results) == 3
    assert remote.kinds() == ["channel"]


def test_each_module_has_an_action():
    routes = yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["plugin_routing"]["modules"]
    modules, actions = (
        {path.stem for path in (ROOT / "plugins" / kind).glob("*.py")} for kind in ("modules", "action")
    )
    assert {name for name, route in routes.items() if "action_plugin" in route} == modules - actions
    assert json.dumps(routes).count("tandem.platform.module") == len(modules - actions)
