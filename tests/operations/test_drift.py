"""Skipped sections hide no change, neither in the inventory nor on a host. site.yml names each repair."""

import json

import pytest

from tests.support.cluster import primary, psql
from tests.support.hosts import APP_HOSTS, EDGES
from tests.support.playbook import play

pytestmark = pytest.mark.lab("small", keeps=True)

FILE, UNIT = "/etc/nginx/nginx.conf", "haproxy.service"
MAY_INSERT = "select has_table_privilege('notes', 'public.note', 'insert')"
# The changes of a run concern different sections: a section that runs for one of them would hide another.
CHANGES = {
    "variables": {
        "base_journal_max": "400M",
        "platform_haproxy": {"defaults": ["timeout tunnel 2h"]},
        "services_override": {"notes": {"environment": {"CHANGED": "yes"}}},
        "platform_nginx": {"server": ["client_max_body_size 20m"]},
    },
    "catalog": {"services_override": {"notes": {"database": {"pool": 4}, "routes": ["/notes/", "/offers/"]}}},
}


def predictions(logs, name, *options):
    """Return a run in check mode that skips sections, and one that skips none. Both must predict the same changes."""
    quick = play("site.yml", "--check", *options, log=logs / f"{name}-quick.log")
    full = play("site.yml", "--check", *options, "-e", "full_run=true", log=logs / f"{name}-full.log")
    assert sorted(quick.changed_tasks()) == sorted(full.changed_tasks()) != []
    assert quick.forks < full.forks
    return quick, full


def test_a_run_without_changes_records_all_sections(logs):
    run = play("site.yml", log=logs / "before.log")
    assert not run.hosts_changed, run.changed_tasks()


@pytest.mark.parametrize("kind", CHANGES)
def test_quick_and_full_runs_find_the_same_changes_of_the_inventory(logs, kind):
    predictions(logs, kind, "-e", json.dumps(CHANGES[kind]))


def test_drift_is_repaired(lab, logs):
    edge, app = EDGES[0], APP_HOSTS[-1]
    lab.run(edge, ["rm", FILE], check=True)
    lab.run(app, ["systemctl", "stop", UNIT], check=True)
    psql(lab, primary(lab), "revoke insert on public.note from notes", "notes")
    psql(lab, primary(lab), "delete from tandem_releases.migrated", "notes")
    assert psql(lab, primary(lab), MAY_INSERT, "notes") == "f"

    quick, full = predictions(logs, "drift")
    assert any("Migrate the databases" in task for task in quick.changed_tasks())
    assert "Require Debian 13" in full.output and "Require Debian 13" not in quick.output

    # With -v, each changed task prints its changes.
    run = play("site.yml", "-v", log=logs / "repair.log")
    for repair in (FILE, f"start {UNIT}", "privileges of role notes on table public.note"):
        assert repair in run.output, f"the run does not name the repair {repair}: {run.changed_tasks()}"
    lab.run(edge, ["nginx", "-t", "-q"], check=True)
    assert lab.run(app, ["systemctl", "is-active", UNIT]).stdout.strip() == "active"
    assert psql(lab, primary(lab), MAY_INSERT, "notes") == "t"

    again = play("site.yml", log=logs / "again.log")
    assert not again.hosts_changed, again.changed_tasks()
