"""Faults on a real cluster, each with what must be true afterwards. Runs in the sandbox: scenarios.py NAME."""

import os
import signal
import subprocess
import sys

from cluster import ENVIRONMENT, Cluster

GUARD = {
    "PYTHONPATH": "/run/repository/roles/postgres/files",
    "STALL_GUARD_MONITOR_DSN": "host=/run/postgresql port=5431 dbname=pg_auto_failover user=postgres",
    "STALL_GUARD_NODE_DSN": "dbname=postgres user=postgres",
}


def primary_dies_during_an_import():
    """The standby has every acknowledged write, but not the WAL of a transaction that is under way."""
    cluster = Cluster()
    msk, spb = cluster.nodes
    guard = subprocess.Popen([sys.executable, "-B", "-m", "stall_guard"], env=ENVIRONMENT | GUARD)
    msk.ask("create table orders as select 1 as number")
    ((receiver,),) = spb.ask("select pid from pg_stat_wal_receiver")
    os.kill(receiver, signal.SIGSTOP)
    importing = msk.connect()
    importing.cursor().execute(
        "begin; create table import as select repeat('x', 500) from generate_series(1, 20000)"
    )
    behind = "select max(reportedlsn) - min(reportedlsn) > 5000000 from pgautofailover.node"
    cluster.wait("a standby that is far behind", lambda: cluster.monitor.ask(behind)[0][0])
    msk.kill()
    os.kill(receiver, signal.SIGCONT)
    cluster.wait_states("(demoted)", "wait_primary")
    assert spb.ask("select number, to_regclass('import') from orders") == [(1, None)]
    msk.start()
    cluster.wait_states("secondary", "primary")
    assert guard.poll() is None


def old_primary_returns_after_its_wal_was_removed():
    """It also has writes that nobody else has. The new primary keeps 2 MiB of WAL for it, and the backups have all."""
    cluster = Cluster("max_slot_wal_keep_size = 2MB")
    msk, spb = cluster.nodes
    ((sender,),) = msk.ask("select pid from pg_stat_replication")
    os.kill(sender, signal.SIGSTOP)
    msk.ask("set synchronous_commit = local; create table lost as select 1")
    msk.kill()
    cluster.wait_states("(demoted)", "wait_primary")
    ((first,),) = spb.ask("select pg_walfile_name(pg_current_wal_lsn())")
    spb.ask("create table orders (number int)")
    for number in range(8):
        spb.ask("insert into orders values (%s)", number)
        spb.ask("select pg_switch_wal()")
    # The file in which the timelines diverge stays until it is archived, and pg_rewind would copy it.
    kept = "checkpoint; select name from pg_ls_waldir() where name = %s"
    cluster.wait("the removal of the WAL", lambda: not spb.ask(kept, first))
    slot = "select wal_status from pg_replication_slots"
    assert spb.ask(slot) == [("lost",)]
    msk.start()
    cluster.wait_states("secondary", "primary")
    assert msk.ask("select count(*), to_regclass('lost') from orders") == [(8, None)]
    assert spb.ask(slot) == [("reserved",)]


if __name__ == "__main__":
    globals()[sys.argv[1]]()
