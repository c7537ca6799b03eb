"""sudo may ask for a password."""

import stat
import subprocess
from pathlib import Path

import click
import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.output.progress import failure_text

from tandem_cli.runner import running, sudo

OPTIONS = {"inventory": ["inventory"], "check": False, "diff": False, "verbose": 0, "extra_vars": []}


@pytest.fixture
def passwords(run, monkeypatch):
    """The password that each playbook gets, on hosts whose sudo needs one."""
    found, answers = [], ["dummy password"]

    class Playbook:
        def __init__(self, command, env, pass_fds):
            files = [
                Path(word.partition("=")[2]) for word in command if word.startswith("--become-password-file")
            ]
            assert all(stat.S_IMODE(file.stat().st_mode) == 0o600 for file in files)
            assert "dummy password" not in str([command, env])
            found.append(files[0].read_text() if files else None)
            Path(env["ANSIBLE_LOG_PATH"]).write_text("" if files else "fatal: Missing sudo password")

        def wait(self):
            return 0 if found[-1] else 2

    monkeypatch.setattr(subprocess, "Popen", Playbook)
    monkeypatch.setattr(click, "prompt", lambda *_, **__: answers.pop())
    yield found
    sudo.ask.cache_clear()


def test_a_terminal_is_asked_once_when_it_is_needed(passwords, monkeypatch):
    monkeypatch.setattr("sys.stdin.isatty", lambda: True)
    assert [running.execute("rotate", OPTIONS) for _ in range(2)] == [0, 0]
    assert passwords == [None, "dummy password", "dummy password"]


def test_the_option_asks_at_once(passwords, run):
    assert run("deploy", "-K").exit_code == 0
    assert passwords == ["dummy password"]


def test_without_a_terminal_the_message_says_what_to_do(passwords):
    assert (running.execute("site", OPTIONS), passwords) == (2, [None])
    assert "NOPASSWD" in failure_text({"msg": "Missing sudo password"})
