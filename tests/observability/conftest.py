"""Fixtures of the suites that cause alerts."""

import pytest

from tests.support.alerts import wait_alerts
from tests.support.hosts import of
from tests.support.observers import observers
from tests.support.waiting import wait

CALM = 300
"""Seconds until the alerts of a boot have ended, at most."""


@pytest.fixture
def calm(lab):
    """Each Prometheus reaches all hosts, and nothing fires."""
    hosts = len(of("edge", "app", "data", "obs", "witness"))
    for observer in observers(lab):
        wait(lambda ask=observer: len(ask("host:up:max == 1")) == hosts, CALM, "scrapes of all hosts")
    for host in of("obs"):
        wait_alerts(lab, host, lambda alerts: not alerts, CALM, "the end of all alerts")
