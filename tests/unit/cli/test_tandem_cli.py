"""The command `tandem`: which playbook it runs, with which arguments, and where the log is."""

import asyncio
import http.server
import json
import shutil
import subprocess
import threading
from pathlib import Path

import pytest
from click.testing import CliRunner

from lab.world import mail
from tandem_cli import commands
from tandem_cli.runner import running
from tests.unit.cli.conftest import Playbook, unmarked

ROOT = Path(__file__).resolve().parents[3]
POPEN = subprocess.Popen


@pytest.mark.parametrize(
    ("words", "playbook", "variables"),
    [
        (["deploy"], "site", None),
        (["deploy", "orders", "users"], "deploy", {"service": "orders,users"}),
        (["ps"], "service", {"verb": "ps"}),
        (
            ["logs", "orders", "-n", "5"],
            "service",
            {"verb": "logs", "service": "orders", "lines": 5, "follow": 0},
        ),
        (["pull"], "pull", None),
        (["pull", "shop", "wiki"], "pull", {"service": "shop,wiki"}),
        (["releases"], "service", {"verb": "releases"}),
        (["rollback", "orders"], "rollback", {"service": "orders"}),
        (["rollback", "orders", "1a2b"], "rollback", {"service": "orders", "release": "1a2b"}),
        (["restart", "orders"], "service", {"verb": "restart", "service": "orders"}),
        (
            ["run", "users", "users", "list", "-v"],
            "run",
            {"service": "users", "command": ["users", "list", "-v"]},
        ),
        (["config", "catalog"], "config", {"view": "catalog"}),
        (["status"], "status", None),
        (["status", "--json"], "status", {"output_format": "json"}),
        (
            ["logs", "a", "b", "--since", "1h", "--grep", "{{ x }}"],
            "service",
            {"verb": "logs", "service": "a,b", "follow": 0, "since": "1h", "grep": "{{ x }}"},
        ),
        (["down", "orders"], "service", {"verb": "down", "service": "orders"}),
        (["maintenance", "on", "a", "b"], "maintenance", {"state": "on", "service": "a,b"}),
        (["maintenance", "off"], "maintenance", {"state": "off"}),
        (["cache", "purge", "/a/"], "cache_purge", {"path": "/a/"}),
        (["cache", "purge", "web"], "cache_purge", {"service": "web"}),
        (["db", "promote"], "postgres_promote", None),
        (["db", "promote", "spb1", "-y"], "postgres_promote", {"confirm": "spb1"}),
        (["hosts", "add"], "grow", None),
        (["backups", "fetch", "wit1", "--yes"], "restore_backups", {"confirm": "wit1"}),
        (["switchover", "--to", "spb1"], "postgres_switchover", {"to": "spb1"}),
        (["updates"], "updates", None),
        (["updates", "--reboot"], "updates", {"reboot": True}),
        (["backups"], "backups", None),
        (["backups", "--fetch", "wit1", "--yes"], "restore_backups", {"confirm": "wit1"}),
        (
            ["restore", "--to", "2026-12-31", "--yes"],
            "restore",
            {"to": "2026-12-31", "confirm": "2026-12-31"},
        ),
        (
            ["restore", "--volume", "orders:/uploads", "--host", "msk1", "--yes"],
            "restore_volume",
            {"volume": "orders:/uploads", "host": "msk1", "confirm": "orders:/uploads"},
        ),
        (
            [
                "restore",
                "--database",
                "orders",
                "--table",
                "items",
                "--table",
                "a{{ b }}",
                "--to",
                "2026-12-31",
                "-y",
            ],
            "restore_database",
            {
                "to": "2026-12-31",
                "database": "orders",
                # Ansible must not take them for templates.
                "tables": ["items", "a{{ b }}"],
                "confirm": "orders",
            },
        ),
        (
            ["restore", "--database", "orders", "-y"],
            "restore_database",
            {"database": "orders", "confirm": "orders"},
        ),
    ],
)
def test_commands_run_playbooks(run, words, playbook, variables):
    assert run(*words).exit_code == 0
    name, *extra = Playbook.command[4:]
    assert name == f"tandem.platform.{playbook}"
    assert [json.loads(word.removeprefix("--extra-vars=")) for word in extra] == (
        [variables] if variables else []
    )


def test_options_are_passed_to_ansible(run):
    run("deploy", "-i", "one", "-i", "two", "-l", "msk1", "-e", "a=b", "--check", "--diff", "-vv")
    assert Playbook.command[5:] == [
        *("--inventory=one", "--inventory=two", "--limit=msk1"),
        *("--check", "--diff", "-vv", "--extra-vars=a=b"),
    ]
    assert Playbook.environment["ANSIBLE_STDOUT_CALLBACK"] == "default"


