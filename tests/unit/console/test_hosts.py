"""The connections to a host, with a script in the place of `ssh` that runs the real server here."""

import json
import sys

import pytest
from ansible_collections.tandem.platform.plugins.action.console_access import SKIP_FIRST_LINES
from ansible_collections.tandem.platform.plugins.plugin_utils.channel.client import BOOT

from tandem_cli.console.hosts import SSH_OPTIONS, Host, HostError, Unreachable

SSH = """#!/bin/sh
echo "$*" >>"$0.log"
shift {options}
{before}
exec "$@"
"""
SUDO = (
    'read -r word; [ "$word" = "pass word" ] || { echo "sudo: 3 incorrect password attempts" >&2; exit 1; }'
)


@pytest.fixture
def connect(tmp_path, monkeypatch):
    monkeypatch.setenv("TANDEM_CODE_FOLDER", str(tmp_path / "code"))
    hosts = []

    def connect(before="", password=""):
        (tmp_path / "ssh").write_text(SSH.format(options=len(SSH_OPTIONS), before=before))
        (tmp_path / "ssh").chmod(0o755)
        command = [str(tmp_path / "ssh"), sys.executable, "-IS", "-c", SKIP_FIRST_LINES + BOOT]
        hosts.append(Host({"name": "a1", "services": [], "command": command, "password": password}))
        return hosts[-1]

    yield connect
    for host in hosts:
        host.close()


def attempts(tmp_path):
    return (tmp_path / "ssh.log").read_text().splitlines()


@pytest.mark.parametrize(("before", "password"), [("", ""), (SUDO, "pass word"), ("", "pass word")])
def test_modules_share_a_connection_whether_sudo_reads_a_password_or_not(connect, tmp_path, before, password):
    host = connect(before, password)
    assert host.run("find_paths", patterns=[str(tmp_path / "ss?")])["paths"] == [str(tmp_path / "ssh")]
    with pytest.raises(HostError, match="is not a path for queries"):
        host.run(
            "store_queries", store="prometheus", url="https://127.0.0.1:9", queries=[{"path": "/-/quit"}]
        )
    assert len(attempts(tmp_path)) == 1 and not host.has_gone()
    assert "pass word" not in json.dumps(attempts(tmp_path))


@pytest.mark.parametrize(
    ("before", "reason", "count"),
    [
        (SUDO, "incorrect password attempts. Next: start the console again", 1),
        ("echo 'ssh: connect to host a1 port 22: No route to host' >&2; exit 255", "No route to host$", 2),
    ],
)
def test_only_a_refused_login_is_not_tried_again(connect, tmp_path, before, reason, count):
    host = connect(before, "wrong")
    for _ in range(2):
        with pytest.raises(Unreachable, match=reason):
            host.run("platform_status")
    assert len(attempts(tmp_path)) == count
