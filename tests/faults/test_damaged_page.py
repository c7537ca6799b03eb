"""A page of the standby is damaged on the day of the full backup: sound backups stay, and a new one is taken."""

import time

import pytest

from tests.support.backups import backups, pgbackrest
from tests.support.cluster import primary, psql, standby, wait_settled
from tests.support.faults import Fault, run_fault
from tests.support.hosts import WITNESS

TABLE = "create table damaged as select n from generate_series(1, 10000) n; checkpoint"
PAGE = (
    "dd if=/dev/urandom of=\"$(find /var/lib/postgresql -path '*/{}')\" bs=8192 seek=3 count=1 conv=notrunc"
)
# The hourly job on the day of the full backup, which is a week after the last one.
FULL_DAY = "from backups import backup, records; records.FULL_AFTER = -records.DAY; backup.run(1, '02:00', 2)"
JOB = ["env", "PYTHONPATH=/usr/lib/tandem", "PYTHONDONTWRITEBYTECODE=1", "python3", "-c", FULL_DAY]


def full_backups(lab):
    """Return the labels of the witness's full backups, and whether each has damaged pages."""
    return {item["label"]: bool(item["error"]) for item in backups(lab) if item["type"] == "full"}


@pytest.fixture
def undamaged(lab):
    yield
    psql(lab, primary(lab), "drop table if exists damaged")
    for label in [label for label, damaged in full_backups(lab).items() if damaged]:
        pgbackrest(lab, "expire", f"--set={label}")


def damage_and_back_up(lab, leader, follower):
    """Write over a page on the disk of the standby, and take the full backup."""
    psql(lab, leader, TABLE)
    wait_settled(lab)
    psql(lab, follower, "checkpoint")
    path = psql(lab, leader, "select pg_relation_filepath('damaged')")
    lab.run(follower, ["sh", "-c", PAGE.format(path)], user="postgres", check=True)
    done = lab.run(WITNESS, JOB, user="postgres", timeout=300)
    assert done.returncode == 0, done.stdout + done.stderr


def test_the_full_backup_of_a_damaged_standby(lab, logs, undamaged):
    lab.run(WITNESS, ["systemctl", "start", "tandem-backup"], timeout=300).check_returncode()
    before = full_backups(lab)
    fault = Fault("damaged-page", damage_and_back_up, lambda lab, p, s: None, hold=0.0, promise=3.0)
    outcome = run_fault(lab, fault, logs / f"damaged-page-{int(time.time())}.log")
    print(outcome.line())
    after = full_backups(lab)
    assert before.items() <= after.items(), "a sound backup was removed"
    assert [damaged for label, damaged in sorted(after.items()) if label not in before] == [True, False]
    assert outcome.primary == primary(lab) != standby(lab)
    assert outcome.contradictions == []
    assert outcome.write_gap <= fault.promise, outcome.line()
