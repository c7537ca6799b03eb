"""What a customer does, through each edge, and what operators see of it."""

import json
import uuid

import pytest

from lab import Lab
from tests.support.cli import tandem
from tests.support.hosts import APP_HOSTS, EDGES
from tests.support.shop import PASSWORD, logged_in
from tests.support.waiting import wait

pytestmark = [pytest.mark.lab("shop", keeps=True), pytest.mark.independent]


@pytest.fixture(params=EDGES)
def shop(request, lab, browser):
    return browser(lab.env()["hosts"][request.param]["address"])


def test_order_through_each_edge(shop):
    email = logged_in(shop)
    assert shop.ask("GET", "/users/me").json()["email"] == email
    catalogue = shop.ask("GET", "/products/?size=3").json()
    product = catalogue["items"][0]
    assert shop.ask("POST", "/cart", {"product_id": product["id"], "quantity": 2}).status in (200, 201)
    key = uuid.uuid4().hex
    order = shop.ask("POST", "/orders/checkout", Idempotency_Key=key)
    assert order.status == 201, order
    again = shop.ask("POST", "/orders/checkout", Idempotency_Key=key)
    assert (again.status, again.json()) == (201, order.json()), "the same key must get the same answer"
    listed = shop.ask("GET", "/orders").json()
    assert [o["id"] for o in listed["items"]] == [order.json()["id"]]


def test_wrong_input_is_a_problem_with_the_field_named(shop):
    answer = shop.ask(
        "POST", "/users/register", {"email": "not an address", "password": PASSWORD, "name": "x"}
    )
    assert 400 <= answer.status < 500
    assert answer.headers["content-type"].startswith("application/problem+json")
    assert "email" in answer.text
    assert 400 <= shop.ask("POST", "/users/login", data="{not json").status < 500
    assert shop.ask("GET", "/orders").status == 401
    assert shop.ask("GET", "/nothing-here").status == 404


# Reads a service's environment as systemd does, and connects with its URL.
CONNECT = """
set -eu
. "$(ls /etc/tandem/services/users/revisions/*/environment | tail -1)"
psql "$DATABASE_URL" -Atc 'select current_user, pg_is_in_recovery()'
"""


def test_the_database_url_leads_to_the_primary(lab: Lab):
    for host in APP_HOSTS:
        assert lab.run(host, ["sh", "-c", CONNECT], check=True).stdout.split() == ["users|f"]


def test_the_status_has_the_broker_and_all_services():
    status = json.loads(tandem("status", "--json", code=None).stdout)
    assert status["broker"]["quorum"] and all(node["running"] for node in status["broker"]["nodes"])
    (orders,) = (service for service in status["services"] if service["name"] == "orders")
    assert orders["running"] == orders["wanted"] > 0


def test_the_logs_of_two_services_are_merged(browser):
    def entries():
        words = ("logs", "orders", "users", "--since", "1h", "--grep", '"request_id"', "--json")
        found[:] = map(json.loads, tandem(*words).stdout.splitlines())
        return {entry["service"] for entry in found} == {"orders", "users"}

    found = []
    for path in ("/orders", "/users/me"):
        browser(None).ask("GET", path)
    wait(entries, 20, "lines of both services")
    assert all('"request_id"' in entry["message"] for entry in found)
    assert found == sorted(found, key=lambda entry: entry["time"])
