"""The callback `progress`: what is on the screen, and what is only in the log."""

import os
import pty
import re
import subprocess
import sys

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.output.progress import (
    Stage,
    debug_text,
    duration,
    failure_text,
)

TASKS = [
    {
        "name": "Show a table",
        "ansible.builtin.debug": {"msg": ["HOST  STATE", "here  active"]},
        "run_once": True,
    },
    {"name": "Write a file", "ansible.builtin.copy": {"content": "new\n", "dest": "{{ playbook_dir }}/file"}},
    {"name": "Ignore an error", "ansible.builtin.command": "false", "ignore_errors": True},
    {
        "name": "Hide a secret",
        "ansible.builtin.command": "echo the-secret",
        "no_log": True,
        "changed_when": False,
    },
    {
        "name": "Run commands",
        "ansible.builtin.shell": "echo output of {{ item }}; echo error of {{ item }} >&2; exit {{ item }}",
        "loop": [0, 3],
    },
]


@pytest.fixture
def shown(player):
    """Return a function that plays tasks with the callback, and returns the exit code, the screen and the log."""
    log = player.directory / "log"
    player.environment = {
        "ANSIBLE_STDOUT_CALLBACK": "tandem.platform.progress",
        "ANSIBLE_LOG_PATH": str(log),
        "ANSIBLE_LOCALHOST_WARNING": "false",
    }

    def play(tasks, *options, **play):
        played = player.play(tasks, *options, **play)
        return played.rc, played.output, log.read_text()

    return play


def test_results_errors_and_one_line_per_play(shown):
    code, screen, log = shown(TASKS, "--diff", name="Deploy something")
    assert code == 2
    assert "\nHOST  STATE\nhere  active\n" in f"\n{screen}"
    assert "here: Write a file" in screen and "\n+new" in screen
    # The sentence is Ansible's, and differs between its versions.
    failure = r"Failed: Run commands\nhere \(item=3\):\n.*non-zero return code.*\nstderr:\nerror of 3\n"
    assert re.search(failure, screen), screen
    assert "stdout:\noutput of 3" in screen
    assert "failed   Deploy something" in screen and "Failed on here; changed on here" in screen
    assert "TASK [" not in screen and "Ignore an error" not in screen and "output of 0" not in screen
    # The log has what Ansible prints by default.
    assert "TASK [Ignore an error]" in log and "...ignoring" in log and "PLAY RECAP" in log
    assert "the-secret" not in screen + log


def test_errors_of_secret_tasks_are_hidden(shown):
    task = {"name": "Fail", "ansible.builtin.command": "ls the-secret", "no_log": True}
    code, screen, log = shown([task])
    assert code == 2
    assert "Failed: Fail\nhere: the output has been hidden" in screen
    assert "the-secret" not in screen + log


def test_an_error_of_several_hosts_is_shown_once(shown):
    task = {"name": "Fail", "ansible.builtin.fail": {"msg": "no space\nleft"}}
    _, screen, _ = shown([task], hosts="one,two")
    assert screen.count("no space\nleft") == 1
    assert "two: the same error" in screen or "one: the same error" in screen


def test_a_live_line_on_a_terminal_leaves_other_output_whole(player):
    (player.directory / "play.yml").write_text(
        """
- name: Wait for something
  hosts: all
  gather_facts: false
  tasks:
    - name: Sleep
      ansible.builtin.command: sleep 1.5
    - name: Warn
      ansible.builtin.debug: {msg: "done"}
"""
    )
    main, side = pty.openpty()
    command = [sys.executable, "-m", "ansible", "playbook", "-i", "here,", "-c", "local", "play.yml"]
    environment = {
        **os.environ,
        "ANSIBLE_CONFIG": str(player.directory / "ansible.cfg"),
        "ANSIBLE_STDOUT_CALLBACK": "tandem.platform.progress",
    }
    process = subprocess.Popen(command, cwd=player.directory, env=environment, stdout=side, stderr=side)
    os.close(side)
    screen = b""
    while True:
        try:
            screen += os.read(main, 4096)
        except OSError:  # the terminal is closed
            break
    text = screen.decode()
    assert process.wait() == 0, text
    assert "Wait for something: Sleep on here" in text
    assert "\r\033[2Khere: done\r\n" in text
    assert "Changed on here\r\n" in text and text.endswith("\r\033[2K")


def test_a_play_shows_its_most_important_state_and_the_hosts_it_waits_for():
    now = [0.0]
    stage = Stage("Deploy Postgres", clock=lambda: now[0])
    stage.task, stage.waiting = "Start", dict.fromkeys(["a", "b", "c", "d", "e"])
    now[0] = 75.4
    assert stage.live() == "  1:15  Deploy Postgres: Start on a, b, c and 2 more"
    stage.record("changed")
    stage.record("ok")
    assert stage.line() == "  1:15  changed  Deploy Postgres"


def test_texts():
    assert duration(3671) == "61:11"
    assert debug_text({"changed": False, "size": {"b": 1, "a": [2]}}) == "b: 1\na:\n- 2"
    command = "remove " * 30 + "all"
    assert debug_text({"msg": [{"command": command}]}) == f"- command: {command}"
    assert failure_text({"msg": "no space", "stderr": "no space"}) == "no space"
    assert failure_text({}) == "the task failed without a message"
