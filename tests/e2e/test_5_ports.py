"""A scan of every port finds what docs/reference/ports.md lists, and nothing else."""

import json
from ipaddress import ip_address, ip_network

import pytest
import yaml

from tests.support.hosts import APP_HOSTS, EDGES, WITNESS, of
from tests.support.playbook import playbook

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


@pytest.fixture(scope="module")
def rules(lab):
    """The firewall rules of every host, as people see them."""
    run = playbook("playbooks/config.yml", "-e", "view=firewall")
    assert run.rc == 0, run.output
    lines = run.output.partition("TASK [Print]")[2].splitlines()
    return yaml.safe_load("\n".join(line for line in lines[2:] if line.startswith(" ")))["msg"]["firewall"]


def allowed(rules, host, source):
    """Ports that the rules of a host open for a source address."""
    found = set()
    for rule in rules[host]:
        if any(ip_address(source) in ip_network(network) for network in rule["ipv4"]):
            first, _, last = rule["ports"].partition("-")
            found |= set(range(int(first), int(last or first) + 1))
    return found


@pytest.mark.full
@pytest.mark.parametrize(
    ("source", "target"),
    [("world", EDGES[0]), ("world", WITNESS), (APP_HOSTS[0], APP_HOSTS[1]), (WITNESS, of("data")[0])],
)
def test_only_declared_ports_are_open(lab, rules, source, target):
    address = {name: host["address"] for name, host in lab.env()["hosts"].items()}
    scan = lab.run(source, f"ulimit -n 8192; python3 - {address[target]} <<'END'\n{SCAN}\nEND", timeout=180)
    found = set(json.loads(scan.stdout))
    listening = {
        int(line.split()[3].rpartition(":")[2])
        for line in lab.run(target, "ss -Hltn").stdout.splitlines()
        if not line.split()[3].startswith(("127.", "[::1]"))
    }
    expected = allowed(rules, target, address[source]) & listening
    print(f"{source} -> {target}: {sorted(found)}")
    assert found == expected
