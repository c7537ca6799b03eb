"""Which connections of services the kernel allows, with real users and listeners in a sandbox."""

import json
import shutil
import subprocess
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.host import firewall

from tests.support.host_sandbox import on_host
from tests.unit.derive.conftest import Case
from tests.unit.derive.test_views_dns import render

ROOT = Path(__file__).resolve().parents[3]
HOST = "msk-app1"

USERS = [("127.0.0.1", 5000), ("127.0.0.1", 5001), ("127.0.0.2", 5000), ("::1", 5000), ("10.1.0.21", 5000)]
MAIL = [("127.0.0.1", 5020)]
HIGH = [("127.0.0.1", 40000)]  # a service's port among the free ones
LOCAL_PORT = [("127.0.0.1", 6432)]
UNKNOWN = [("127.0.0.1", 8500), ("::1", 8500)]
OWN_PROCESSES = [("127.0.0.1", 45000), ("::1", 45000)]
POSTGRES = [("10.1.0.31", 5432), ("10.2.0.31", 5432)]
VALKEY = [("10.1.0.31", 6379), ("10.2.0.31", 6379)]
RABBITMQ = [("10.1.0.31", 5671), ("10.3.0.11", 5671)]
INTERNET = [("203.0.113.9", 443), ("203.0.113.9", 8080), ("2001:db8::9", 443)]
EDGES = [("10.1.0.11", 443), ("fd01::11", 443)]
METADATA = [("169.254.169.254", 8080), ("fd00:ec2::254", 8080)]
PARTNER = [("10.9.0.9", 8080)]
PARTNERS = [("10.9.0.9", 443), ("10.9.0.10", 443)]
DNS = [("10.9.0.10", 53), ("169.254.169.254", 53)]
OTHERS = [("10.9.0.10", 8080), ("10.1.0.11", 8080), ("10.1.0.31", 443), ("fd01::11", 8080)]

LOCAL = [*USERS, *MAIL, *HIGH, *LOCAL_PORT, *UNKNOWN, *OWN_PROCESSES]
OUTSIDE = [*POSTGRES, *VALKEY, *RABBITMQ, *INTERNET, *EDGES, *METADATA, *PARTNER, *PARTNERS, *DNS, *OTHERS]
# What each process needs.
ALWAYS = [*OWN_PROCESSES, *DNS]
COMMAND = {"app": "apps/users", "hosts": "app", "command": ["serve"]}
SERVICES = {
    "users": COMMAND | {"port": 5000, "instances": 2, "database": {}, "valkey": True, "broker": "own"},
    "mail": COMMAND | {"port": 5020, "calls": ["users"], "connects": ["10.9.0.9:8080", "10.0.0.0/8:443"]},
    "high": COMMAND | {"port": 40000, "database": {"local_port": True}, "connects": ["169.254.169.254"]},
    "bot": COMMAND | {"connects": "internet"},
    "once": COMMAND | {"run_on": "one_host"},
    "store": COMMAND | {"bucket": "files"},
    "idle": COMMAND,
}
ALLOWED = {
    "users": [*USERS, *POSTGRES, *VALKEY, *RABBITMQ],
    "mail": [*MAIL, *USERS, *PARTNER, *PARTNERS],
    "high": [*HIGH, *LOCAL_PORT, *POSTGRES, METADATA[0]],
    "bot": [*INTERNET, *EDGES],
    "once": POSTGRES,  # its lease
    # The store has a name, so its port is open everywhere but on the platform's hosts.
    "store": [INTERNET[0], INTERNET[2], *PARTNERS],
    "idle": [],
}


def derived(**firewall):
    case = Case()
    case.services = SERVICES
    case.platform["platform_firewall"] |= firewall
    store = {"endpoint": "https://s3.example.org", "bucket": "files", "access_key_id": "key"}
    case.platform["platform_buckets"] = {"files": store}
    return case.platform_views


def rules(**firewall):
    views = derived(**firewall)["views"][HOST]
    return render(
        "firewall",
        "firewall.nft.j2",
        firewall_enabled=True,
        firewall_rules=views["firewall"],
        firewall_isolation=views["isolation"],
    )


@pytest.fixture(scope="module")
def found(tmp_path_factory):
    """How the connections of each user end, with and without `isolation`."""
    folder = tmp_path_factory.mktemp("host")
    folder.chmod(0o755)
    shutil.copy(Path(__file__).with_name("isolation_host.py"), folder)
    shutil.copytree(ROOT / "plugins/module_utils/host", folder / "library/platform_host")
    wanted = {
        "rules": {"enforced": rules(isolation=True), "counted": rules()},
        "users": [f"svc-{name}" for name in SERVICES],
        "local": LOCAL,
        "outside": sorted({address for address, _ in OUTSIDE}),
        "targets": [*LOCAL, *OUTSIDE],
    }
    done = subprocess.run(
        on_host(folder, "python3", "-B", "/srv/isolation_host.py"),
        input=json.dumps(wanted),
        capture_output=True,
        text=True,
        check=False,
        timeout=540,
    )
    assert done.returncode == 0, done.stderr[-4000:]
    return json.loads(done.stdout)["rules"]


@pytest.mark.parametrize("service", SERVICES)
@pytest.mark.parametrize("private", [False, True], ids=["", "PrivateUsers"])
def test_a_service_reaches_what_its_entry_names_and_nothing_else(found, service, private):
    ends = dict(zip([*LOCAL, *OUTSIDE], found["enforced"][f"svc-{service}"][private], strict=True))
    connected = {target for target, end in ends.items() if end == "connected"}
    assert connected == {*ALLOWED[service], *ALWAYS}
    assert set(ends.values()) == {"connected", "ConnectionRefusedError"}


def test_others_and_platforms_without_isolation_keep_their_connections(found):
    everything = ["connected"] * len([*LOCAL, *OUTSIDE])
    assert found["enforced"]["root"] == [everything] * 2
    counted = {user: ends for user, ends in found["counted"].items() if user != "refused"}
    assert counted == dict.fromkeys(counted, [everything] * 2)


@pytest.mark.parametrize("rules", ["enforced", "counted"])
def test_connections_that_no_entry_allows_are_counted(found, rules):
    seen = {
        (item["user"].removeprefix("svc-"), item["address"], item["port"]): item["number"]
        for item in found[rules]["refused"]
    }
    expected = {
        (service, *target)
        for service, allowed in ALLOWED.items()
        for target in {*LOCAL, *OUTSIDE} - {*allowed, *ALWAYS}
    }
    assert set(seen) == expected
    assert set(seen.values()) == {2}


def test_during_a_deployment_services_keep_what_they_needed(tmp_path, monkeypatch):
    monkeypatch.setattr(firewall, "RULES", tmp_path / "firewall.nft")
    present = rules(isolation=True)
    assert firewall.with_former(present) == present
    firewall.RULES.write_text(firewall.replacing(present.replace("tcp dport 6379", "tcp dport 6380")))
    both = firewall.with_former(present)
    assert "tcp dport 6379" in both and "tcp dport 6380" in both
    assert len(both.splitlines()) == len(present.splitlines()) + 1
    firewall.RULES.write_text(firewall.replacing(both))
    assert firewall.with_former(present) == both
