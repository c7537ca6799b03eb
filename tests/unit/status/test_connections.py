"""Connections that no catalog entry allows, and the key that allows each."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible_collections.tandem.platform.plugins.plugin_utils.output import connections

from tests.unit.derive.conftest import Case


@pytest.fixture(scope="module")
def network():
    return Case().was_deployed().platform_views["network"]


@pytest.mark.parametrize(
    ("address", "port", "key"),
    [
        ("127.0.0.1", 5001, "calls: [users]"),
        ("10.1.0.31", 5432, "database: {}"),
        ("10.3.0.11", 5671, "broker: own"),
        ("127.0.0.1", 6433, "database: {local_port: true}"),
        ("127.0.0.1", 9229, 'connects: ["127.0.0.1:9229"]'),
        ("10.1.0.31", 22, 'connects: ["10.1.0.31:22"]'),
        ("169.254.169.254", 80, 'connects: ["169.254.169.254:80"]'),
        ("fd00::9", 80, 'connects: ["[fd00::9]:80"]'),
        ("203.0.113.9", 5432, "connects: [internet]"),
        ("2001:db8::9", 443, "connects: [internet]"),
    ],
)
def test_the_key(network, address, port, key):
    assert connections.allowing_key(address, port, network) == key


def test_the_numbers_of_all_hosts_are_one_line(network):
    seen = {"user": "svc-digest", "address": "203.0.113.9", "protocol": "tcp", "port": 443, "number": 2}
    found = {"msk-app1": [seen], "spb-app1": [seen]}
    (lines,) = connections.sections(found, network).values()
    assert lines == ["digest to 203.0.113.9:443 (4 times); to allow it: connects: [internet]"]
    many = {"msk-app1": [seen | {"port": port} for port in range(100, 130)]}
    (lines,) = connections.sections(many, network).values()
    assert lines[-1] == "and 10 more"


def test_those_of_an_isolated_service_are_refused_on_a_platform_without_isolation():
    case = Case().was_deployed()
    case.platform["platform_firewall"] = {**case.platform["platform_firewall"], "isolation": False}
    case.services["users"]["isolated"] = True
    seen = {"address": "203.0.113.9", "protocol": "tcp", "port": 443, "number": 1}
    found = {"msk-app1": [seen | {"user": "svc-users"}, seen | {"user": "svc-digest"}]}
    shown = connections.sections(found, case.platform_views["network"])
    assert {heading: [line.split()[0] for line in lines] for heading, lines in shown.items()} == {
        "refused": ["users"],
        "platform_firewall.isolation would refuse": ["digest"],
    }


def test_the_key_with_variables_of_ansible(network):
    """Their dictionaries return generators instead of views."""
    lazy = Templar(DataLoader(), variables={"network": network, "key": connections.allowing_key})
    assert lazy.template(trust_as_template("{{ key('127.0.0.2', 5000, network) }}")) == "calls: [users]"
