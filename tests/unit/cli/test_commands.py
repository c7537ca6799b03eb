"""What holds for all commands: help, completion, questions; and the commands that need no host."""

import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import click
import jsonschema
import pytest
import yaml
from click.shell_completion import ShellComplete

from tandem_cli.commands import common, main
from tandem_cli.runner import syntax, terminal
from tests.unit.cli.conftest import Playbook
from tools import commands as reference

ROOT = Path(__file__).resolve().parents[3]
CONTEXT = click.Context(main)


def below(name, command):
    yield name, command
    for key, one in getattr(command, "commands", {}).items():
        yield from below(f"{name} {key}", one)


COMMANDS = dict(
    one for name in main.list_commands(CONTEXT) for one in below(name, main.get_command(CONTEXT, name))
)


@pytest.mark.parametrize("name", COMMANDS)
def test_the_help_has_a_whole_summary_and_examples_that_parse(run, monkeypatch, name):
    summary = COMMANDS[name].help.partition("\n")[0]
    assert summary.endswith(".") and summary in " ".join(run(*name.split()[:-1], "--help").output.split())
    shown = run(*name.split(), "--help").output.partition("Examples:")[2]
    examples = [shlex.split(re.split(" [|<>]", line)[0])[1:] for line in shown.strip().splitlines()]
    assert examples and all(words[: len(name.split())] == name.split() for words in examples)
    monkeypatch.setattr(click.Command, "invoke", lambda *_: None)
    Path("uploads.tar").touch()
    for words in examples:
        main.main(words, standalone_mode=False)


def test_each_playbook_has_a_command():
    code = "".join(path.read_text() for path in (ROOT / "src/tandem_cli").rglob("*.py"))
    assert [path.stem for path in (ROOT / "playbooks").glob("*.yml") if f'"{path.stem}"' not in code] == []


def test_the_reference_is_current():
    assert reference.DOCUMENT.read_text() == reference.render(), "run: .venv/bin/python -m tools.commands"


def test_commands_that_only_read_still_accept_check_mode(run):
    assert "--check" not in run("status", "--help").output
    assert run("status", "--check").exit_code == 0


def test_a_misspelled_command_gets_a_suggestion(run):
    assert "'deploy'" in run("deplyo").output


def test_quick_commands_do_not_import_the_collection():
    code = "import sys, tandem_cli.commands.platform, tandem_cli.commands.services; print(*sys.modules)"
    assert "ansible" not in subprocess.check_output([sys.executable, "-c", code], text=True)


REMOVING = {
    "db rebuild-standby spb1": ("rebuild_standby", {"confirm": "spb1"}),
    "db replace-monitor wit1": ("replace_monitor", {"confirm": "wit1"}),
    "hosts remove spb1": ("remove_host", {"host": "spb1", "confirm": "spb1"}),
    "remove-component redis": ("remove_component", {"component": "redis", "confirm": "redis"}),
    "restore --latest --host msk1": ("restore_latest", {"confirm": "msk1"}),
    "secrets rotate-signing-key a/b": ("rotate_signing_key", {"signing_key": "a/b", "confirm": "a/b"}),
}


@pytest.mark.parametrize("words", REMOVING)
def test_without_a_terminal_it_needs_yes(run, monkeypatch, words):
    monkeypatch.setattr(Playbook, "command", None, raising=False)
    done = run(*words.split())
    assert (done.exit_code, Playbook.command) == (1, None)
    assert "add --yes" in done.output
    assert run(*words.split(), "--yes").exit_code == 0
    playbook, variables = REMOVING[words]
    assert Playbook.command[4:] == [f"tandem.platform.{playbook}", f"--extra-vars={json.dumps(variables)}"]


