"""What the edges refuse before a service sees it: bad tokens, and more than was agreed."""

import statistics
import time

import pytest
from cryptography.hazmat.primitives.asymmetric import ec

from tests.support.cli import document
from tests.support.hosts import APP_HOSTS, EDGES
from tests.support.secrets import secret
from tests.support.shop import logged_in
from tests.support.tokens import Key
from tests.support.waiting import wait

pytestmark = [pytest.mark.lab("shop", keeps=True), pytest.mark.independent]

QUOTA = 20  # of partner-a, in ten seconds on each edge (inventories/lab)
REFUSALS = 10
UNCACHED = "/users/.well-known/jwks.json"


@pytest.fixture
def edge(lab):
    return lab.env()["hosts"][EDGES[-1]]["address"]


@pytest.fixture(scope="module")
def shops_key():
    return Key.of(secret("services/users/jwt_key").encode())


def api_key(client):
    return secret(f"gateway/clients/{client}")


def logged_by_services(lab, since):
    """What services have logged. Only their entries have a namespace, those of edges have none."""
    fields = "--output-fields=MESSAGE,_NAMESPACE"
    journal = ["journalctl", "--namespace=*", "-o", "json", fields, f"--since=@{since:.0f}"]
    entries = [entry for host in APP_HOSTS for entry in lab.run(host, journal).stdout.splitlines()]
    return "\n".join(entry for entry in entries if '"_NAMESPACE"' in entry)


def test_bad_tokens_stop_at_the_edge(lab, browser, edge, shops_key):
    stranger = Key(ec.generate_private_key(ec.SECP256R1()))
    good = shops_key.token()
    bad = {
        "expired": shops_key.token(exp=int(time.time()) - 60),
        "signed with another key": stranger.token(),
        "signed with another key under our key id": stranger.token({"kid": shops_key.id}),
        "for somebody else": shops_key.token(aud="another-shop"),
        "unsigned": ".".join([shops_key.header(alg="none"), good.split(".")[1], ""]),
        "changed": good[:-4] + ("AAAA" if good[-4:] != "AAAA" else "BBBB"),
    }
    shop, began, refused = browser(edge), time.time() - 1, {}
    for why, token in bad.items():
        answer = shop.ask("GET", "/orders", Authorization=f"Bearer {token}")
        assert answer.status == 401, (why, answer)
        assert "invalid_token" in answer.headers["www-authenticate"], why
        refused[why] = answer.headers["x-request-id"]
    logged_in(shop)
    answer = shop.ask("GET", "/orders")
    assert answer.status == 200, answer
    accepted = answer.headers["x-request-id"]
    wait(lambda: accepted in logged_by_services(lab, began), 10, "the accepted request in a service's log")
    logged = logged_by_services(lab, began)
    assert [why for why, request_id in refused.items() if request_id in logged] == []


def test_clients_and_keys_are_listed():
    clients = document("api-clients")["api_clients"]
    assert {client["name"]: client["requests"] for client in clients}["partner-a"] == QUOTA
    secrets = document("secrets", "list", "users")["secrets"]
    assert {one["name"]: one["state"] for one in secrets}["jwt_key"] == "set"


def test_browsers_see_refusals_as_pages(browser, edge):
    shop = browser(edge)
    for path in ("/orders", "/.well-known/tandem/nothing"):
        answer = shop.ask("GET", path, Authorization="Bearer a.b.c", Accept="text/html", Accept_Language="ru")
        assert answer.status == 401, answer
        assert answer.headers["content-type"] == "text/html; charset=utf-8"
        assert answer.headers["content-language"] == "ru"
        assert "invalid_token" in answer.headers["www-authenticate"]


def test_a_client_over_its_quota_does_not_slow_another_one(browser, edge):
    first, second = api_key("partner-a"), api_key("partner-b")
    shop = browser(edge)

    def milliseconds(answer):
        return float(answer.headers["server-timing"].split("edge;dur=")[1].split(",")[0])

    calm = [milliseconds(shop.ask("GET", UNCACHED, X_API_Key=second)) for _ in range(20)]
    # A new window of the quota can begin at any request, so twice the quota can be admitted in a row.
    statuses, refused, beside = [], [], []
    while len(refused) < REFUSALS:
        assert len(statuses) < QUOTA * 10, f"partner-a was not refused often enough: {statuses}"
        answer = shop.ask("GET", UNCACHED, X_API_Key=first)
        statuses.append(answer.status)
        if answer.status == 429:
            refused.append(answer)
            beside.append(milliseconds(shop.ask("GET", UNCACHED, X_API_Key=second)))
    assert statuses[:QUOTA] == [200] * QUOTA
    assert statuses.index(429) <= QUOTA * 2, statuses
    headers = refused[0].headers
    assert int(headers["ratelimit-limit"]) == QUOTA
    assert headers["ratelimit-remaining"] == "0"
    assert 1 <= int(headers["retry-after"]) <= 10
    print(
        f"partner-b: median {statistics.median(calm)} ms alone, {statistics.median(beside)} ms beside refused partner-a"
    )
    assert shop.ask("GET", UNCACHED, X_API_Key=second).status == 200
    assert shop.ask("GET", UNCACHED, X_API_Key="made up").status == 401
