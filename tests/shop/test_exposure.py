"""With all components, only the ports of docs/reference/ports.md are open, and no service reads secrets of another."""

import json
from concurrent.futures import ThreadPoolExecutor
from ipaddress import ip_address, ip_network

import pytest

from tests.support import exposure
from tests.support.cli import document
from tests.support.hosts import APP_HOSTS, DATA_HOSTS, EDGES, WITNESS, of
from tests.support.secrets import SECRETS, generated

pytestmark = [pytest.mark.lab("shop", keeps=True), pytest.mark.independent]

WAYS = [("world", EDGES[0]), ("world", WITNESS), (APP_HOSTS[0], APP_HOSTS[1]), (WITNESS, DATA_HOSTS[0])]
# Connects to every port of an address, 4000 at a time; prints the open ones. The firewall drops packets without an
# answer, and a lost packet is repeated after a second.
SCAN = """
import json, select, socket, sys, time
found = []
for first in range(1, 65536, 4000):
    poll, waiting = select.poll(), {}
    for port in range(first, min(first + 4000, 65536)):
        connection = socket.socket()
        connection.setblocking(False)
        connection.connect_ex((sys.argv[1], port))
        waiting[connection.fileno()] = (connection, port)
        poll.register(connection, select.POLLOUT)
    end = time.monotonic() + 2.5
    while (left := end - time.monotonic()) > 0:
        for number, _ in poll.poll(left * 1000):
            poll.unregister(number)
            connection, port = waiting.pop(number)
            if not connection.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR):
                found.append(port)
            connection.close()
print(json.dumps(found))
"""


def allowed(rules, host, source):
    """Ports that the rules of a host open for a source address."""
    found = set()
    for rule in rules[host]:
        if any(ip_address(source) in ip_network(network) for network in rule["ipv4"]):
            first, _, last = rule["ports"].partition("-")
            found |= set(range(int(first), int(last or first) + 1))
    return found


def test_a_scan_finds_only_declared_ports(lab):
    """A scan mostly waits, so all run at the same time."""
    rules = document("config", "firewall")["firewall"]
    address = {name: host["address"] for name, host in lab.env()["hosts"].items()}

    def scan(way):
        source, target = way
        command = f"ulimit -n 8192; python3 - {address[target]} <<'END'\n{SCAN}\nEND"
        return set(json.loads(lab.run(source, command, timeout=180, check=True).stdout))

    with ThreadPoolExecutor(len(WAYS)) as pool:
        found = dict(zip(WAYS, pool.map(scan, WAYS), strict=True))
    print(found)
    assert found == {
        (source, target): allowed(rules, target, address[source]) & exposure.listening(lab, target)
        for source, target in WAYS
    }


def test_nothing_listens_on_an_undeclared_port(lab):
    for host in APP_HOSTS:
        assert exposure.undeclared_ports(lab, host) == set(), host


def test_no_secret_is_in_a_process_list_or_a_file_that_others_read(lab):
    secrets = generated(SECRETS)
    for host in of("edge", "app", "data", "witness"):
        assert exposure.secrets_in_process_list(lab, host, secrets) == [], host
    # The other app hosts have the same components.
    assert exposure.secrets_readable_by_others(lab, APP_HOSTS[0], secrets) == []
