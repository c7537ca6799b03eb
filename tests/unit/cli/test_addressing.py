"""`tandem new` and `tandem grow` find out which address of a server is for users."""

import re

import pytest
import yaml

from tandem_cli.commands import new
from tandem_cli.scaffold import addressing, hosts
from tandem_cli.scaffold.hosts import Server

PUBLIC, OTHER = "192.0.2.1", "198.51.100.1"
ANSWER = """\
2: eth0    inet 192.0.2.1/32 brd 192.0.2.1 scope global dynamic eth0\\       valid_lft 86000sec
3: enp7s0    inet 10.0.0.2/32 brd 10.0.0.2 scope global dynamic enp7s0\\       valid_lft 86000sec
4: docker0    inet 172.17.0.1/16 brd 172.17.255.255 scope global docker0\\       valid_lft forever
ssh 203.0.113.9 51234 192.0.2.1 22
MemTotal:        2014208 kB
"""


def test_the_addresses_of_containers_are_not_those_of_the_host(monkeypatch):
    monkeypatch.setattr(hosts, "ssh", lambda *_: ANSWER)
    assert hosts.server_of("web1", None) == Server(1967, [PUBLIC, "10.0.0.2"], PUBLIC)


@pytest.mark.parametrize(
    ("named", "addresses", "arrival", "shared", "expected"),
    [
        (PUBLIC, [PUBLIC], PUBLIC, None, ()),
        (PUBLIC, [PUBLIC, "10.0.0.2"], PUBLIC, None, ()),
        (PUBLIC, [PUBLIC, "10.0.0.2"], PUBLIC, "10.0.0.2", ("10.0.0.2", PUBLIC)),
        (PUBLIC, ["172.31.0.5"], "172.31.0.5", None, ("172.31.0.5", PUBLIC, True)),
        ("10.0.0.2", [PUBLIC, "10.0.0.2"], "10.0.0.2", None, ("10.0.0.2", PUBLIC)),
        ("192.168.56.11", ["10.0.2.15", "192.168.56.11"], "192.168.56.11", None, ()),
        ("127.0.0.1", ["10.0.2.15"], "10.0.2.15", None, ()),
        (PUBLIC, [], PUBLIC, None, ()),
    ],
)
def test_the_variables_of_a_server(named, addresses, arrival, shared, expected):
    keys = ("platform_address", "platform_public_address", "platform_nat")
    found = addressing.of_server(named, Server(2000, addresses, arrival), shared)
    assert found == dict(zip(keys, expected, strict=False))


@pytest.fixture
def rented(monkeypatch):
    """Two servers with two private networks each; returns the addresses at which they reach each other."""
    servers = {
        PUBLIC: Server(4000, [PUBLIC, "10.19.0.5", "10.0.0.2"], PUBLIC),
        OTHER: Server(4000, [OTHER, "10.19.0.6", "10.0.0.3"], OTHER),
    }
    connected = {"10.0.0.2", "10.0.0.3"}

    def ssh(host, user, command):
        return (
            "AAAA+/="
            if command == addressing.OWN_KEY
            else "\n".join(connected & set(re.findall(r"[\d.]+", command)))
        )

    monkeypatch.setattr(new, "own_addresses", lambda hosts: [])
    monkeypatch.setattr(hosts, "server_of", lambda host, user: servers.get(host))
    monkeypatch.setattr(addressing, "ssh", ssh)
    return connected


def written(tmp_path):
    inventory = tmp_path / "inventory"
    found = yaml.safe_load((inventory / "hosts.yml").read_text())["all"]["children"]["platform"]["hosts"]
    return found, yaml.safe_load((inventory / "group_vars/all/platform.yml").read_text())["platform_sites"]


def test_hosts_use_the_private_network_in_which_they_reach_each_other(run, rented, tmp_path):
    done = run("new", ".", "--name=shop.example.org", f"--hosts={PUBLIC} {OTHER}", "--app=")
    assert f"{PUBLIC}: users connect to {PUBLIC}, and hosts to 10.0.0.2." in done.output
    found, sites = written(tmp_path)
    assert found["node2"] == {
        "ansible_host": OTHER,
        "platform_address": "10.0.0.3",
        "platform_public_address": OTHER,
        "platform_site": "dc1",
    }
    assert sites == {"dc1": {"networks": ["10.0.0.2/32", "10.0.0.3/32"]}}


def test_private_networks_that_are_not_connected_are_not_used(run, rented, tmp_path):
    rented.remove("10.0.0.3")
    run("new", ".", "--name=shop.example.org", f"--hosts={PUBLIC} {OTHER}", "--app=")
    assert written(tmp_path)[0]["node1"] == {"ansible_host": PUBLIC, "platform_site": "dc1"}


def test_a_platform_behind_nat_grows(run, monkeypatch, tmp_path):
    inner = {PUBLIC: "172.31.0.5", OTHER: "172.31.0.6"}
    monkeypatch.setattr(new, "own_addresses", lambda hosts: [])
    monkeypatch.setattr(hosts, "server_of", lambda host, user: Server(4000, [inner[host]], inner[host]))
    monkeypatch.setattr(addressing, "ssh", lambda *_: None)
    run("new", ".", "--name=shop.example.org", f"--hosts={PUBLIC}", "--app=")
    assert run("grow", "--datacenters=1", f"--hosts={OTHER}").exit_code == 0
    found, sites = written(tmp_path)
    assert [(host["platform_public_address"], host["platform_nat"]) for host in found.values()] == [
        (PUBLIC, True),
        (OTHER, True),
    ]
    assert sites == {"dc1": {"networks": ["172.31.0.5/32", "172.31.0.6/32"]}}
