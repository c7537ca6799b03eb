"""The primary leaves a disk that is filling up before it is full."""

import time

from tests.support.cluster import MONITOR_PORT, primary, psql, standby, wait_settled
from tests.support.disk import FREE_DISK, leave_space
from tests.support.faults import Fault, archiving_delay, run_fault
from tests.support.hosts import WITNESS

GIB = 1 << 30
# Less than the primary needs on a disk of the lab, 1 GiB; the standby needs twice that.
LEFT = 900_000_000
FREE = ["df", "-B1", "--output=avail", "/var/lib/postgresql"]


def test_the_primary_moves_to_the_node_that_has_space(lab, logs):
    wait_settled(lab)
    leader, follower = primary(lab), standby(lab)
    # Earlier tests may have filled the journal of the small disk.
    lab.run(follower, "journalctl --quiet --rotate --vacuum-size=50M", timeout=60, check=True)
    free = int(lab.run(follower, FREE).stdout.split()[-1])
    assert free > 2 * GIB, f"{follower} has only {free >> 20} MiB: nothing would move"
    # Of an earlier run: there is one move in 10 minutes.
    psql(lab, WITNESS, "update tandem.space set moved = null", "pg_auto_failover", MONITOR_PORT)
    fault = Fault(
        "disk-fills-up",
        lambda lab, p, s: lab.run(p, leave_space(LEFT), timeout=60).check_returncode(),
        lambda lab, p, s: lab.run(p, FREE_DISK, timeout=60).check_returncode(),
        promise=4.0,
    )
    started = int(time.time())
    outcome = run_fault(lab, fault, logs / f"disk-fills-up-{started}.log")
    print(outcome.line())
    assert primary(lab) == follower
    assert outcome.contradictions == []
    assert outcome.write_gap <= fault.promise + archiving_delay(lab, leader, started), outcome.line()
    assert "the primary moves to" in lab.run(leader, ["journalctl", "-u", "tandem-postgres-shutdown"]).stdout
