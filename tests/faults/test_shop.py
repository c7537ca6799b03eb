"""Faults under the shop's full load: each order is paid, shipped and mailed once, through Postgres and RabbitMQ."""

import time
from math import inf

import pytest

from tests.support.cluster import undo_faults
from tests.support.faults import CUT_SITE, KILL_PRIMARY, Fault, full_disk, inject, wait_whole
from tests.support.hosts import APP_HOSTS
from tests.support.load import Load
from tests.support.orderflow import check
from tests.support.orderstate import found, payment_gap, stock, wait_members, wait_quiet
from tests.support.playbook import play

pytestmark = pytest.mark.lab("shop")

WORKERS = r"/bin/[a-z-]+ (relay|consume)$"
# So many acknowledged orders show that writes continue: three seconds of the load.
ORDERS = 12


def kill_workers(lab, _leader, _follower):
    """Kill every relay and consumer at once, with what they have in hand."""
    for host in APP_HOSTS:
        lab.run(host, ["pkill", "-KILL", "-f", WORKERS], check=True)


FULL_DISK = full_disk("full-disk-primary", lambda p, s: p)
# The full disk is first: the other faults then meet the queue members that the repair has replaced.
FAULTS = [FULL_DISK, KILL_PRIMARY, CUT_SITE, Fault("kill-workers", kill_workers, kill_workers, hold=8)]


@pytest.fixture(scope="module")
def stock_before(lab):
    return stock(lab)


@pytest.fixture(scope="module")
def acknowledged(stock_before):
    """The orders of all faults."""
    return set()


def test_orders_continue(lab, logs, acknowledged, fault):
    wait_whole(lab)
    with Load(lab, logs / f"{fault.name}-{time.time():.0f}.log", seconds=1800) as load:
        load.wait_for(ORDERS)
        leader = inject(lab, fault, lambda: load.wait_for(ORDERS))
        undone = time.time()
        undo_faults(lab)
        wait_whole(lab)
        load.wait_for(ORDERS)
        load.stop()
    ledger = load.ledger
    acknowledged.update(str(ack.order) for ack in ledger.acks)
    # A host that boots the shop takes the processors from the other one, which only happens in a lab.
    gap = ledger.write_gap(before=undone if fault is KILL_PRIMARY else inf)
    print(f"\n{load.summary()}; payment gap {payment_gap(lab, ledger.started, ledger.planned_end):.1f} s")
    assert load.lost_or_doubled() == []
    assert gap <= fault.promise
    wait_members(lab, repair=leader if fault is FULL_DISK else "")
    wait_quiet(lab)


def test_each_order_is_processed_once(lab, stock_before, acknowledged):
    assert acknowledged
    assert check(acknowledged, found(lab, stock_before)) == []


def test_a_deployment_finds_nothing_to_repair(logs):
    run = play("site.yml", log=logs / "after-faults.log")
    assert not run.hosts_changed, run.changed_tasks()
