"""A standby with a damaged page is not backed up and is rebuilt; a lost failover monitor is replaced."""

import subprocess

import pytest

from tests.support.backups import backups
from tests.support.cluster import NODE_DATA, primary, psql, standby, wait_settled
from tests.support.hosts import WITNESS
from tests.support.replacing import back_up, undisturbed
from tests.support.waiting import wait

pytestmark = [pytest.mark.lab("small"), pytest.mark.independent]

READ = "select sum(n) from damaged"
# The hourly job on the day of the full backup, which is a week after the last one.
FULL_DAY = "from backups import backup, records; records.FULL_AFTER = -records.DAY; backup.run(1, '02:00', 2)"
JOB = ["env", "PYTHONPATH=/usr/lib/tandem", "PYTHONDONTWRITEBYTECODE=1", "python3", "-c", FULL_DAY]
# Requests that connect to the standby at the moment at which it stops.
ERRORS = 2


def full_backups(lab):
    """Return the labels of the witness's full backups, and whether each has damaged pages."""
    return {item["label"]: bool(item["error"]) for item in backups(lab) if item["type"] == "full"}


def damage(lab, leader, follower):
    """Create a table, and write over one of its pages on the disk of the standby."""
    psql(lab, leader, "create table damaged as select generate_series(1, 100000) as n")
    # WAL of the table that the standby replays after its restart would repair the page.
    # So autovacuum must have nothing left to write, and the restartpoint must be after all of it.
    psql(lab, leader, "vacuum (freeze, analyze) damaged")
    written = psql(lab, leader, "select pg_current_wal_insert_lsn()")
    psql(lab, leader, "checkpoint")

    def has_restartpoint():
        psql(lab, follower, "checkpoint")
        return psql(lab, follower, f"select redo_lsn >= '{written}' from pg_control_checkpoint()") == "t"

    wait(has_restartpoint, 60, "a restartpoint")
    path = psql(lab, leader, "select pg_relation_filepath('damaged')")
    lab.run(follower, "systemctl stop tandem-postgres", timeout=90, check=True)
    lab.run(
        follower, f"dd if=/dev/urandom of={NODE_DATA}/{path} bs=8192 seek=3 count=1 conv=notrunc", check=True
    )
    lab.run(follower, "systemctl start tandem-postgres", check=True)
    wait_settled(lab)


def test_a_damaged_standby(lab, play):
    leader, broken = primary(lab), standby(lab)
    back_up(lab, WITNESS)
    before = full_backups(lab)
    damage(lab, leader, broken)
    with pytest.raises(subprocess.CalledProcessError) as read:
        psql(lab, broken, READ)
    assert "invalid page in block 3" in read.value.stderr

    with undisturbed(lab) as load:
        done = lab.run(WITNESS, JOB, user="postgres", timeout=300)
    assert done.returncode == 0, done.stdout + done.stderr
    assert load.longest_gap() <= 3
    after = full_backups(lab)
    assert before.items() <= after.items(), "a sound backup was removed"
    assert [damaged for label, damaged in sorted(after.items()) if label not in before] == [True, False]

    with undisturbed(lab, ERRORS):
        play("playbooks/rebuild_standby.yml", f"confirm={broken}")
    assert standby(lab) == broken
    assert psql(lab, broken, READ) == "5000050000"


def test_the_host_of_the_monitor_is_replaced(lab, play):
    with undisturbed(lab, ERRORS):
        lab.reset(WITNESS, with_packages=True)
        play("playbooks/replace_monitor.yml", f"confirm={WITNESS}")
    assert play("site.yml").hosts_changed == {}