@pytest.mark.parametrize(
    ("playbook", "verb", "verbose"), [("service", "restart", 0), ("site", None, 0), ("status", None, 1)]
)
def test_changes_and_full_output_need_a_playbook(playbook, verb, verbose):
    assert running.read(playbook, {"verbose": verbose}, {"verb": verb}, {}) is None


def test_the_log_is_private_and_old_ones_are_removed(run, tmp_path):
    logs = tmp_path / "tandem" / "logs"
    logs.mkdir(parents=True)
    for number in range(60):
        (logs / f"2020{number}.log").touch()
    result = run("deploy")
    path = Playbook.environment["ANSIBLE_LOG_PATH"]
    assert f"Log: {path}" in result.output
    assert oct((logs / path).stat().st_mode)[-3:] == "600"
    assert len(list(logs.iterdir())) == running.LOGS_KEPT


@pytest.mark.parametrize(("code", "expected"), [(2, 2), (-15, 143)])
def test_the_exit_code_is_that_of_the_playbook(run, monkeypatch, code, expected):
    monkeypatch.setattr(Playbook, "code", code)
    result = run("ps")
    assert result.exit_code == expected
    assert "Log: " in result.output


def test_a_restore_is_planned_first_and_needs_a_confirmation(run):
    assert run("restore", "--to", "2026-12-31").exit_code == 1
    assert Playbook.command[4] == "tandem.platform.restore_plan"


def test_a_restore_of_a_volume_is_planned_first_and_needs_a_confirmation(run):
    assert run("restore", "--volume", "orders:/uploads", "--to", "2026-12-31").exit_code == 1
    assert Playbook.command[4] == "tandem.platform.restore_volume"
    variables = json.loads(Playbook.command[5].removeprefix("--extra-vars="))
    assert variables == {"volume": "orders:/uploads", "to": "2026-12-31"}


def test_backups_are_not_replaced_without_a_confirmation(run, monkeypatch):
    monkeypatch.setattr(Playbook, "command", None)
    assert run("backups", "--fetch", "wit1").exit_code == 1
    assert run("backups", "--at", "2026-12-31").exit_code == 2
    assert Playbook.command is None


def test_a_restore_of_a_database_is_planned_first_and_needs_a_confirmation(run):
    assert run("restore", "--database", "orders").exit_code == 1
    assert Playbook.command[4:] == ["tandem.platform.restore_database", '--extra-vars={"database": "orders"}']


@pytest.mark.parametrize(
    ("words", "problem"),
    [
        ([], "--to, --database or --volume"),
        (["--table", "items", "--to", "2026-12-31"], "--database"),
        (["--database", "orders", "--volume", "orders:/uploads"], "one of them"),
        (["--database", "orders", "--host", "msk1"], "--host is for --volume"),
        (["--database", ""], "empty"),
        (["--database", "orders", "--table", ""], "empty"),
    ],
)
def test_a_restore_without_a_clear_object_is_refused(run, monkeypatch, words, problem):
    monkeypatch.setattr(Playbook, "command", None, raising=False)
    done = run("restore", "--yes", *words)
    assert (done.exit_code, Playbook.command) == (2, None)
    assert problem in done.output


def test_a_prediction_needs_no_confirmation(run):
    assert run("restore", "--database", "orders", "--check").exit_code == 0
    assert Playbook.command[5:] == ["--check", '--extra-vars={"database": "orders", "confirm": "orders"}']


def test_a_restore_without_a_plan_is_not_done(run, monkeypatch):
    monkeypatch.setattr(Playbook, "code", 2)
    assert run("restore", "--to", "tomorrow", "--yes").exit_code == 2
    assert Playbook.command[4] == "tandem.platform.restore_plan"


def test_the_value_of_a_secret_is_only_in_a_private_file(run, monkeypatch):
    seen = {}

    def wait(self):
        given = json.loads(self.command[-1].removeprefix("--extra-vars="))
        file = Path(given.pop("file"))
        seen.update(given, value=file.read_bytes(), mode=file.stat().st_mode & 0o777, file=file)
        return 0

    monkeypatch.setattr(Playbook, "wait", wait)
    result = CliRunner().invoke(commands.main, ["secrets", "set", "weather", "key"], input=" $x'\"\n")
    assert result.output == "Stored. Next: tandem deploy weather\n"
    file = seen.pop("file")
    assert seen == {"step": "set", "service": "weather", "secret": "key", "value": b" $x'\"", "mode": 0o600}
    assert not file.exists()