@pytest.mark.parametrize(
    "words", [*REMOVING, "down web", "switchover", "preview a --remove", "dead-letters drop web 1 --reason r"]
)
def test_on_a_terminal_it_asks(run, monkeypatch, words):
    monkeypatch.setattr(Playbook, "command", None, raising=False)
    monkeypatch.setattr(common, "has_terminal", lambda: True)
    assert "[y/N]" in run(*words.split()).output
    if words.startswith(("hosts remove", "remove-component")):
        assert "--check" in Playbook.command
    else:
        assert Playbook.command is None


@pytest.mark.parametrize(
    "shell", [{}, {"_TANDEM_COMPLETE": "zsh_complete", "COMP_WORDS": "tandem ", "COMP_CWORD": "1"}]
)
def test_listing_the_commands_imports_none(shell):
    command = [sys.executable, "-v", "-m", "tandem_cli", "--help"]
    done = subprocess.run(command, env=os.environ | shell, capture_output=True, text=True, check=True)
    assert "Return to an earlier release of a service." in done.stdout
    imported = re.findall(r"^import '(tandem_cli\.commands\.\w+|yaml|ansible\w*)'", done.stderr, re.MULTILINE)
    assert set(imported) == {"tandem_cli.commands.arguments", "tandem_cli.commands.common"}


def test_commands_and_services_are_completed(run, tmp_path):
    file = tmp_path / "inventory/group_vars/all/services.yml"
    file.parent.mkdir(parents=True)
    file.write_text("services: {web: {}, worker: !vault x, db: {}}")
    file.with_name("broken.yml").write_text("[")
    complete = ShellComplete(main, {}, "tandem", "_TANDEM_COMPLETE").get_completions
    assert [item.value for item in complete([], "ro")] == ["rollback"]
    assert [item.value for item in complete([], "--v")] == ["--version"]
    assert [item.value for item in complete(["logs"], "w")] == ["web", "worker"]
    assert "_TANDEM_COMPLETE=zsh_complete" in run("completion", "zsh").output


@pytest.mark.parametrize(
    ("key", "text"),
    [
        ("jit", "machine code"),
        ("database", "database.pool\n"),
        ("services.web.secrets[0].kind", "ec-p256"),
        ("platform_backups.s3", "platform_backups.s3.bucket\n"),
        ("docs/runbooks/PostgresNoPrimary.md", "# "),
        ("volumess", "Did you mean volumes"),
    ],
)
def test_docs(run, key, text):
    assert text in run("docs", key).output


def test_the_schema_accepts_real_catalogs_and_finds_mistakes(run):
    validator = jsonschema.Draft202012Validator(json.loads(run("schema").output))
    files = [
        *ROOT.glob("inventories/*/group_vars/**/*.yml"),
        *ROOT.glob("tests/unit/promises/released/**/*.yml"),
    ]
    texts = [file.read_text() for file in files]
    texts += [
        block
        for page in ROOT.glob("docs/**/*.md")
        for block in re.findall(r"(?s)```yaml\n(.*?)```", page.read_text())
    ]
    catalogs = [
        syntax.Loader(text).get_single_data()
        for text in texts
        if re.search("(?m)^services", text) and not re.search(r"\bports:|…", text)
    ]  # not those of Compose
    assert len(catalogs) > 10
    for catalog in catalogs:
        validator.validate(catalog)
    for entry in ("{prot: 80}", "{port: eighty}", "{database: {pool: 0}}", "{redis: {unknown: 1}}"):
        assert not validator.is_valid({"services": {"web": yaml.safe_load(entry)}}), entry
    assert validator.is_valid({"services": {"web": {"port": "{{ port }}", "redis": True, "env_file": "a"}}})


def test_a_dump_is_private_and_exists_only_if_it_is_whole(tmp_path):
    with pytest.raises(click.ClickException, match="exit code 3"):
        terminal.save_output(["sh", "-c", "echo half; exit 3"], tmp_path / "a.dump")
    assert list(tmp_path.iterdir()) == []
    terminal.save_output(["echo", "whole"], file := tmp_path / "a.dump")
    assert (file.read_text(), file.stat().st_mode & 0o777) == ("whole\n", 0o600)
