"""All databases are restored to a moment while notes are written, with the documented command."""

import subprocess
import time
from contextlib import contextmanager

import pytest

from tests.support.cluster import NODE_DATA, primary, psql
from tests.support.faults import NOTES, wait_whole
from tests.support.hosts import DATA_HOSTS
from tests.support.notes_load import NotesLoad
from tests.support.playbook import ROOT
from tests.support.replacing import HOLDERS, back_up

pytestmark = pytest.mark.lab("small")


@contextmanager
def undone(lab, log):
    """Restore the second before the block. Exactly the notes from then until the restore must be lost."""
    back_up(lab, *HOLDERS)
    with NotesLoad(lab, patience=5) as load:
        load.wait_for(2 * NOTES)
        moment = int(time.time())
        load.wait_for(NOTES)
        yield load
        began = time.time()
        command = ["tandem", "restore", "--to", time.strftime("%F %T", time.gmtime(moment)), "-y"]
        with log.open("w") as output:
            done = subprocess.run(command, cwd=ROOT, stdout=output, stderr=output)
        assert done.returncode == 0, log.read_text()[-4000:]
        print(f"\nrestored in {time.time() - began:.0f} s")
        load.wait_for(NOTES)
    texts = load.texts()
    lost = load.lost(texts)
    print(f"{load.summary()}, {len(lost)} lost")
    opened = min(note.ended for note in load.notes if note.stored and note.sent > moment and note not in lost)
    assert opened > began, "a note from after the moment is still there"
    assert [note for note in lost if not moment < note.ended < opened] == []
    assert len(texts) == len(set(texts))


def test_the_second_before_a_dropped_table(lab, logs):
    with undone(lab, logs / "dropped-table.log"):
        psql(lab, primary(lab), "drop table note", "notes")


def test_a_standby_without_the_wal_since_then_is_copied_again(lab, logs):
    """It can't be rewound."""
    with undone(lab, logs / "removed-wal.log"):
        # The restore and the copy undo this.
        for host in DATA_HOSTS:
            psql(lab, host, "alter system set wal_keep_size = 0")
            psql(lab, host, "select pg_reload_conf()")
        leader, end = primary(lab), time.monotonic() + 300
        removed = psql(lab, leader, "select pg_walfile_name(pg_current_wal_lsn())")
        while any(removed in lab.run(host, f"ls {NODE_DATA}/pg_wal").stdout for host in DATA_HOSTS):
            psql(lab, leader, "select pg_switch_wal()")
            for host in DATA_HOSTS:  # on a standby, this removes WAL up to the last checkpoint of the primary
                psql(lab, host, "checkpoint")
            assert time.monotonic() < end, "the WAL is not removed"
    assert "Deploy the Postgres nodes" in (logs / "removed-wal.log").read_text()


def test_a_moment_before_the_primary_lost_power(lab, logs):
    """The backup is from before the failover."""
    with undone(lab, logs / "power-loss.log") as load:
        failed = primary(lab)
        lab.power_loss(failed)
        load.wait_for(NOTES)
        lab.boot(failed)
        wait_whole(lab)
        assert primary(lab) != failed


def test_a_deployment_finds_nothing_to_repair(play):
    run = play("site.yml")
    assert not run.hosts_changed, run.changed_tasks()
