"""Skipped sections hide no change, neither on a host nor in the inventory. site.yml names each repair."""

import json

import pytest

from tests.support.cluster import primary, psql
from tests.support.hosts import APP_HOSTS, EDGES, WITNESS
from tests.support.playbook import playbook

pytestmark = pytest.mark.full

FILE, UNIT, SERVICE, VHOST = "/etc/nginx/nginx.conf", "haproxy.service", "orders", "tandem"
MAY_INSERT = f"select has_table_privilege('{SERVICE}', 'public.orders', 'insert')"
CHANGES = {
    "variable": {"services_override": {"products": {"environment": {"CHANGED": "yes"}}}},
    "route": {"services_override": {"products": {"routes": ["/products/", "/offers/"]}}},
    "database": {"services_override": {"products": {"database": {"pool": 4}}}},
    "parameters": {
        "platform_valkey": {"parameters": {"maxmemory": "100mb"}},
        "platform_haproxy": {"defaults": ["timeout tunnel 2h"]},
        "platform_nginx": {"server": ["client_max_body_size 20m"]},
    },
    "role": {"base_journal_max": "400M"},
}


def permissions(lab):
    """Return the RabbitMQ users that have permissions."""
    command = ["rabbitmqctl", "-q", "--formatter", "json", "list_permissions", "-p", VHOST]
    done = lab.run(WITNESS, command, timeout=60)
    done.check_returncode()
    return {entry["user"] for entry in json.loads(done.stdout)}


def repairs(run):
    assert run.rc == 0, run.output[-4000:]
    return sorted(run.changed_tasks())


def test_drift_is_repaired(lab, logs):
    # Until all sections have records.
    assert any(not repairs(playbook("site.yml", log=logs / "drift-before.log")) for _ in range(2))
    edge, app = EDGES[0], APP_HOSTS[-1]
    (user,) = (name for name in permissions(lab) if name.startswith(f"{SERVICE}."))
    for host, command in (
        (edge, ["rm", FILE]),
        (app, ["systemctl", "stop", UNIT]),
        (WITNESS, ["rabbitmqctl", "clear_permissions", "-p", VHOST, user]),
    ):
        lab.run(host, command, timeout=60).check_returncode()
    psql(lab, primary(lab), f"revoke insert on public.orders from {SERVICE}", SERVICE)
    psql(lab, primary(lab), "delete from tandem_releases.migrated", SERVICE)
    assert psql(lab, primary(lab), MAY_INSERT, SERVICE) == "f"
    assert user not in permissions(lab)

    quick = playbook("site.yml", "--check", log=logs / "drift-quick.log")
    full = playbook("site.yml", "--check", "-e", "full_run=true", log=logs / "drift-full.log")
    assert repairs(quick) == repairs(full)
    assert any("Migrate the databases" in task for task in repairs(quick))
    assert "Require Debian 13" in full.output and "Require Debian 13" not in quick.output

    # With -v, each changed task prints its changes.
    run = playbook("site.yml", "-v", log=logs / "drift.log")
    assert run.rc == 0, run.output[-4000:]
    for repair in (
        FILE,
        f"start {UNIT}",
        f"privileges of role {SERVICE} on table public.orders",
        f"user {user} may write",
    ):
        assert repair in run.output, f"the run does not name the repair {repair}: {run.changed_tasks()}"
    lab.run(edge, ["nginx", "-t", "-q"]).check_returncode()
    assert lab.run(app, ["systemctl", "is-active", UNIT]).stdout.strip() == "active"
    assert psql(lab, primary(lab), MAY_INSERT, SERVICE) == "t"
    assert user in permissions(lab)

    again = playbook("site.yml", log=logs / "drift-again.log")
    assert again.rc == 0, again.output[-4000:]
    assert not again.hosts_changed, again.changed_tasks()


@pytest.mark.parametrize("kind", CHANGES)
def test_quick_and_full_runs_find_the_same_changes_of_the_inventory(logs, kind):
    assert any(not repairs(playbook("site.yml", log=logs / "change-before.log")) for _ in range(2))
    options = ("--check", "-e", json.dumps(CHANGES[kind]))
    quick = playbook("site.yml", *options, log=logs / f"change-{kind}-quick.log")
    full = playbook("site.yml", *options, "-e", "full_run=true", log=logs / f"change-{kind}-full.log")
    print(f"{kind}: {quick.forks} tasks in {quick.seconds:.0f} s; all {full.forks} in {full.seconds:.0f} s")
    assert repairs(quick) == repairs(full) != []
    assert quick.forks < full.forks
