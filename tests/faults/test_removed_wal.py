"""A data host returns after the other one has removed the WAL that it needs, as after some hours without power."""

import time

import pytest

from tests.support.cluster import is_promoted, primary, psql, standby, undo_faults, wait_settled
from tests.support.faults import FAILOVER_SECONDS, NOTES, boot, switch_over, wait_whole, writing
from tests.support.hosts import DATA_HOSTS
from tests.support.playbook import play
from tests.support.waiting import wait

pytestmark = [pytest.mark.lab("small"), pytest.mark.independent]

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


@pytest.fixture(params=["primary", "standby"])
def role(lab, request):
    """Give the host a role. Before `small_limits`: with them, a backup can remove WAL that a switchover needs."""
    wait_whole(lab)
    if {"standby": standby, "primary": primary}[request.param](lab) != HOST:
        switch_over(lab, "", "")
        wait_whole(lab)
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


def leave_behind(lab):
    """Power the host off, and write on the other one until it has removed WAL that the host needs."""
    if sender := psql(lab, HOST, "select pid from pg_stat_replication limit 1"):
        # A primary dies with WAL that nobody else has.
        lab.run(HOST, ["kill", "-STOP", sender], check=True)
        psql(lab, HOST, "select pg_logical_emit_message(false, 'fault', '', flush => true)")
    lab.kill(HOST)
    end = time.monotonic() + 180
    leader = next(host for host in DATA_HOSTS if host != HOST)
    wait(lambda: is_promoted(lab, leader), 60, "the failover")
    needed = psql(lab, leader, "select pg_walfile_name(pg_current_wal_lsn())")
    # The slot is lost first: the file stays until it is archived, and pg_rewind would copy it.
    kept = f"select count(*) from pg_ls_waldir() where name = '{needed}'"
    while (is_reserved := psql(lab, leader, SLOT) != "lost") or psql(lab, leader, kept) != "0":
        assert time.monotonic() < end, "the WAL is not removed"
        psql(lab, leader, SEGMENTS if is_reserved else "select pg_switch_wal()")
        psql(lab, leader, "checkpoint", timeout=90)
        time.sleep(1)


def test_a_host_returns_after_its_wal_was_removed(lab, logs, role, small_limits):
    started = int(time.time())
    with writing(lab) as load:
        leave_behind(lab)
        load.wait_for(NOTES)
        boot(lab, HOST)
        if role == "standby":
            # A deployment must not fail while the host catches up.
            play("site.yml", "--tags", "postgres", log=logs / "meanwhile.log", nice=10)
    assert "restored log file" in lab.run(HOST, JOURNAL).stdout
    assert psql(lab, primary(lab), SLOT) == "reserved"
    in_use = SLOT_IN_USE in lab.run(DATA_HOSTS[-1], [*JOURNAL, f"--since=@{started}"], check=True).stdout
    print(f"the slot was in use: {in_use}")
    assert load.longest_gap() <= (TCP_SECONDS if in_use else FAILOVER_SECONDS), load.summary()
