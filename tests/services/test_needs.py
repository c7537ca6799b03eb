"""What applications need beside their process: extensions of Postgres, a bucket for files, enough connections."""

import json
import time

import pytest

from lab.world import s3
from tests.support.backups import backups, pgbackrest
from tests.support.cluster import primary, psql, wait_settled
from tests.support.hosts import APP_HOSTS, DATA_HOSTS, WITNESS
from tests.support.playbook import ROOT, playbook
from tests.support.s3_store import on_world

pytestmark = pytest.mark.full

APPS = ROOT / "tests/e2e/apps/needs"
PORT = 9001
ENTRY = {
    "app": str(APPS / "store"),
    "hosts": "app",
    "command": ["store"],
    "bucket": "uploads",
    "database": {
        "pool": 2,
        "extensions": ["vector", "postgis", "uuid-ossp"],
        "init": [str(APPS / "places.sql")],
    },
}
NEAREST = "select id from places order by meaning <-> '[3,2,2]' limit 1"
DISTANCE = "select round(st_distance(a.place::geography, b.place::geography) / 1000) from places a, places b"


@pytest.fixture(scope="module")
def store(lab, tmp_path_factory):
    """Run an S3 store on `world`; return its address and the file with its CA."""
    with on_world(lab, tmp_path_factory.mktemp("s3"), PORT) as found:
        yield found


@pytest.fixture(scope="module")
def variables(store, tmp_path_factory):
    """Provide the secret key; return the inventory's variables."""
    endpoint, ca = store
    bucket = {"endpoint": endpoint, "bucket": "needs", "access_key_id": s3.KEY_ID, "ca": str(ca)}
    value = tmp_path_factory.mktemp("secret") / "value"
    value.write_text(s3.SIGNING_KEY)
    found = {"platform_buckets": {"uploads": bucket}, "services_override": {"needs": ENTRY}}
    secret = {
        "step": "set",
        "service": "platform_buckets",
        "secret": "uploads_secret_key",
        "file": str(value),
    }
    run = playbook("playbooks/secrets.yml", "-e", json.dumps(found), "-e", json.dumps(secret))
    assert run.rc == 0, run.output[-4000:]
    return found


def test_extensions_and_bucket_are_there_when_the_service_starts(lab, variables, logs):
    run = playbook("site.yml", "-e", json.dumps(variables), log=logs / "needs-added.log")
    assert run.rc == 0, run.output[-4000:]
    again = playbook("site.yml", "-e", json.dumps(variables), log=logs / "needs-again.log")
    assert not again.hosts_changed, again.changed_tasks()
    time.sleep(6)
    for host in APP_HOSTS:
        log = lab.run(host, ["journalctl", "--namespace=needs", "-o", "cat", "-n", "3"]).stdout
        assert f"stored by {host}" in log


def test_extensions_work_on_both_nodes(lab, variables):
    for _ in DATA_HOSTS:
        leader = primary(lab)
        assert psql(lab, leader, NEAREST, "needs").strip() == "2"
        assert int(psql(lab, leader, f"{DISTANCE} where a.id = 1 and b.id = 2", "needs")) in range(600, 680)
        run = playbook("playbooks/postgres_switchover.yml")
        assert run.rc == 0, run.output[-4000:]
        wait_settled(lab)


def test_a_backup_with_extensions_is_verified(lab, variables):
    """The witness restores it, and reads every table and index."""
    lab.run(WITNESS, "systemctl start tandem-backup", timeout=600, check=True)
    # The job takes a backup only when one is due, so its newest one can be older than the extensions.
    pgbackrest(lab, "--type=diff", "backup")
    lab.run(WITNESS, "systemctl start tandem-backup", timeout=600, check=True)
    label = backups(lab)[-1]["label"]
    log = lab.run(WITNESS, "journalctl -u tandem-backup -o cat").stdout
    assert f"{label}: sound, " in log, log[-4000:]


def test_a_key_that_is_refused_stops_the_run_before_services_change(variables, logs):
    bucket = variables["platform_buckets"]["uploads"] | {"access_key_id": "OTHER"}
    changed = json.dumps(variables | {"platform_buckets": {"uploads": bucket}})
    run = playbook("site.yml", "-e", changed, log=logs / "needs-refused.log")
    assert run.rc != 0
    assert "platform_buckets.uploads: can't list objects in needs" in run.output
    assert "status 403" in run.output


def test_removed_extensions_are_kept_and_named(lab, variables, logs):
    entry = ENTRY | {"database": ENTRY["database"] | {"extensions": ["postgis", "uuid-ossp"]}}
    less = json.dumps(variables | {"services_override": {"needs": entry}})
    run = playbook("site.yml", "-e", less, log=logs / "needs-less.log")
    assert run.rc == 0, run.output[-4000:]
    assert "drop extension" in run.output
    assert psql(lab, primary(lab), NEAREST, "needs").strip() == "2"


def test_the_service_is_removed(lab, variables, logs):
    run = playbook("site.yml", log=logs / "needs-removed.log")
    assert run.rc == 0, run.output[-4000:]
    assert lab.run(APP_HOSTS[0], ["test", "-e", "/etc/tandem/buckets"]).returncode == 1
