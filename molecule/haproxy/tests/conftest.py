"""What the tests of the scenario share."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from tests.support.haproxy import runtime, servers
from tests.support.waiting import wait


def all_usable(host: Any) -> bool:
    """Return whether HAProxy knows every permanent instance and every balancer of this host as usable."""
    here = [
        row
        for (backend, name), row in servers(host).items()
        if name != "m-elsewhere" and not (backend.endswith("_weather") and name == "i2")
    ]
    return all(row["status"].startswith(("UP", "no check")) for row in here)


def settle(host: Any) -> None:
    """Start all instances, drain nothing, and wait until HAProxy knows."""
    ports = (5000, 5001, 5010, 5020, 5030, 5040)
    host.check_output("systemctl start " + " ".join(f"instance@{port}" for port in ports))
    runtime(host, "clear map /etc/haproxy/drain.map")
    wait(lambda: all_usable(host), what="all instances")


@pytest.fixture(scope="module", autouse=True)
def settled(host: Any) -> None:
    settle(host)


@pytest.fixture
def restored(host: Any) -> Iterator[None]:
    """For tests that stop or drain an instance, or reload HAProxy."""
    yield
    settle(host)


@pytest.fixture
def sudo(host: Any) -> Iterator[Any]:
    with host.sudo():
        yield host
