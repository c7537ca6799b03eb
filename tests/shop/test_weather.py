"""The weather application through HAProxy's ingress on both edges, with a stand-in for OpenWeatherMap."""

import json
import uuid

import pytest

from lab.outside import WEATHER_PORT
from tests.support.cluster import primary, psql
from tests.support.orderstate import outside
from tests.support.shop import PASSWORD, Answer, visitor
from tests.support.waiting import wait

FORM = "application/x-www-form-urlencoded"
CALLERS = 25  # on each edge
# Makes the cached answers older than FRESH_SECONDS, and lets the next request be sent.
AGE = "update reports set received_at = received_at - interval '11 minutes', reserved_until = now()"

pytestmark = [pytest.mark.lab("shop", keeps=True), pytest.mark.independent]


@pytest.fixture(scope="module")
def edges(lab):
    """The edges by name, each with the address of HAProxy's ingress."""
    hosts = [host for inventory in lab.inventories() for host in inventory.hosts if host.ingress_address]
    assert len({host.site.name for host in hosts}) == 2, "the test needs edges in both datacenters"
    return {host.name: host for host in hosts}


@pytest.fixture
def users(lab, edges):
    """One logged-in user per edge: the client, and the user's id."""
    found = []
    for host in edges.values():
        client = visitor(lab, str(host.ingress_address))
        client.name = host.ingress_names[0]
        username = f"user-{uuid.uuid4().hex[:10]}"
        made = client.ask("POST", "/register", {"username": username, "password": PASSWORD})
        assert made.status == 201, (host.name, made)
        form = f"grant_type=password&username={username}&password={PASSWORD.replace(' ', '+')}"
        token = client.ask("POST", "/token", data=form, Content_Type=FORM)
        assert token.status == 200, (host.name, token)
        client.headers = {"Authorization": f"Bearer {token.json()['access_token']}"}
        found.append((client, made.json()["id"]))
    return found


@pytest.fixture
def behave(lab):
    """Change how the stand-in behaves; afterwards it is normal again."""
    url = f"http://{lab.env()['hosts']['world']['address']}:{WEATHER_PORT}/mode"

    def behave(mode, **more):
        body = json.dumps({"mode": mode, **more})
        lab.run("world", ["curl", "-sSf", "--max-time", "10", "-d", body, url]).check_returncode()

    yield behave
    behave("normal")


def new_city():
    """Return a name that nobody has requested before; the application sends names in lower case."""
    return f"town-{uuid.uuid4().hex}"


def external_requests(lab, city):
    """Return how many requests the stand-in has received for a city."""
    return len(outside(lab, WEATHER_PORT, f"requests?q={city}"))


def test_users_and_weather_through_both_edges(lab, users):
    city = new_city()
    for client, user_id in users:
        assert client.ask("GET", "/health-check").json() == {"status": "ready"}
        weather = client.ask("GET", f"/weather/{city}?units=metric&lang=ru")
        assert weather.status == 200, weather
        assert (weather.json()["city"], weather.json()["stale"]) == (city.title(), False)
        assert [user["id"] for user in client.ask("GET", "/users").json()["items"]] == [user_id]
        assert client.ask("DELETE", f"/user/{user_id}").status == 204
        assert client.ask("GET", f"/user/{user_id}").status == 404
    assert external_requests(lab, city) == 1, "both datacenters must use one cache"


def test_the_hostname_has_its_own_paths(users, browser):
    client, _ = users[0]
    assert client.ask("GET", "/products/").status == 404
    assert client.ask("GET", "/health/ready").status == 404
    assert browser().ask("GET", "/health-check").status == 404


def weather_is(answer: Answer, *, stale: bool) -> bool:
    """Return whether an answer has weather, and of this kind."""
    return answer.status == 200 and answer.json()["stale"] is stale


def test_a_stale_answer_while_the_api_is_down(lab, users, behave):
    city = new_city()
    for client, _ in users:
        assert weather_is(client.ask("GET", f"/weather/{city}"), stale=False)
    psql(lab, primary(lab), AGE, "weather_db")
    behave("unavailable")
    for client, _ in users:
        answer = client.ask("GET", f"/weather/{city}")
        assert weather_is(answer, stale=True), answer
        unknown = client.ask("GET", f"/weather/{new_city()}")
        assert (unknown.status, "retry-after" in unknown.headers) == (503, True), unknown
    behave("normal")
    client, _ = users[0]
    # RETRY_SECONDS is 10.
    wait(lambda: weather_is(client.ask("GET", f"/weather/{city}"), stale=False), 60, "a fresh answer")


def test_simultaneous_requests_cause_one_external_request(lab, users, behave):
    city = new_city()
    behave("slow", seconds=1)
    # curl sends a request again after 503 with Retry-After, which a busy instance may answer on a small machine.
    commands = [
        f"curl -sS --cacert {client.ca} --resolve {client.name}:443:{client.edge} --parallel --parallel-immediate"
        f" --parallel-max {CALLERS} --retry 5 --max-time 60 -H 'Authorization: {client.headers['Authorization']}'"
        f" -o /dev/null -w '%{{http_code}}\\n' 'https://{client.name}/weather/{city}?caller=[1-{CALLERS}]' &"
        for client, _ in users[:1] + users[-1:]
    ]
    done = lab.run("world", " ".join([*commands, "wait"]), timeout=90)
    assert done.stdout.split() == ["200"] * 2 * CALLERS, (done.stdout, done.stderr)
    assert external_requests(lab, city) == 1
