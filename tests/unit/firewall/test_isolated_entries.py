"""Entries with `isolated` on a platform without isolation, with real users and listeners in a sandbox."""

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
ORIGINAL, OWN, STUB = ("127.0.0.1", 5000), ("127.0.0.1", 6000), ("127.0.0.53", 53)
POSTGRES, RESOLVER = ("10.1.0.31", 5432), ("10.9.0.10", 53)
OUTSIDE = [POSTGRES, RESOLVER, ("203.0.113.9", 53), ("203.0.113.9", 8080)]
TARGETS = [ORIGINAL, OWN, STUB, *OUTSIDE]
SHOP = {"app": "apps/users", "hosts": "app", "command": ["serve"], "port": 5000, "database": {}}
RESOLV_CONF = "# nameserver 203.0.113.9\r\nnameserver 10.9.0.10\r\nnameserver fe80::1%eth0\nnameserver x\n"


@pytest.fixture(scope="module")
def views():
    case = Case()
    case.services = {"shop": SHOP, "staging": SHOP | {"port": 6000, "instances": 2, "isolated": True}}
    return case.platform_views["views"]["msk-app1"]


def rules(views, enabled):
    given = {"firewall_rules": views["firewall"], "firewall_isolation": views["isolation"]}
    return render("firewall", "firewall.nft.j2", firewall_enabled=enabled, **given)


def test_only_the_isolated_entry_is_restricted_also_without_the_firewall(views, tmp_path):
    tmp_path.chmod(0o755)
    shutil.copy(Path(__file__).with_name("isolation_host.py"), tmp_path)
    shutil.copytree(ROOT / "plugins/module_utils/host", tmp_path / "library/platform_host")
    (tmp_path / "resolv.conf").write_text(RESOLV_CONF)
    wanted = {
        "rules": {
            str(enabled): firewall.with_resolvers(rules(views, enabled), tmp_path / "resolv.conf")
            for enabled in (True, False)
        },
        "users": ["svc-shop", "svc-staging"],
        "local": [ORIGINAL, OWN, STUB],
        "outside": sorted({address for address, _ in OUTSIDE}),
        "targets": TARGETS,
    }
    command = on_host(tmp_path, "python3", "-B", "/srv/isolation_host.py")
    done = subprocess.run(command, input=json.dumps(wanted), capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr[-4000:]
    for found in json.loads(done.stdout)["rules"].values():
        assert found["svc-shop"][0] == ["connected"] * len(TARGETS)
        reached = {to for to, end in zip(TARGETS, found["svc-staging"][0], strict=True) if end == "connected"}
        assert reached == {OWN, STUB, POSTGRES, RESOLVER}


def test_without_the_firewall_nothing_that_comes_in_is_dropped(views):
    assert "hook input" not in rules(views, False) and firewall.accepts(rules(views, False), 2222)
    assert not firewall.accepts(rules(views, True), 2222)


def test_an_isolated_entry_listens_only_on_its_own_ports(views):
    def settings(view):
        lines = render("service", "sandbox.j2", service=view, image=None).splitlines()
        return [line for line in lines if line.startswith("SocketBind")]

    assert {view["name"]: settings(view) for view in views["services"]} == {
        "shop": [],
        "staging": ["SocketBindAllow=tcp:6000-6001", "SocketBindDeny=tcp:1-65535"],
    }
