"""With `isolation`, each service reaches what its entry names and nothing else: on its own host and on the others."""

import json
import uuid

import pytest
import yaml

from lab.outside import PAYMENTS_PORT, SMTP_PORT, WEATHER_PORT
from tests.support.hosts import APP_HOSTS
from tests.support.playbook import playbook
from tests.support.shop import PASSWORD, visitor

pytestmark = pytest.mark.full

NETWORKS = {"app-net": None, "postgres-net": None}  # as in Compose
# Connects as each user to each target; prints by user the numbers of those that accept.
PROGRAM = """
import json, os, pwd, socket, sys
wanted = json.load(sys.stdin)
found = {}
for user in wanted["users"]:
    results, tell = os.pipe()
    if os.fork() == 0:
        os.setuid(pwd.getpwnam(user).pw_uid)
        open_ones = []
        for number, (address, port) in enumerate(wanted["targets"]):
            family = socket.AF_INET6 if ":" in address else socket.AF_INET
            with socket.socket(family) as client:
                client.settimeout(5)
                if client.connect_ex((address, port)) == 0:
                    open_ones.append(number)
        os.write(tell, json.dumps(open_ones).encode())
        os._exit(0)
    os.close(tell)
    os.wait()
    found[user] = json.loads(os.fdopen(results).read())
print(json.dumps(found))
"""


@pytest.fixture(scope="module")
def variables(lab):
    """The inventory's variables: the services name the lab's stand-ins for the internet."""
    world = lab.env()["hosts"]["world"]["address"]
    entries = {
        "order-processing": {"connects": [f"{world}:{PAYMENTS_PORT}"]},
        "notifications": {"connects": [f"{world}:{SMTP_PORT}"]},
        "weather": {"connects": [f"{world}:{WEATHER_PORT}"], "networks": NETWORKS},
        "weather-api": {"networks": list(NETWORKS)},
    }
    firewall = {"operators": ["0.0.0.0/0", "::/0"], "isolation": True}
    return json.dumps({"platform_firewall": firewall, "services_override": entries})


@pytest.fixture(scope="module")
def network(variables, logs):
    """Deploy the platform with isolation, return what services may connect to, and end it afterwards."""
    run = playbook("site.yml", "-e", variables, log=logs / "isolated.log")
    assert run.rc == 0, run.output[-4000:]
    again = playbook("site.yml", "-e", variables, log=logs / "isolated-again.log")
    assert not again.hosts_changed, again.changed_tasks()
    shown = playbook("playbooks/config.yml", "-e", variables, "-e", "view=network")
    lines = shown.output.partition("TASK [Print]")[2].splitlines()
    text = "\n".join(line for line in lines[2:] if line.startswith(" "))
    yield yaml.safe_load(text)["msg"]["network"]
    run = playbook("site.yml", log=logs / "isolation-ended.log")
    assert run.rc == 0, run.output[-4000:]


def places(target):
    """Return the addresses and ports of a target; on the own host those of the first instance."""
    port = int(target["ports"].partition("-")[0])
    addresses = [item.partition("/")[0] for item in target["addresses"]] or ["127.0.0.1", "127.0.0.2"]
    return [(address, port) for address in addresses]


@pytest.mark.parametrize("host", APP_HOSTS)
def test_each_service_reaches_what_it_may_and_nothing_else(lab, network, host):
    world = lab.env()["hosts"]["world"]["address"]
    targets = {name: places(target) for name, target in network["targets"].items()}
    for port in (PAYMENTS_PORT, SMTP_PORT, WEATHER_PORT):
        targets[f"{world}:{port}"] = [(world, port)]
    pairs = [(name, place) for name, found in targets.items() for place in found]
    wanted = {
        "users": ["root", *(f"svc-{name}" for name in network["connections"])],
        "targets": [place for _, place in pairs],
    }
    command = f"python3 -c '{PROGRAM}' <<'END'\n{json.dumps(wanted)}\nEND"
    done = lab.run(host, command, timeout=300)
    assert done.returncode == 0, done.stderr
    reached = {user: {pairs[number] for number in found} for user, found in json.loads(done.stdout).items()}
    # Not every service has a call listener, and not every component an address of each kind.
    listening = reached.pop("root")
    assert {name for name, _ in listening} >= targets.keys() - {"postgres (local port)"}
    for name, text in network["connections"].items():
        allowed = {name, *text.split(", ")}
        expected = {(target, place) for target, place in listening if target in allowed}
        assert reached[f"svc-{name}"] == expected, name


def test_the_weather_application_works_in_its_networks(lab, network):
    assert "weather" in network["connections"]["weather-api"].split(", ")
    for host in lab.inventories()[0].hosts:
        if host.ingress_address:
            client = visitor(lab, str(host.ingress_address))
            client.name = host.ingress_names[0]
            username = f"user-{uuid.uuid4().hex[:10]}"
            made = client.ask("POST", "/register", {"username": username, "password": PASSWORD})
            assert made.status == 201, made
            form = f"grant_type=password&username={username}&password={PASSWORD.replace(' ', '+')}"
            token = client.ask("POST", "/token", data=form, Content_Type="application/x-www-form-urlencoded")
            client.headers = {"Authorization": f"Bearer {token.json()['access_token']}"}
            weather = client.ask("GET", f"/weather/town-{uuid.uuid4().hex}")
            assert (weather.status, weather.json()["stale"]) == (200, False), weather


def test_the_platform_is_well_and_lists_what_was_refused(lab, network, variables):
    """The pairs that the first test tried, and one that was tried more often."""
    host, place = APP_HOSTS[0], network["targets"]["users"]["ports"].partition("-")[0]
    attempt = f"import socket; socket.socket().connect_ex(('127.0.0.1', {place}))"
    for _ in range(10):
        lab.run(host, ["setpriv", "--reuid=svc-audit", "--clear-groups", "python3", "-c", attempt])
    run = playbook("playbooks/status.yml", "-e", variables)
    assert f"audit to 127.0.0.1:{place}" in run.output
    assert "to allow it: calls: [users]" in run.output
    assert run.rc == 0, run.output[-4000:]
