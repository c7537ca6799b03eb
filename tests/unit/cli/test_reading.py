"""`tandem status`, `ps` and `logs` without a playbook, on hosts with real SSH servers in a network of their own."""

import json
import os
import re
import socket
import subprocess
import sys
import tempfile
from contextlib import suppress
from pathlib import Path

import pytest
import yaml

from tests.unit.derive.conftest import PLATFORM
from tools.host_packages import ensure

ROOT = Path(__file__).resolve().parents[3]
HOSTS = {"msk1": ("msk", "10.1.0.11"), "spb1": ("spb", "10.2.0.11"), "wit1": ("wit", "10.3.0.11")}
SERVICE = {"app": "app", "hosts": "app", "command": ["one"], "port": 5000, "routes": ["/"]}
SERVER = """\
ListenAddress 127.0.0.1:2201
HostKey {folder}/key
AuthorizedKeysFile {folder}/key.pub
StrictModes no
PidFile none
"""
# Starts the server with the hosts' packages, then a program.
NETWORK = """\
exec bwrap --dev-bind / / --unshare-net --cap-add ALL --die-with-parent sh -c '
    bwrap --ro-bind {packages} / --dev /dev --proc /proc --tmpfs /run --dir /run/sshd --tmpfs /tmp \\
        --symlink {folder}/journal /dev/log --ro-bind {folder} {folder} --cap-add ALL --die-with-parent \\
        /usr/sbin/sshd -D -e -f {folder}/sshd 2>{folder}/log &
    until ssh-keyscan -t ed25519 -p 2201 127.0.0.1 >/dev/null 2>&1; do sleep 0.1; done
    exec "$@"' sh "$@"
"""
SETTINGS = f"""\
[defaults]
inventory = hosts.yml
collections_path = {ROOT / "collections"}
interpreter_python = /usr/bin/python3
[ssh_connection]
pipelining = true
ssh_args = -F {{folder}}/config
"""
CONFIG = """\
Host *
    IdentityFile {folder}/key
    UserKnownHostsFile /dev/null
    StrictHostKeyChecking no
    LogLevel ERROR
"""


def inventory(folder, **variables):
    hosts = {
        name: {
            "ansible_host": "127.0.0.1",
            "ansible_port": 2201,
            "platform_address": address,
            "platform_site": site,
        }
        for name, (site, address) in HOSTS.items()
    }
    hosts["spb1"]["ansible_port"] = 2202  # it does not answer
    both = {"hosts": {"msk1": {}, "spb1": {}}}
    groups = {"edge": both, "app": both, "data": both, "witness": {"hosts": {"wit1": {}}}}
    folders = {"platform_secrets_dir": str(folder / ".secrets"), "platform_project_dir": str(folder)}
    known = {**PLATFORM, **folders, "ansible_user": "root", "ansible_become": False}
    known["ansible_connection"] = "ansible.builtin.ssh"
    return {"platform": {"hosts": hosts, "children": groups, "vars": {**known, **variables}}}


@pytest.fixture
def platform(tmp_path):
    """Run a program beside the platform's hosts, and return its process."""
    folder = tmp_path / "platform"
    (folder / "app").mkdir(parents=True)
    (folder / "app/pyproject.toml").write_text("[project]\nname = 'one'\nversion = '1'\n")
    (folder / "app/requirements.lock").touch()
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder / "key"], check=True)
    for name, text in {"sshd": SERVER, "config": CONFIG, "ansible.cfg": SETTINGS}.items():
        (folder / name).write_text(text.format(folder=folder))
    text = yaml.safe_dump(inventory(folder, services={"one": {**SERVICE, "environment": {"FLAG": "YES"}}}))
    (folder / "hosts.yml").write_text(text.replace("'YES'", "yes"))  # Tandem warns about it
    network = NETWORK.format(packages=ensure(), folder=folder)
    kept = {key: value for key, value in os.environ.items() if not key.startswith("ANSIBLE_")}

    def run(*words, **environment):
        return subprocess.run(
            ["sh", "-c", network, "sh", sys.executable, "-m", *words],
            cwd=folder,
            env=kept | {"XDG_STATE_HOME": str(tmp_path), "ANSIBLE_REMOTE_TMP": "/tmp"} | environment,
            capture_output=True,
            text=True,
            check=False,
        )

    yield run
    print((folder / "log").read_text())


