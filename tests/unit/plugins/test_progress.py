"""The callback `progress`: what is on the screen, and what is only in the log."""

import json
import os
import pty
import re
import signal
import subprocess
import sys

import pytest
import yaml
from ansible_collections.tandem.platform.plugins.plugin_utils.output.notices import Notices
from ansible_collections.tandem.platform.plugins.plugin_utils.output.progress import (
    Stage,
    debug_text,
    duration,
    failure_text,
)

from tests.support.terminal import converse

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
    assert stage.live() == "  1:15  running  Deploy Postgres: Start on a, b, c and 2 more"
    stage.record("changed")
    stage.record("ok")
    assert stage.line() == "  1:15  changed  Deploy Postgres"


def test_only_plays_with_work_are_listed_and_long_ones_say_what_they_do():
    now = [0.0]
    stage = Stage("Build", clock=lambda: now[0], task="Build")
    stage.record("ok")
    assert not stage.has_worked
    reports = []
    for now[0] in range(75):
        reports.append(stage.report())
    assert list(filter(None, reports)) == [f"  {time}  running  Build" for time in ("0:10", "0:40", "1:10")]
    assert stage.has_worked


def test_the_same_notice_of_several_hosts_is_one():
    notices, hosts = Notices(), ("a", "b")
    for host in ("b", "a", "a"):
        notices.add(f"{host}: No clock.", hosts)
        notices.add(f"{host}: It is not installed on {host}: no package", hosts)
        notices.add(f"{host}:\nKept:\nrm /{host}", hosts)
        notices.add("[WARNING]: c: is no host", hosts)
    assert notices.take() == [
        "- a, b: No clock.",
        "- It is not installed on a, b: no package",
        "- b:\n  Kept:\n  rm /b",
        "- c: is no host",
        "- a:\n  Kept:\n  rm /a",
    ]
    notices.add("a: No clock.", hosts)
    assert notices.take() == []


def debug(message, **more):
    return {"ansible.builtin.debug": {"msg": message}, **more}


WARN = {"warn": {}}
WARNING_ACTION = """
from ansible.plugins.action import ActionBase

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        self._display.warning("of a worker")
        return {"warnings": ["of a result"]}
"""
NOTICES = "\nNotices:\n- of a worker\n- of a result\n"


@pytest.fixture
def command(player):
    """Return a function that returns the command for plays on two hosts, and its environment."""
    (player.directory / "action_plugins").mkdir()
    (player.directory / "action_plugins/warn.py").write_text(WARNING_ACTION)
    environment = {
        **os.environ,
        "ANSIBLE_CONFIG": str(player.directory / "ansible.cfg"),
        "ANSIBLE_STDOUT_CALLBACK": "tandem.platform.progress",
        "ANSIBLE_LOG_PATH": str(player.directory / "log"),
        "ANSIBLE_NOCOLOR": "1",
    }

    def made(*plays):
        book = player.directory / "book.yml"
        book.write_text(yaml.safe_dump([{"hosts": "all", "gather_facts": False, **play} for play in plays]))
        return [sys.executable, "-m", "ansible", "playbook", "-ia,b", "-clocal", str(book)], environment

    return made


def test_notices_and_the_ending_come_last_also_after_a_failure(command, player):
    replayed = debug(["c", "a: No clock."], run_once=True, vars={"progress_notices": True})
    words, environment = command(
        {"name": "Idle", "tasks": [WARN]},
        {"name": "Section", "hosts": "all:!settled_hosts", "tasks": [replayed, debug("No clock.")]},
        {"name": "End", "tasks": [debug("https://a/", run_once=True, vars={"progress_ending": True})]},
        {"name": "Break", "tasks": [WARN, {"ansible.builtin.fail": {}}]},
    )
    done = subprocess.run(words, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    assert done.returncode == 2
    before, _, end = done.stdout.partition("Failed on a, b; nothing changed\n")
    assert end == f"{NOTICES}- c\n- a, b: No clock.\n\nhttps://a/\n"
    assert "failed   Break" in before and "of a" not in before and "clock" not in before
    log = (player.directory / "log").read_text()
    assert log.index("of a worker") < log.index("PLAY [Section]") < log.index("No clock.")


def test_notices_come_before_a_question(command, player):
    words, environment = command({"tasks": [WARN, {"ansible.builtin.pause": {"prompt": "Continue?"}}]})
    code, shown = converse(
        ["setsid", "--ctty", "--wait", *words], {"Continue?": "y"}, player.directory, environment
    )
    assert code == 0 and shown.count("of a result") == 1
    assert shown.index("- of a result") < shown.index("Continue?")


def test_a_long_play_reports_without_a_terminal_and_notices_follow_an_interruption(command):
    sleep = {"name": "Sleep", "ansible.builtin.command": "sleep 100"}
    words, environment = command({"name": "Wait", "tasks": [WARN, sleep]})
    with subprocess.Popen(words, env=environment, stderr=subprocess.PIPE, text=True) as process:
        line = process.stderr.readline()
        process.send_signal(signal.SIGINT)
        rest = process.stderr.read()
    assert re.fullmatch(r"  0:1\d  running  Wait: Sleep on a, b\n", line)
    assert rest.endswith(NOTICES), rest


def test_only_the_document_is_on_the_standard_output(command):
    tasks = [WARN, debug("Excluded"), debug({"text": "{{ text }}", "none": []}, run_once=True)]
    words, environment = command({"tasks": tasks})
    given = json.dumps({"output_format": "json", "text": {"__ansible_unsafe": "{{ 6 * 7 }}"}})
    done = subprocess.run([*words, f"-e{given}"], env=environment, capture_output=True, text=True, check=True)
    assert json.loads(done.stdout) == {"text": "{{ 6 * 7 }}", "none": []}
    assert "a: Excluded" in done.stderr and NOTICES in done.stderr


def test_texts():
    assert duration(3671) == "61:11"
    assert debug_text({"changed": False, "size": {"b": 1, "a": [2]}}) == "b: 1\na:\n- 2"
    command = "remove " * 30 + "all"
    assert debug_text({"msg": [{"command": command}]}) == f"- command: {command}"
    assert failure_text({"msg": "no space", "stderr": "no space"}) == "no space"
    assert failure_text({}) == "the task failed without a message"
