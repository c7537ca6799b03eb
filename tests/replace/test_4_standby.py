"""A damaged data file of the standby is detected by its checksums, and repaired."""

import subprocess

import pytest

from tests.support.cluster import NODE_DATA, primary, psql, standby, wait_settled
from tests.support.waiting import wait

READ = "select sum(n) from damaged"


@pytest.fixture
def table(lab):
    """A table on both nodes; returns its file, relative to the data directory."""
    leader, follower = primary(lab), standby(lab)
    psql(lab, leader, "create table damaged as select generate_series(1, 100000) as n")
    # WAL of the table that the standby replays after its restart would repair the page.
    # So autovacuum must have nothing left to write, and the restartpoint must be after all of it.
    psql(lab, leader, "vacuum (freeze, analyze) damaged")
    written = psql(lab, leader, "select pg_current_wal_insert_lsn()")
    psql(lab, leader, "checkpoint")

    def has_restartpoint():
        psql(lab, follower, "checkpoint")
        return psql(lab, follower, f"select redo_lsn >= '{written}' from pg_control_checkpoint()") == "t"

    wait(has_restartpoint, 60)
    yield psql(lab, leader, "select pg_relation_filepath('damaged')")
    psql(lab, primary(lab), "drop table damaged")


def test_standby(lab, loaded, play, table):
    broken = standby(lab)
    lab.run(broken, "systemctl stop tandem-postgres", timeout=90).check_returncode()
    damage = f"dd if=/dev/urandom of={NODE_DATA}/{table} bs=8192 seek=3 count=1 conv=notrunc"
    lab.run(broken, damage).check_returncode()
    lab.run(broken, "systemctl start tandem-postgres").check_returncode()
    wait_settled(lab)
    with pytest.raises(subprocess.CalledProcessError) as read:
        psql(lab, broken, READ)
    assert "invalid page in block 3" in read.value.stderr
    with loaded():
        play("playbooks/rebuild_standby.yml", f"confirm={broken}")
    wait_settled(lab)
    assert standby(lab) == broken
    assert psql(lab, broken, READ) == "5000050000"
