"""A new server is examined: what is read, and what follows from it."""

import hashlib
import socket
import subprocess

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.host import examination
from ansible_collections.tandem.platform.plugins.plugin_utils.review import connections, servers
from ansible_collections.tandem.platform.plugins.plugin_utils.review.resolving import resolve

from tests.support.branches import write

EDGE, APP, DATA = "msk-edge1", "msk-app1", "msk-data1"
SSH = {"protocol": "tcp", "address": "", "port": 22, "program": "sshd", "unit": "ssh"}


def listener(port, program, address="", protocol="tcp"):
    return {"protocol": protocol, "address": address, "port": port, "program": program, "unit": program}


def examined(case, host, **changed):
    platform = case.platform_views
    facts = {
        "system": {"id": "debian", "version_id": "13", "pretty_name": "Debian 13"},
        "systemd": True,
        "memory_mib": 965,
        "free_mib": 9000,
        "addresses": [platform["hosts"][host]["address"]],
        "listeners": [SSH, listener(25, "exim4", "127.0.0.1"), listener(53, "systemd-resolve", "127.0.0.53")],
        "own_files": {"NGINX": []},
        "clusters": [],
        "firewalls": [],
        "docker": False,
        "time": 1005,
        **changed,
    }
    found = [
        *servers.of_system(host, facts, platform, (1000, 1010)),
        *servers.of_other_software(host, facts, platform),
    ]
    return [(one.level, one.text) for one in found]


@pytest.mark.parametrize("host", [EDGE, APP, DATA, "wit1"])
def test_an_empty_server_has_no_problems(case, host):
    case.platform["platform_dns"] = {"zones": ["example.org"]}
    assert examined(case, host) == []


@pytest.mark.parametrize(
    ("host", "facts", "level", "said"),
    [
        (
            APP,
            {"system": {"id": "ubuntu", "version_id": "24.04", "pretty_name": "Ubuntu"}},
            "error",
            "runs Ubuntu",
        ),
        (APP, {"systemd": False}, "error", "not started by systemd"),
        (APP, {"memory_mib": 470}, "notice", "470 MiB of memory"),
        (APP, {"free_mib": 900}, "notice", "900 MiB free"),
        (APP, {"time": 700}, "notice", "differ by 300 s"),
        (
            APP,
            {"addresses": ["172.31.0.5"]},
            "error",
            "platform_public_address: 10.1.0.21, platform_nat: true",
        ),
        (APP, {"firewalls": ["ufw"]}, "notice", "ufw disable"),
        (APP, {"docker": True}, "notice", "runs containers"),
        (APP, {"listeners": [listener(5001, "node", "127.0.0.1")]}, "error", "the service users needs"),
        (APP, {"listeners": [listener(25, "postfix")]}, "question", "would close port 25 (postfix)"),
        (
            EDGE,
            {"listeners": [listener(80, "apache2"), listener(443, "apache2")]},
            "error",
            "apache2 listens on port 80, 443",
        ),
        (EDGE, {"own_files": {"NGINX": ["/etc/nginx/sites-enabled/blog"]}}, "danger", "sites-enabled/blog"),
        (
            DATA,
            {"clusters": [{"folder": "/etc/postgresql/17/main", "port": 5432}]},
            "error",
            "its own Postgres",
        ),
    ],
)
def test_each_problem_is_named_with_its_fix(case, host, facts, level, said):
    ((found, text),) = examined(case, host, **facts)
    assert found == level and said in text and "Next: " in text


def test_what_does_not_conflict_is_left_alone(case):
    case.platform["platform_firewall"]["allow"] = [
        {"port": 25, "networks": ["0.0.0.0/0"], "groups": ["data"]}
    ]
    others = [listener(25, "postfix"), listener(5433, "postgres", "127.0.0.1"), listener(80, "nginx", "::1")]
    clusters = [{"folder": "/etc/postgresql/17/main", "port": 5499}]
    assert examined(case, DATA, listeners=others, clusters=clusters) == []


