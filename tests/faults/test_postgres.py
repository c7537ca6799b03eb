"""Each way of Postgres to survive a fault, once: no acknowledged write is lost, and writes continue in time."""

import pytest

from tests.support.cluster import ask_monitor
from tests.support.faults import CUT_SITE, POWER_LOSS, SWITCHOVER_SECONDS, Fault, survive, switch_over
from tests.support.hosts import DATACENTERS, WITNESS
from tests.support.waiting import wait

pytestmark = [pytest.mark.lab("small"), pytest.mark.independent]

RECENT = (
    "select count(*) from stall_guard.log where kind = 'failover' and at > now() - interval '120 seconds'"
)


def signal(lab, host, name):
    """Send a signal to every process of a host's Postgres, but not to its keeper."""
    lab.run(host, ["pkill", f"-{name}", "-x", "postgres"], check=True)


def hang(lab, leader, _follower):
    wait(lambda: ask_monitor(lab, RECENT) == "0", 130, "the pause between two failovers by the stall guard")
    signal(lab, leader, "STOP")


FAULTS = [
    Fault("switchover", switch_over, hold=0, promise=SWITCHOVER_SECONDS, moves=True, planned=True),
    POWER_LOSS,
    CUT_SITE,
    Fault("hang-primary", hang, lambda lab, p, s: signal(lab, p, "CONT"), moves=True),
    Fault("kill-standby", lambda lab, p, s: lab.kill(s), moves=False),
    # Longer: the monitor still reaches both nodes, and could change its decision.
    Fault("cut-link-datacenters", lambda lab, p, s: lab.cut_link(*DATACENTERS), hold=20, moves=False),
    Fault("kill-witness", lambda lab, p, s: lab.kill(WITNESS), promise=3, moves=False),
]


def test_writes_continue(lab, fault):
    survive(lab, fault)