def test_the_result_is_that_of_the_playbook(platform, tmp_path):
    quick = platform("tandem_cli", "status")
    assert "spb1 does not answer: 127.0.0.1 port 2202: connection refused" in quick.stdout, quick.stderr
    (log,) = tmp_path.glob("tandem/logs/*")
    assert "PLAY [" in log.read_text() and "Validate" not in log.read_text()
    settings = {"ANSIBLE_STDOUT_CALLBACK": "tandem.platform.progress", "TANDEM_SHOW_PLAYS": "False"}
    slow = platform("ansible", "playbook", "tandem.platform.status", **settings)
    assert quick.returncode == slow.returncode == 2
    assert compared(quick) == compared(slow)
    assert quick.stderr.startswith(slow.stderr)


@pytest.mark.parametrize(
    ("words", "code", "key"),
    [
        ("status", 2, "hosts"),
        ("backups", 0, "backups"),
        ("doctor", 2, "findings"),
        ("secrets list", 0, "secrets"),
    ],
)
def test_the_standard_output_is_one_document(platform, words, code, key):
    done = platform("tandem_cli", *words.split(), "--json")
    assert done.returncode == code, done.stderr
    assert isinstance(json.loads(done.stdout)[key], list)
    assert "Notices:\n- " in done.stderr and "FLAG" in done.stderr
    assert ("Excluded from this run: spb1" in done.stderr) == (key != "secrets")


def test_a_time_that_is_none_is_refused(platform):
    done = platform("tandem_cli", "logs", "--since", "{{ 6 * 7 }}", "--json")
    assert (done.returncode, done.stdout) == (2, "")
    assert "'{{ 6 * 7 }}' is not a time. Next: write it as 30m" in done.stderr


def test_a_name_is_no_template(platform):
    done = platform("tandem_cli", "config", '{{ "time" ~ "outs" }}')
    assert done.returncode == 2, done.stdout


@pytest.fixture
def journal(tmp_path):
    """Return the entries that the hosts' journal has received from a program."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as received:

        def entries(program):
            found = []
            with suppress(BlockingIOError):
                while True:
                    found.append(received.recv(65536, socket.MSG_DONTWAIT).decode())
            return [entry.partition(f" {program}: ")[2] for entry in found if f" {program}: " in entry]

        (tmp_path / "platform").mkdir(exist_ok=True)
        received.bind(str(tmp_path / "platform" / "journal"))
        yield entries


def test_reading_logs_leaves_an_entry_without_a_further_connection(platform, journal, tmp_path):
    with tempfile.TemporaryDirectory() as sockets:  # the path of a socket is short
        options = f"-F {tmp_path}/platform/config -o ControlMaster=auto -o ControlPersist=5s"
        settings = {"ANSIBLE_SSH_ARGS": options, "ANSIBLE_SSH_CONTROL_PATH_DIR": sockets}
        done = platform("tandem_cli", "logs", "one", "--limit=msk1", **settings)
    assert done.returncode == 0, done.stderr
    (entry,) = map(json.loads, journal("tandem"))
    assert entry.pop("by") and entry.pop("seconds") >= 0
    assert entry == {
        "address": "127.0.0.1",
        "command": "logs service=one follow=0 limit=msk1",
        "result": "ok",
    }
    assert (tmp_path / "platform" / "log").read_text().count("Accepted publickey") == 1


def test_the_connection_is_opened_during_the_validation(platform, tmp_path):
    """An invalid inventory ends the run before its first play."""
    calls = tmp_path / "calls"
    ssh = tmp_path / "ssh"
    ssh.write_text(f'#!/bin/sh\necho "$*" >> {calls}\nexec ssh "$@"\n')
    ssh.chmod(0o755)
    done = platform(
        "tandem_cli",
        "ps",
        "-e",
        "ansible_become=true",
        "-e",
        "platform_name=?",
        ANSIBLE_SSH_EXECUTABLE=str(ssh),
    )
    assert done.returncode == 2 and "platform_name" in done.stderr
    channels = [line for line in calls.read_text().splitlines() if "serve(place)" in line]
    assert len(channels) == 2
    assert all("Port=2201" in line and "ServerAliveInterval" in line for line in channels)


def compared(done):
    """Return the output without the time, reasons with numbers of processes, and what only the playbook says."""
    differences = r" \(\d{4}-.* UTC\)|(?<=can't be found out:).*|\. Nothing was changed there.*"
    return re.sub(differences, "", done.stdout)