def test_hosts_try_the_ports_that_are_open_for_them(case):
    platform = case.platform_views
    peers = connections.peers(APP, platform["hosts"], platform)
    assert peers[DATA] == {"address": "10.1.0.31", "ports": [5432]} and EDGE not in peers and APP not in peers
    peers = connections.peers(DATA, ["wit1"], platform)
    ports = peers["wit1"]["ports"]
    levels = [
        [one.level for one in connections.between_hosts(DATA, peers, silent)]
        for silent in ({}, {"wit1": ports[:1]}, {"wit1": ports})
    ]
    assert levels == [[], ["notice"], ["danger"]]


def test_names_that_lead_elsewhere_are_only_notices():
    wanted = dict.fromkeys(("a.example.org", "b.example.org", "c.example.org"), ("192.0.2.1", "192.0.2.2"))
    found = {"a.example.org": ["192.0.2.1"], "b.example.org": [], "c.example.org": ["192.0.2.9"]}
    assert [(one.level, one.text.partition(". Next")[0]) for one in connections.of_names(wanted, found)] == [
        ("notice", "b.example.org: does not resolve yet"),
        ("notice", "c.example.org: leads to 192.0.2.9, which is no edge"),
    ]
    assert resolve(["localhost"]) == {"localhost": ["127.0.0.1"]}


def test_the_facts_of_this_machine_name_a_listener():
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        facts = examination.read({}, {"self": {"address": "127.0.0.1", "ports": [port]}})
    (found,) = [one for one in facts["listeners"] if (one["port"], one["protocol"]) == (port, "tcp")]
    name = subprocess.check_output(["sh", "-c", "cat /proc/$PPID/comm"], text=True).strip()
    assert (found["address"], found["program"]) == ("127.0.0.1", name)
    assert facts["system"]["id"] and facts["memory_mib"] > 100 and facts["silent"] == {}


def test_a_refused_connection_reaches_the_host_and_a_dropped_one_does_not(monkeypatch):
    monkeypatch.setattr(examination, "CONNECT_SECONDS", 0.3)
    with socket.create_server(("127.0.0.1", 0)) as server:
        closed = server.getsockname()[1]
    # The kernel drops connections when the queue of a listener is full.
    with (
        socket.create_server(("127.0.0.1", 0), backlog=0) as full,
        socket.create_connection(full.getsockname()),
    ):
        port = full.getsockname()[1]
        assert examination.silent({"a": {"address": "127.0.0.1", "ports": [closed, port]}}) == {"a": [port]}


def test_the_addresses_of_sockets():
    text = """\
udp UNCONN 0 0 127.0.0.53%lo:53 0.0.0.0:* users:(("systemd-resolve",pid=0,fd=14))
tcp LISTEN 0 511 *:80 *:* users:(("apache2",pid=0,fd=4),("apache2",pid=0,fd=4))
tcp LISTEN 0 128 [::]:22 [::]:* users:(("PM2 v5: God",pid=0,fd=4))
tcp LISTEN 0 64 [::ffff:127.0.0.1]:2049 *:*
"""
    assert [(one["address"], one["port"], one["program"]) for one in examination.listeners(text)] == [
        ("127.0.0.53", 53, "systemd-resolve"),
        ("", 80, "apache2"),
        ("", 22, "PM2 v5: God"),
        ("127.0.0.1", 2049, "the kernel"),
    ]


def test_files_of_packages_are_nobodys_own(tmp_path):
    write(tmp_path, {"available/default": "of Debian", "enabled/blog": "own"})
    (tmp_path / "enabled/default").symlink_to(tmp_path / "available/default")
    (tmp_path / "enabled/broken").symlink_to(tmp_path / "nothing")
    packaged = {hashlib.md5(b"of Debian").hexdigest()}
    assert examination.own_files([f"{tmp_path}/enabled/*"], packaged) == [f"{tmp_path}/enabled/blog"]


def test_clusters_that_start_at_boot(tmp_path):
    files = {
        "17/main/postgresql.conf": "#port = 1\nport = 5433\t\t# (change requires restart)\n",
        "17/main/start.conf": "# manual\nauto\n",
        "15/old/postgresql.conf": "",
        "15/old/start.conf": "manual\n",
    }
    assert examination.clusters(write(tmp_path, files)) == [{"folder": f"{tmp_path}/17/main", "port": 5433}]
