"""Commands of `tandem` without playbooks."""

import json
import signal
import subprocess

import pytest
from click.testing import CliRunner

from tandem_cli import commands
from tandem_cli.runner import inventory, running
from tandem_cli.scaffold import hosts


def unmarked(value):
    """Return variables as Ansible reads them. None of their strings can be a template."""
    assert not isinstance(value, str), f"{value} is not marked as text"
    if isinstance(value, dict):
        plain = "__ansible_unsafe" in value
        return value["__ansible_unsafe"] if plain else {key: unmarked(item) for key, item in value.items()}
    return list(map(unmarked, value)) if isinstance(value, list) else value


def as_read(word):
    """Return an argument of ansible-playbook without the marks of its variables."""
    option, _, text = word.partition("=")
    is_own = option == "--extra-vars" and text.startswith("{")
    return f"{option}={json.dumps(unmarked(json.loads(text)))}" if is_own else word


class Playbook:
    """Takes the place of a process; `code` is its exit code."""

    code = 0

    def __init__(self, command, env, pass_fds):
        type(self).command, type(self).environment = list(map(as_read, map(str, command))), env

    def wait(self):
        return self.code


@pytest.fixture
def run(monkeypatch, tmp_path):
    """Run a command of `tandem` without a playbook."""
    real = subprocess.Popen

    def start(command, **options):
        return (real if inventory.__name__ in command else Playbook)(command, **options)

    monkeypatch.setattr(subprocess, "Popen", start)
    monkeypatch.setattr(running, "read", lambda *_: None)
    monkeypatch.setattr(hosts, "ssh", lambda *_: None)
    monkeypatch.setattr(signal, "signal", lambda *_: None)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    monkeypatch.chdir(tmp_path)
    # Set first, so that the test's end also removes what a command sets.
    monkeypatch.setenv("ANSIBLE_INVENTORY", "inventory")
    monkeypatch.setenv("ANSIBLE_LOG_PATH", "")
    monkeypatch.delenv("ANSIBLE_LOG_PATH")
    monkeypatch.delenv("ANSIBLE_STDOUT_CALLBACK", raising=False)
    return lambda *words: CliRunner().invoke(commands.main, words)
