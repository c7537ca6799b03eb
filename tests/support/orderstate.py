"""What became of the lab's orders everywhere: databases, queues, the payment provider and the mail server."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Mapping
from itertools import pairwise
from math import inf
from typing import Any

from lab import Lab
from lab.outside import MAILS_PORT, PAYMENTS_PORT
from tests.support.cluster import primary, psql
from tests.support.hosts import BROKERS
from tests.support.orderflow import FINAL, Found

OUTBOXES = ("users", "orders", "order_processing")
STATUSES = "select coalesce(json_object_agg(id, status), '{}') from orders"
PARCELS = "select coalesce(json_agg(order_id), '[]') from shipments where recalled_at is null"
# Each node has a member of every queue and of the metadata store.
MISSING_MEMBERS = """Nodes = rabbit_nodes:list_members(),
  States = rabbit_misc:append_rpc_all_nodes(Nodes, rabbit_quorum_queue, all_replica_states, []),
  length(Nodes) * (rabbit_amqqueue:count() + 1)
  - length([S || {_, Members} <- States, S <- maps:values(Members), S =:= leader orelse S =:= follower])."""
UNFINISHED = f"select count(*) from orders where status not in ({', '.join(repr(s) for s in sorted(FINAL))})"
# Pieces on the shelf, set aside and sold, by product: what was ever put in stock, if nothing got lost.
STOCK = """select coalesce(json_object_agg(id, available + coalesce(taken, 0)), '{}') from products left join (
  select product_id, sum(quantity) taken from reservation_items join reservations r on r.id = reservation_id
  where r.status in ('held', 'confirmed') group by 1) items on product_id = id"""


def stock(lab: Lab) -> dict[int, int]:
    """Pieces of each product, wherever they are."""
    rows = json.loads(psql(lab, primary(lab), STOCK, "products"))
    return {int(product): int(pieces) for product, pieces in rows.items()}


def queued(lab: Lab) -> dict[str, int]:
    """Messages by queue, dead letters too; asked on any node that answers."""
    command = ["rabbitmqctl", "-q", "--formatter", "json", "list_queues", "-p", "tandem", "name", "messages"]
    answers = []
    for host in BROKERS:
        done = lab.run(host, command, timeout=60)
        if done.returncode == 0:
            return {row["name"]: int(row["messages"]) for row in json.loads(done.stdout)}
        answers.append(f"{host}: {done.stderr[-500:]}")
    raise AssertionError(f"no RabbitMQ node lists its queues: {answers}")


def unsent(lab: Lab, table: str = "outbox") -> dict[str, int]:
    """Rows by outbox, or by another table of events."""
    leader = primary(lab)
    return {name: int(psql(lab, leader, f"select count(*) from {table}", name)) for name in OUTBOXES}


def outside(lab: Lab, port: int, what: str) -> list[dict[str, Any]]:
    """A list that one of the world's stand-ins keeps; `what` names it and may have a query behind it."""
    address = lab.env()["hosts"]["world"]["address"]
    done = lab.run(
        "world", ["curl", "-sf", "--max-time", "20", f"http://{address}:{port}/{what}"], timeout=30
    )
    done.check_returncode()
    found: list[dict[str, Any]] = json.loads(done.stdout)[what.partition("?")[0]]
    return found


def payment_gap(lab: Lab, start: float, end: float) -> float:
    """Longest time (s) without a payment at the provider between two moments (s since the epoch)."""
    made = sorted(float(payment["made_at"]) for payment in outside(lab, PAYMENTS_PORT, "payments"))
    times = [start, *(moment for moment in made if start <= moment <= end), end]
    return max(later - earlier for earlier, later in pairwise(times))


def missing_members(lab: Lab) -> dict[str, str]:
    """Queue members that do not work, as each node counts them: a member works that leads or follows."""
    command = ["rabbitmqctl", "--silent", "eval", MISSING_MEMBERS]
    answers = {host: lab.run(host, command, timeout=60) for host in BROKERS}
    return {host: (done.stdout or done.stderr).strip()[-500:] for host, done in answers.items()}


def wait_members(lab: Lab, timeout: float = 420, repair: str = "") -> None:
    """Wait until every queue has a working member on each node.

    A node checks and repairs itself every three minutes. `repair`: a host that does so without this pause.
    """
    end = time.monotonic() + timeout
    while set((missing := missing_members(lab)).values()) != {"0"}:
        assert time.monotonic() < end, f"queues lack members after {timeout:.0f} s: {missing}"
        if repair:
            lab.run(repair, ["systemctl", "start", "--no-block", "tandem-rabbitmq-repair"], check=True)
        time.sleep(5)


def drain(count: Callable[[], Mapping[str, int]], patience: float) -> dict[str, int]:
    """Wait until all counts are 0, or their sum has not reached a new low for `patience` seconds; return the rest.

    So a long backlog on a slow machine is no failure, and one that stays is.
    """
    lowest, since = inf, time.monotonic()
    while left := {name: number for name, number in count().items() if number}:
        if (total := sum(left.values())) < lowest:
            lowest, since = total, time.monotonic()
        elif time.monotonic() - since > patience:
            break
        time.sleep(2)
    return left


def wait_quiet(lab: Lab, patience: float = 240) -> float:
    """Wait until every order is final and every event sent; the seconds it took, or fail with what is left."""

    def count() -> dict[str, int]:
        outboxes = {f"outbox of {name}": rows for name, rows in unsent(lab).items()}
        return {**outboxes, "orders that are not final": int(psql(lab, primary(lab), UNFINISHED, "orders"))}

    started = time.monotonic()
    left = drain(count, patience)
    assert not left, f"no progress for {patience:.0f} s: {left}"
    return time.monotonic() - started


def wait_delivered(lab: Lab, patience: float = 150) -> None:
    """Wait until all events were sent for the second time, and no message is left; the checker reports what stays."""
    drain(lambda: unsent(lab, "sent_events") | queued(lab), patience)


def found(lab: Lab, stock_before: dict[int, int]) -> Found:
    """Everything that the offline checker compares, a minute after the last event."""
    wait_delivered(lab)
    leader = primary(lab)
    now = stock(lab)
    return Found(
        orders=json.loads(psql(lab, leader, STATUSES, "orders")),
        payments=outside(lab, PAYMENTS_PORT, "payments"),
        shipments=json.loads(psql(lab, leader, PARCELS, "order_processing")),
        mails=outside(lab, MAILS_PORT, "mails"),
        unsent=unsent(lab),
        queued=queued(lab),
        stock={product: (now.get(product, 0), pieces) for product, pieces in stock_before.items()},
    )
