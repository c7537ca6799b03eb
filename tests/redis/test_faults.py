"""The faults of Redis, with a client on each data host: `make faults FAULTS=redis`."""

import time
from collections.abc import Callable
from dataclasses import dataclass

import pytest

from tests.support import redis
from tests.support.cluster import undo_faults
from tests.support.disk import FILL_DISK
from tests.support.faults import switch_over
from tests.support.hosts import BROKERS, DATACENTERS, WITNESS, site
from tests.support.orderstate import wait_members

UNIT = f"tandem-redis@{redis.NAME}"
FILES = f"/var/lib/tandem-redis/{redis.NAME}/appendonlydir"
AFTER_POSTGRES_SECONDS, CUT_OFF_SECONDS = 3, 4


def send(lab, host, signal):
    lab.run(host, ["systemctl", "kill", f"--signal={signal}", UNIT])


def restart_empty(lab, primary, _):
    lab.run(primary, f"systemctl stop {UNIT} && rm -r {FILES} && systemctl start {UNIT}", check=True)


def behind(then):
    def begin(lab, primary, replica):
        send(lab, replica, "STOP")
        time.sleep(10)
        then(lab, primary, replica)
        send(lab, replica, "CONT")

    return begin


def fill_memory(lab, primary, _):
    """For four seconds, writes are rejected; nothing is evicted."""
    redis.ask(lab, primary, "SETRANGE", "large", "40000000", "x")
    end = time.monotonic() + 4
    reply = redis.ask(lab, primary, "SET", "more", "1")
    time.sleep(max(0, end - time.monotonic()))
    assert redis.ask(lab, primary, "DEL", "large") == "1" and "OOM" in reply


def lose_both(lab, primary, replica):
    lab.power_loss(replica)
    lab.power_loss(primary)


@dataclass(frozen=True)
class Fault:
    """`client`: whose writes must continue during the fault, or none. `lost`: how long the primary may lose writes."""

    begin: Callable
    client: str | None = "replica"
    gap: float | None = None  # None: that of Postgres, and a little more
    lost: float = 0.0
    hold: float = 20.0


# Two writes of each client can be in transit.
IN_TRANSIT = 0.15
FAULTS = {
    "kill-primary": Fault(lambda lab, p, r: lab.kill(p), lost=IN_TRANSIT),
    "power-loss-primary": Fault(lambda lab, p, r: lab.power_loss(p), lost=IN_TRANSIT),
    "cut-primary": Fault(lambda lab, p, r: lab.cut(site(p)), lost=CUT_OFF_SECONDS),
    "cut-link": Fault(lambda lab, p, r: lab.cut_link(*DATACENTERS), "primary"),
    "power-loss-witness": Fault(lambda lab, p, r: lab.power_loss(WITNESS), gap=2, hold=10),
    "power-loss-replica": Fault(lambda lab, p, r: lab.power_loss(r), "primary"),
    # A failover, and a second later the handover back. A client that waits in HAProxy sees one gap for both.
    "restart-empty": Fault(restart_empty, gap=12, hold=15),
    "hang-primary": Fault(lambda lab, p, r: send(lab, p, "STOP"), gap=12, hold=15),
    "switchover": Fault(switch_over, gap=5, hold=5),
    "switchover-behind": Fault(behind(switch_over), gap=6, hold=8),
    "power-loss-behind": Fault(behind(lambda lab, p, r: lab.power_loss(p)), None),
    "power-loss-both": Fault(lose_both, None, hold=0),
    "full-memory": Fault(fill_memory, gap=7, hold=2),
    "full-disk-primary": Fault(lambda lab, p, r: lab.run(p, FILL_DISK, check=True), gap=15, hold=30),
}


def pytest_generate_tests(metafunc):
    rounds = range(1, metafunc.config.getoption("--rounds") + 1)
    cases = [(name, number) for number in rounds for name in FAULTS]
    metafunc.parametrize(("name", "number"), cases, ids=[f"{name}-{number}" for name, number in cases])


@pytest.fixture(scope="module")
def deployed(lab, logs):
    redis.deploy({redis.NAME: redis.ENTRY}, logs / "redis-added.log")
    yield
    # The full disk can damage RabbitMQ too. Its repair may take two runs: a restart, then the queues.
    wait_members(lab, 600)
    redis.deploy({}, logs / "redis-removed.log")


@pytest.fixture
def booted(lab, deployed):
    """The hosts share the machine's cores: one that still starts its services would lengthen the next gap."""
    for host in BROKERS:
        lab.run(host, "systemctl is-system-running --wait", timeout=300)
    wait_members(lab)


def test_redis(lab, booted, name, number, record_property):
    fault = FAULTS[name]
    record_property("fault", f"redis: {name}")
    hosts = dict(zip(("primary", "replica"), redis.wait_synced(lab), strict=True))
    try:
        with redis.writing(lab) as writes:
            fault.begin(lab, *hosts.values())
            time.sleep(fault.hold)
    finally:
        undo_faults(lab)
        for host in hosts.values():
            send(lab, host, "CONT")
    lost = writes.lost(lab, redis.wait_synced(lab, 240)[0])
    lost_seconds = max(at for _, at in lost) - min(at for _, at in lost) if lost else 0.0
    gap = writes.gap(hosts[fault.client or "replica"])
    print(
        f"redis {name:20} gap {gap} s, of Postgres {writes.postgres_gap()} s; "
        f"{len(lost)} of {len(writes.members)} writes lost, within {lost_seconds:.1f} s"
    )
    record_property("lost_writes", len(lost))
    assert (lost_seconds <= fault.lost) if fault.lost else not lost
    if fault.client:
        promise = fault.gap or writes.postgres_gap() + AFTER_POSTGRES_SECONDS
        record_property("write_gap", gap)
        record_property("promise", promise)
        assert gap <= promise
