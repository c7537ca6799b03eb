"""Hosts that `ssh` reaches on another port or through a jump host: real servers in a network of their own."""

import subprocess
import sys

import pytest

from tools.host_packages import ensure

SERVER = """\
ListenAddress 127.0.0.1:2201
ListenAddress 127.0.0.2:22
HostKey {folder}/key
AuthorizedKeysFile {folder}/key.pub
StrictModes no
PidFile none
"""
CONFIG = """\
Host closed
    Port 2202
Host jump closed
    HostName 127.0.0.1
    Port 2201
Host inside
    HostName 127.0.0.2
    ProxyJump jump
Host dead-behind-a-jump
    HostName 127.0.0.3
    ProxyJump jump
Host behind-a-dead-jump
    ProxyJump closed
Host silent
    ProxyCommand sleep 20
Host *
    User root
    IdentityFile {folder}/key
    UserKnownHostsFile /dev/null
    StrictHostKeyChecking no
"""
# Starts the servers with the hosts' packages, then Ansible.
NETWORK = """\
#!/bin/sh
exec bwrap --dev-bind / / --unshare-net --cap-add ALL --die-with-parent sh -c '
    bwrap --ro-bind {packages} / --dev /dev --proc /proc --tmpfs /run --dir /run/sshd --tmpfs /tmp \\
        --ro-bind {folder} {folder} --cap-add ALL --die-with-parent \\
        /usr/sbin/sshd -D -e -f {folder}/sshd 2>{folder}/log &
    until ssh-keyscan -p 2201 127.0.0.1 >/dev/null 2>&1; do sleep 0.1; done
    exec {python} "$@"' sh "$@"
"""


@pytest.fixture
def connected(player, tmp_path, monkeypatch):
    """A player that reaches these servers by the names in the configuration of `ssh`."""
    folder = tmp_path / "servers"
    folder.mkdir()
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder / "key"], check=True)
    (folder / "sshd").write_text(SERVER.format(folder=folder))
    (folder / "config").write_text(CONFIG.format(folder=folder))
    program = folder / "python"
    program.write_text(NETWORK.format(packages=ensure(), folder=folder, python=sys.executable))
    program.chmod(0o755)
    monkeypatch.setattr(sys, "executable", str(program))
    player.environment = {"ANSIBLE_SSH_ARGS": f"-F {folder}/config", "ANSIBLE_TIMEOUT": "60"}
    player.environment |= {"ANSIBLE_REMOTE_TMP": "/tmp", "ANSIBLE_PIPELINING": "True"}
    yield player
    print((folder / "log").read_text())


def test_hosts_behind_a_jump_host_are_asked_through_it(connected):
    hosts = {name: {} for name in ("inside", "dead-behind-a-jump", "behind-a-dead-jump")}
    hosts["silent"] = {"ansible_ssh_timeout": 2}
    hosts["by-options"] = {
        "ansible_host": "127.0.0.2",
        "ansible_ssh_common_args": "-o ProxyJump=jump",
    }
    done = connected.playbook("plays/reach.yml", {"platform": {"hosts": hosts}})
    assert done.rc == 0, done.output
    (found,) = [
        results["Find the hosts that do not answer"]
        for results in done.results.values()
        if "Find the hosts that do not answer" in results
    ]
    reasons = found["reasons"]
    assert set(reasons) == {"dead-behind-a-jump", "behind-a-dead-jump", "silent"}
    assert "127.0.0.3 port 22, through a jump host: " in reasons["dead-behind-a-jump"]
    assert "port 2202: Connection refused" in reasons["behind-a-dead-jump"]
    assert "timed out" in reasons["silent"]


def test_connections_get_probes_unless_the_user_has_chosen(connected, tmp_path):
    with (tmp_path / "servers/config").open("a") as config:
        config.write("Match originalhost 127.0.0.2\n    ServerAliveInterval 7\n")
    hosts = {
        "jump": {"ansible_ssh_extra_args": "-o Compression=no"},
        "by-file": {"ansible_host": "127.0.0.2"},
        "by-variable": {"ansible_host": "jump", "ansible_ssh_common_args": "-o ServerAliveInterval=8"},
    }
    task = {"name": "Show", "ansible.builtin.debug": {"msg": "{{ ansible_ssh_extra_args | default('') }}"}}
    play = {"hosts": "all", "gather_facts": False, "tasks": [task]}
    done = connected.playbook("plays/reach.yml", {"platform": {"hosts": hosts}}, play)
    found = [done.results[name]["Show"]["msg"] for name in hosts]
    assert found == ["-o Compression=no -o ServerAliveInterval=30", "", ""]


def test_the_firewall_never_closes_the_port_of_the_connection(connected):
    rules = 'table inet tandem {\nchain input {\ntcp dport 22 accept comment "SSH"\n}\n}\n'
    task = {"name": "Load", "tandem.platform.firewall": {"rules": rules}}
    play = {"hosts": "all", "gather_facts": False, "ignore_errors": True, "tasks": [task]}
    done = connected.playbook("plays/reach.yml", {"platform": {"hosts": {"jump": {}}}}, play)
    assert "SSH has port 2201 on this host" in done.results["jump"]["Load"]["msg"], done.output
    assert "ssh_port: 2201 in platform_firewall" in done.results["jump"]["Load"]["msg"]
