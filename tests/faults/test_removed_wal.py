"""A data host returns after the other one has removed the WAL that it needs, as after some hours without power."""

import time

import pytest

from tests.support.cluster import primary, psql, standby, undo_faults, wait_settled
from tests.support.faults import Fault, boot, run_fault, switch_over
from tests.support.hosts import DATA_HOSTS
from tests.support.playbook import playbook

# The other one has a repository of the backups, and Postgres keeps WAL that is not in both.
HOST = DATA_HOSTS[0]
LIMITS = {"max_slot_wal_keep_size": "'16MB'", "wal_keep_size": "0"}
SEGMENTS = """do $$ begin for segment in 1..8 loop
  perform pg_logical_emit_message(false, 'fault', ''), pg_switch_wal(); end loop; end $$"""
SLOT = "select string_agg(wal_status, ' ') from pg_replication_slots"
JOURNAL = ["journalctl", "-u", "tandem-postgres", "--boot", "-o", "cat", "--no-pager"]
# If the slot is still in use, the checkpointer says this. It waits for the WAL sender, which waits for the standby.
# Only the checkpointer can end synchronous commit, so all commits wait until TCP closes that connection.
SLOT_IN_USE = "to release replication slot"
TCP_SECONDS = 60.0  # tcp_retries2 of the role: at the first retransmission after 25 s, which is at most 51 s


@pytest.fixture(params=["standby", "primary"])
def role(lab, request):
    """Give the host a role. Before `small_limits`: with them, a backup can remove WAL that a switchover needs."""
    wait_settled(lab)
    if {"standby": standby, "primary": primary}[request.param](lab) != HOST:
        switch_over(lab, "", "")
    return request.param


@pytest.fixture
def small_limits(lab):
    """Postgres keeps little WAL for an absent standby."""
    for host in DATA_HOSTS:
        for name, value in LIMITS.items():
            psql(lab, host, f"alter system set {name} = {value}")
        psql(lab, host, "select pg_reload_conf()")
    yield
    undo_faults(lab)
    wait_settled(lab, 300)
    for host in DATA_HOSTS:
        for name in LIMITS:
            psql(lab, host, f"alter system reset {name}")
        psql(lab, host, "select pg_reload_conf()")


def leave_behind(lab, _leader, _follower):
    """Power the host off, and write on the other one until it has removed WAL that the host needs."""
    if sender := psql(lab, HOST, "select pid from pg_stat_replication limit 1"):
        # A primary dies with WAL that nobody else has.
        lab.run(HOST, ["kill", "-STOP", sender], check=True)
        psql(lab, HOST, "select pg_logical_emit_message(false, 'fault', '', flush => true)")
    lab.kill(HOST)
    end = time.monotonic() + 180
    leader = next(host for host in DATA_HOSTS if host != HOST)
    while psql(lab, leader, "select pg_is_in_recovery()") == "t":
        assert time.monotonic() < end, "no failover"
        time.sleep(1)
    needed = psql(lab, leader, "select pg_walfile_name(pg_current_wal_lsn())")
    # The slot is lost first: the file stays until it is archived, and pg_rewind would copy it.
    kept = f"select count(*) from pg_ls_waldir() where name = '{needed}'"
    while (is_reserved := psql(lab, leader, SLOT) != "lost") or psql(lab, leader, kept) != "0":
        assert time.monotonic() < end, "the WAL is not removed"
        psql(lab, leader, SEGMENTS if is_reserved else "select pg_switch_wal()")
        psql(lab, leader, "checkpoint", timeout=90)
        time.sleep(1)


def test_a_host_returns_after_its_wal_was_removed(lab, logs, role, small_limits):
    fault = Fault("removed-wal", leave_behind, lambda lab, p, s: boot(lab, HOST), hold=0.0, total=90.0)
    started = int(time.time())
    outcome = run_fault(lab, fault, logs / f"removed-wal-{role}-{started}.log")
    print(outcome.line())
    assert "restored log file" in lab.run(HOST, JOURNAL).stdout
    assert psql(lab, primary(lab), SLOT) == "reserved"
    assert outcome.contradictions == []
    in_use = SLOT_IN_USE in lab.run(DATA_HOSTS[-1], [*JOURNAL, f"--since=@{started}"], check=True).stdout
    print(f"the slot was in use: {in_use}")
    assert outcome.write_gap <= (TCP_SECONDS if in_use else fault.promise), outcome.line()


def test_a_deployment_continues_meanwhile(lab, logs, small_limits):
    wait_settled(lab)
    leave_behind(lab, "", "")
    boot(lab, HOST)
    run = playbook("site.yml", "--tags", "postgres", log=logs / "removed-wal.log")
    assert run.rc == 0, run.output[-4000:]
    wait_settled(lab)
