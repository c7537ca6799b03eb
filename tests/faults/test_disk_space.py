"""The primary leaves a disk that is filling up before it is full, and a full disk of the standby loses nothing."""

import pytest

from tests.support.cluster import ask_monitor, is_promoted
from tests.support.disk import leave_space
from tests.support.faults import Fault, full_disk, survive
from tests.support.waiting import wait

pytestmark = [pytest.mark.lab("small"), pytest.mark.independent]

GIB = 1 << 30
# Less than the primary needs on a disk of the lab, 1 GiB; the standby needs twice that.
LEFT = 900_000_000
FREE = ["df", "-B1", "--output=avail", "/var/lib/postgresql"]
JOURNAL = ["journalctl", "-u", "tandem-postgres-shutdown", "--since=-1min"]


def fill_up(lab, leader, follower):
    # Earlier rounds may have filled the journal of the small disk, and there is one move in 10 minutes.
    lab.run(follower, "journalctl --quiet --rotate --vacuum-size=50M", check=True)
    ask_monitor(lab, "update tandem.space set moved = null")
    free = int(lab.run(follower, FREE).stdout.split()[-1])
    assert free > 2 * GIB, f"{follower} has only {free >> 20} MiB: nothing would move"
    lab.run(leader, leave_space(LEFT), check=True)
    wait(lambda: is_promoted(lab, follower), 40, "the primary to move")
    assert "the primary moves to" in lab.run(leader, JOURNAL).stdout


FAULTS = [
    Fault("disk-fills-up", fill_up, hold=0, promise=4, moves=True, planned=True),
    full_disk("full-disk-standby", lambda p, s: s),
]


def test_writes_continue(lab, fault):
    survive(lab, fault)
