"""With the default timeouts, and with metrics, logs and alerts, a failover pauses writes for at most 25 s."""

from dataclasses import replace

import pytest

from tests.support.cluster import ask_monitor
from tests.support.faults import CUT_SITE, POWER_LOSS, survive
from tests.support.playbook import play

pytestmark = pytest.mark.lab("small-observed")

PROMISE_SECONDS = 25
FAULTS = [replace(fault, hold=PROMISE_SECONDS, promise=PROMISE_SECONDS) for fault in (POWER_LOSS, CUT_SITE)]
UNHEALTHY = "select setting from pg_settings where name = 'pgautofailover.node_considered_unhealthy_timeout'"


@pytest.fixture(scope="module")
def normal(lab, logs):
    play("site.yml", "-e", "platform_timeouts=normal", log=logs / "normal.log")
    assert ask_monitor(lab, UNHEALTHY) == "10000"


def test_writes_continue_within_25_s(lab, normal, fault):
    survive(lab, fault)
