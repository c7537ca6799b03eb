"""Which hosts are left out of a run."""

import socket

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.controller.reachability import (
    Target,
    targets_of,
    unreachable,
)

CONFIG = """\
Host alias
    HostName 192.0.2.7
    Port 2222
Host inside
    HostName 127.0.0.2
    ProxyJump jump
Host program
    ProxyCommand nc %h %p
Host direct
    ProxyJump none
Host *
    UserKnownHostsFile /dev/null
    StrictHostKeyChecking no
"""


@pytest.fixture
def config(tmp_path):
    path = tmp_path / "config"
    path.write_text(CONFIG)
    return path


@pytest.fixture
def open_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        yield server.getsockname()[1]


@pytest.fixture
def closed_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
    return port


@pytest.mark.parametrize(
    ("words", "target"),
    [
        (["plain"], Target("plain", 22)),
        (["-oPort=2200", "192.0.2.1"], Target("192.0.2.1", 2200)),
        (["alias"], Target("192.0.2.7", 2222)),
        (["-oPort=2200", "alias"], Target("192.0.2.7", 2200)),
        (["inside"], Target("127.0.0.2", 22, detour=True)),
        (["program"], Target("program", 22, detour=True)),
        (["-J", "other", "alias"], Target("192.0.2.7", 2222, detour=True)),
        (["direct"], Target("direct", 22)),
    ],
)
def test_where_ssh_connects(config, words, target):
    assert targets_of({"a": ["ssh", "-F", str(config), *words]}) == {"a": target}


def test_a_mistake_in_the_configuration_is_left_to_ansible(config):
    config.write_text("Hots a\n")
    assert targets_of({"a": ["ssh", "-F", str(config), "a"]}) == {"a": Target("a", 22)}


def test_only_hosts_that_do_not_answer_are_named(open_port, closed_port):
    found = unreachable(
        {"up": Target("127.0.0.1", open_port), "down": Target("127.0.0.1", closed_port)}, {}, 2
    )
    assert list(found) == ["down"]
    assert "connection refused" in found["down"]


def test_a_silent_host_is_excluded_in_time():
    # A listener whose queue is full answers no more, like a host that is cut off.
    with socket.socket() as server, socket.socket() as waiting:
        server.bind(("127.0.0.1", 0))
        server.listen(0)
        waiting.connect(server.getsockname())
        found = unreachable({"silent": Target(*server.getsockname())}, {}, timeout=0.2)
    assert "within 0.2 s" in found["silent"]


def test_later_plays_leave_the_silent_hosts_out(player, open_port, closed_port):
    hosts = {
        "up": {"ansible_host": "127.0.0.1", "ansible_port": open_port},
        "down": {"ansible_host": "127.0.0.1", "ansible_port": closed_port},
        "here": {"ansible_connection": "local"},
    }
    later = {
        "hosts": "platform:!unreachable",
        "gather_facts": False,
        "tasks": [{"name": "Go on", "ansible.builtin.debug": {"msg": "here"}}],
    }
    done = player.playbook("plays/reach.yml", {"platform": {"hosts": hosts}}, later)
    assert done.rc == 0, done.output
    assert {name for name, results in done.results.items() if "Go on" in results} == {"up", "here"}
    assert "Excluded from this run: down (127.0.0.1 port" in done.output
    alone = player.playbook("plays/reach.yml", {"platform": {"hosts": {"down": hosts["down"]}}})
    assert "No host answers on its SSH port" in alone.output
