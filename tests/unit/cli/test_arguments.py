"""Arguments of all commands stay text, and no message or log repeats one that may be a secret."""

import json
import sys

import click
import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.output import command_log

from tandem_cli import commands
from tandem_cli.runner import running
from tests.unit.cli.conftest import Playbook

SECRET = "k3y-0123"


def all_commands(group=commands.main, path=()):
    for name in group.list_commands(None):
        command = group.get_command(None, name)
        yield (*path, name), command
        if isinstance(command, click.Group):
            yield from all_commands(command, (*path, name))


def test_no_command_repeats_an_assignment_in_any_place(run, monkeypatch):
    word = f"api_key={SECRET}'\\"
    tried = [[word], ["secrets", word]]
    for path, command in all_commands():
        if path == ("new",):  # its argument is a folder that it creates
            continue
        count = sum(isinstance(parameter, click.Argument) for parameter in command.params)
        tried += [
            [*path, *["web"] * before, word, *["web"] * (count - before - 1)] for before in range(count + 1)
        ]
    tried += [
        ["logs", f"-n{word}"],
        ["logs", f"--lines={word}"],
        ["ps", "--limit", word],
        ["ps", f"--{word}"],
    ]
    tried += [["secrets", "set", "web", "api_key", SECRET], ["secrets", "show", f"services/web/{word}"]]
    for words in tried:
        monkeypatch.setattr(Playbook, "command", [], raising=False)
        assert SECRET not in run(*words).output, words
        # Only commands for hosts, and names of branches, reach a playbook.
        given = [
            json.loads(one.partition("=")[2]) for one in Playbook.command if one.startswith("--extra-vars=")
        ]
        for variables in given:
            assert {name for name, value in variables.items() if SECRET in str(value)} <= {
                "command",
                "branch",
            }, words
            assert SECRET not in command_log.described("run", variables, {}), words


def test_the_way_to_give_a_secret_is_named(run):
    result = run("secrets", "set", "web", f"api_key={SECRET}")
    assert result.exit_code == 2 and "standard input" in result.output


@pytest.mark.parametrize(
    "words",
    [
        ["run", "web", "manage.py", "shell", "a=b"],
        ["logs", "--grep", "a=b"],
        ["cache", "purge", "/a?b=c"],
        ["deploy", "-e", "a=b", "-i", "a=b"],
    ],
)
def test_texts_can_have_an_equals_sign(run, words):
    assert run(*words).exit_code == 0


def test_an_empty_argument_does_not_select_all(run):
    result = run("ssh", "", "reboot")
    assert result.exit_code == 2 and "'HOSTS' is empty" in result.output


def test_all_strings_are_marked_but_not_the_variables_of_the_user():
    options = {
        "inventory": (),
        "check": False,
        "diff": False,
        "verbose": 0,
        "extra_vars": ['{"own": "{{ a }}"}'],
    }
    own, user = running.arguments(options, {"a": [{"b": ("{{ x }}", 1)}], "c": True})
    assert json.loads(own.partition("=")[2]) == {
        "a": [{"b": [{"__ansible_unsafe": "{{ x }}"}, 1]}],
        "c": True,
    }
    assert user == '--extra-vars={"own": "{{ a }}"}'


def test_a_folder_whose_settings_ansible_ignores_is_named(run, tmp_path, monkeypatch):
    monkeypatch.delenv("ANSIBLE_CONFIG", raising=False)
    (tmp_path / "ansible.cfg").touch()
    assert "WSL" not in run("deploy").output
    tmp_path.chmod(0o777)
    result = run("deploy")
    assert result.exit_code == 0 and "Next: chmod o-w" in result.output  # the inventory is named
    monkeypatch.setenv("ANSIBLE_CONFIG", "ansible.cfg")
    assert "WSL" not in run("deploy").output


def test_on_macos_playbooks_start_with_the_variable_for_forks(monkeypatch, run):
    monkeypatch.setattr(sys, "platform", "darwin")
    run("deploy")
    assert Playbook.environment["OBJC_DISABLE_INITIALIZE_FORK_SAFETY"] == "YES"
