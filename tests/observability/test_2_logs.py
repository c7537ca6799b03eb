"""The log entries of one order can be found in both datacenters; no secret is in any entry."""

import getpass
import json
import re
import time
import uuid

import pytest

from tests.support.code_blocks import code_blocks
from tests.support.hosts import EDGES
from tests.support.log_store import LogStore, service_of
from tests.support.observers import observers
from tests.support.playbook import ROOT, playbook
from tests.support.secrets import generated
from tests.support.shop import logged_in, visitor

ARRIVES = 60
"""Seconds until an entry is in both stores, at most."""
SERVICES = {
    "nginx",
    "haproxy",
    "orders",
    "products",
    "order-processing",
    "orders-events",
    "audit-events",
    "notifications",
}
"""The services that process an order."""


@pytest.fixture(scope="module")
def stores(lab):
    found = [LogStore(lab, observer.host) for observer in observers(lab)]
    assert len(found) == 2, found
    return found


def documented(name):
    """Return a query of docs/how-to/logs.md by the comment after it."""
    text = (ROOT / "docs/how-to/logs.md").read_text()
    (query,) = re.findall(rf"^(\S.*?) +# {re.escape(name)}$", text, re.MULTILINE)
    return query


def shipped(shop):
    """Order a product, and return the order's id when it is on its way to the customer."""
    logged_in(shop)
    product = shop.ask("GET", "/products/?size=1").json()["items"][0]
    shop.ask("POST", "/cart", {"product_id": product["id"], "quantity": 1})
    order = shop.ask("POST", "/orders/checkout", Idempotency_Key=uuid.uuid4().hex).json()
    end = time.monotonic() + 60
    while (status := shop.ask("GET", "/orders").json()["items"][0]["status"]) != "shipped":
        assert time.monotonic() < end, f"the order is {status}"
        time.sleep(0.5)
    return order["id"]


def test_one_order_from_edge_to_worker_in_both_datacenters(lab, stores):
    order = shipped(visitor(lab, lab.env()["hosts"][EDGES[-1]]["address"]))
    of_requests = documented("all entries of the requests of an order").replace("ORDER_ID", order)
    for store in stores:
        end = time.monotonic() + ARRIVES
        while missing := SERVICES - {service_of(entry) for entry in store.query(of_requests)}:
            assert time.monotonic() < end, f"{store.host}: order {order} has no entry of {missing}"
            time.sleep(1)


def test_one_request_by_its_id(lab, stores):
    shop = visitor(lab, lab.env()["edges"][0])
    logged_in(shop)
    by_request = documented("all entries of a request")
    for store in stores:
        logins = store.query('{SYSLOG_IDENTIFIER="nginx"} "/users/login" | sort by (_time) desc | limit 1')
        request = json.loads(logins[0]["_msg"])["request_id"]
        services = {service_of(entry) for entry in store.query(by_request.replace("REQUEST_ID", request))}
        assert {"nginx", "users"} <= services


def test_no_secret_is_in_any_entry(stores):
    secrets = generated(ROOT / "inventories/lab/.secrets")
    for store in stores:
        entries = 0
        for message in store.messages(seconds=7200):
            entries += 1
            found = [name for name, value in secrets.items() if value in message]
            assert not found, f"{store.host}: an entry contains {found}"
        assert entries > 1000, f"{store.host} has only {entries} entries"


def test_who_ran_which_command(stores):
    query = code_blocks("docs/how-to/logs.md", "Who ran which command", language="")[0] + " | sort by (_time)"
    began = time.monotonic()
    for word in ("--help", "unknown"):
        playbook("playbooks/run.yml", "-e", json.dumps({"service": "users", "command": ["users", word]}))
    playbook("playbooks/service.yml", "-e", "service=users verb=logs")
    expected = [("run", "ok"), ("run", "failed"), ("logs", "ok")]
    for store in stores:
        end = time.monotonic() + ARRIVES
        while len(entries := store.query(query, time.monotonic() - began)) < len(expected):
            assert time.monotonic() < end, entries
            time.sleep(1)
        assert [(entry["command"].split()[0], entry["result"]) for entry in entries] == expected
        assert all(entry["by"].startswith(f"{getpass.getuser()}@") and entry["address"] for entry in entries)