def write_hook(folder, name, text):
    (folder / "hooks").mkdir(exist_ok=True)
    hook = folder / "hooks" / name
    hook.write_text(f"#!/bin/sh\n{text}\n")
    hook.chmod(0o755)


@pytest.fixture
def hooked(run, monkeypatch):
    """Hooks are real processes, playbooks are not."""

    class Either:
        def __new__(cls, command, **options):
            return (POPEN if "hooks" in str(command[0]) else Playbook)(command, **options)

    monkeypatch.setattr(subprocess, "Popen", Either)
    return run


def test_a_hook_learns_how_a_deployment_ended(hooked, tmp_path, monkeypatch):
    monkeypatch.setattr(Playbook, "code", 2)
    for name in ("TANDEM_LAB_OBSERVABILITY", "TANDEM_SUITE"):
        monkeypatch.delenv(name, raising=False)
    write_hook(tmp_path, "after-deploy", "env | grep ^TANDEM_ > seen")
    assert hooked("deploy", "orders", "users").exit_code == 2
    seen = dict(line.split("=", 1) for line in (tmp_path / "seen").read_text().splitlines())
    assert Path(seen.pop("TANDEM_LOG")).exists()
    assert seen == {
        "TANDEM_COMMAND": "deploy",
        "TANDEM_SERVICES": "orders,users",
        "TANDEM_EXIT_CODE": "2",
        "TANDEM_SECONDS": "0",
    }


def test_a_hook_can_stop_a_deployment(hooked, tmp_path, monkeypatch):
    monkeypatch.setattr(Playbook, "command", None, raising=False)
    write_hook(tmp_path, "before-deploy", "exit 3")
    assert hooked("rollback", "orders").exit_code == 3
    assert Playbook.command is None
    assert hooked("deploy", "--check").exit_code == 0, "predictions run no hooks"


@pytest.fixture
def after_deploy(hooked, tmp_path, monkeypatch):
    """Run a failed deployment with one of the examples as its hook."""
    monkeypatch.setattr(Playbook, "code", 2)
    monkeypatch.setenv("ANSIBLE_LOG_PATH", str(tmp_path / "log"))
    (tmp_path / "log").write_text("users@1 does not start\n.\n$(id)\n")
    (tmp_path / "hooks").mkdir()

    def run(example):
        shutil.copy(ROOT / "examples/hooks" / example, tmp_path / "hooks/after-deploy")
        done = hooked("deploy", "users")
        assert done.exit_code == 2 and "after-deploy failed" not in done.output, done.output

    return run


def test_the_example_for_webhooks_posts_the_result(after_deploy, tmp_path):
    received = []

    class Chat(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            received.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
            self.send_response(200)
            self.end_headers()

        def log_message(self, *_):
            pass

    with http.server.HTTPServer(("127.0.0.1", 0), Chat) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        (tmp_path / "hooks/webhook-url").write_text(f"http://127.0.0.1:{server.server_port}/secret\n")
        after_deploy("webhook")
    assert received[0]["text"].startswith("deploy of users by ") and "FAILED" in received[0]["text"]


def test_the_example_for_mail_sends_the_end_of_the_log(after_deploy, tmp_path, monkeypatch):
    store = mail.Store(str(tmp_path / "mails"))
    loop = asyncio.new_event_loop()
    server = loop.run_until_complete(mail.smtp(store, ("127.0.0.1", 0), None))
    threading.Thread(target=loop.run_forever, daemon=True).start()
    monkeypatch.setenv("MAIL_SERVER", f"smtp://127.0.0.1:{server.sockets[0].getsockname()[1]}")
    after_deploy("mail")
    loop.call_soon_threadsafe(loop.stop)
    (received,) = store.mails()
    assert received["subject"] == "deploy of users FAILED"
    assert received["text"].splitlines()[-3:] == ["users@1 does not start", ".", "$(id)"]


def test_a_terminal_is_connected_with_the_command_that_the_playbook_wrote(run, monkeypatch):
    class Process:
        def __new__(cls, command, **options):
            if command[0] == "sh":
                return POPEN(command, **options)
            (given,) = (word.partition("=")[2] for word in command if word.startswith("--extra-vars="))
            Path(unmarked(json.loads(given))["terminal"]).write_text('["sh", "-c", "exit 7"]')
            return Playbook(command, **options)

    monkeypatch.setattr(subprocess, "Popen", Process)
    assert run("run", "-t", "users", "users", "shell").exit_code == 7
    assert run("run", "-t", "-C", "users", "users", "shell").exit_code == 0
