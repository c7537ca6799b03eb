"""Rarer faults of Postgres: single links and processes, one loss after another, and a standby that is behind."""

import time

import pytest

from tests.support.cluster import (
    MONITOR_PORT,
    NODE_DATA,
    ask_monitor,
    primary,
    psql,
    standby,
    wait_archived,
    wait_settled,
)
from tests.support.faults import FAILOVER_SECONDS, Fault, survive
from tests.support.hosts import DATACENTERS, WITNESS, site
from tests.support.playbook import play, playbook
from tests.support.waiting import wait

pytestmark = [pytest.mark.lab("small"), pytest.mark.independent]

# While the nodes reach each other, the monitor could change its decision late, or more than once.
LINK_SECONDS = 20
KILL_POSTGRES = f"kill -KILL $(head -n 1 {NODE_DATA}/postmaster.pid)"
KILL_KEEPER = "systemctl kill --kill-whom=main --signal=KILL tandem-postgres"
SLOW_LINK = """device=$(ip -o route show default | cut -d ' ' -f 5)
tc qdisc replace dev "$device" root tbf rate 40mbit burst 64k latency 400ms"""
# About 80 MB, in a transaction that is not committed.
IMPORT = """begin; create table import as select repeat(md5(n::text), 10) from generate_series(1, 220000) n;
  select pg_sleep(60)"""
MUCH = "create table lost as select n, repeat(md5(n::text), 8) from generate_series(1, 120000) n"
# More than the 16 MiB behind which 2.2 by itself promotes nobody.
BEHIND = "select max(reportedlsn) - min(reportedlsn) > 20000000 from pgautofailover.node"
GUARD = ["journalctl", "-u", "tandem-stall-guard", "-n", "50", "-o", "cat", "--no-pager"]
LIMIT = "select setting from pg_settings where name = 'pgautofailover.promote_wal_log_threshold'"
MARKER = "select count(*) from stall_guard.degraded"
PROMOTE = "playbooks/postgres_promote.yml"


def cut_from_witness(lab, host):
    lab.cut_link(site(host), site(WITNESS))


def cut_during_request(lab, leader, _follower):
    """Cut the primary from the witness while it waits for the response of the failover monitor."""
    lock = "begin; lock table pgautofailover.node in exclusive mode; select pg_sleep(3)"
    command = ["psql", "-p", str(MONITOR_PORT), "-d", "pg_auto_failover", "-Xqc", lock]
    with lab.popen(WITNESS, command, user="postgres") as locked:
        time.sleep(2)
        cut_from_witness(lab, leader)
        assert locked.wait(20) == 0


def kill_in_turn(lab, first, second):
    """Power off the primary's host. Then, for each host: boot it, and power off the other once Postgres has both."""
    lab.kill(first)
    for killed, other in ((first, second), (second, first)):
        time.sleep(FAILOVER_SECONDS)
        lab.boot(killed)
        wait_settled(lab, 180)
        lab.kill(other)


def kill_during_import(lab, leader, _follower):
    lab.run(leader, SLOW_LINK, check=True)
    with lab.popen(leader, ["psql", "-Xqc", IMPORT], user="postgres"):
        wait(lambda: ask_monitor(lab, BEHIND) == "t", 30, "the standby to fall behind")
        lab.kill(leader)


FAULTS = [
    Fault("kill-postgres", lambda lab, p, s: lab.run(p, KILL_POSTGRES, check=True), hold=3),
    Fault("kill-keeper", lambda lab, p, s: lab.run(p, KILL_KEEPER, check=True), hold=3),
    Fault("cut-link-primary-witness", lambda lab, p, s: cut_from_witness(lab, p), hold=LINK_SECONDS),
    Fault("cut-link-during-request", cut_during_request, hold=LINK_SECONDS),
    Fault("cut-link-standby-witness", lambda lab, p, s: cut_from_witness(lab, s), hold=LINK_SECONDS),
    Fault("kill-in-turn", kill_in_turn, hold=0, moves=True),
]


def test_writes_continue(lab, fault):
    survive(lab, fault)


def test_the_primary_dies_during_an_import(lab):
    """The link is slow, and the standby has not received the import."""
    # Commits wait for the WAL before them, so writes pause from the beginning of the import.
    survive(lab, Fault("import", kill_during_import, hold=0, promise=20, moves=True))
    # The lost host may have been archiving.
    wait_archived(lab)
    assert psql(lab, primary(lab), "select to_regclass('import') is null") == "t"
    assert '"failover_lost"' in lab.run(WITNESS, GUARD).stdout


def test_a_human_promotes_the_standby_that_lacks_writes(lab):
    """The primary went on alone behind a cut link, and then lost its power."""
    wait_settled(lab)
    leader, follower, limit = primary(lab), standby(lab), ask_monitor(lab, LIMIT)
    lab.cut_link(*DATACENTERS)
    wait(lambda: ask_monitor(lab, MARKER) == "1", 30, "the stall guard")
    psql(lab, leader, MUCH)
    wait(lambda: ask_monitor(lab, BEHIND) == "t", 30, "the primary's report")
    lab.kill(leader)
    time.sleep(12)  # the playbook wants 10 s of silence

    told = play(PROMOTE)
    assert f"-e confirm={follower}" in told.output
    assert "MiB of WAL" in told.output
    assert playbook(PROMOTE, "-e", f"confirm={leader}").rc != 0
    assert primary(lab) == leader, "nothing may have changed so far"

    play(PROMOTE, "-e", f"confirm={follower}")
    assert primary(lab) == follower
    assert ask_monitor(lab, LIMIT) == limit

    lab.heal()
    lab.boot(leader)
    wait_settled(lab, 180)
    assert ask_monitor(lab, MARKER) == "0"
    for host in (leader, follower):
        assert psql(lab, host, "select to_regclass('public.lost') is null") == "t", host
