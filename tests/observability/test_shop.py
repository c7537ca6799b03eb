"""Metrics, logs, dashboards and the alerts of RabbitMQ and workers, while the shop is in use."""

import re
import time
import uuid
from urllib.parse import quote

import pytest
from playwright.sync_api import expect

from dashboards.boards import BOARDS
from tests.support import metric_names
from tests.support.console import opened, panel, visit
from tests.support.hosts import APP_HOSTS, DATA_HOSTS, EDGES, of
from tests.support.load import Load
from tests.support.log_store import LogStore, service_of
from tests.support.observers import observers
from tests.support.panels import ask_all, faults, variable_faults
from tests.support.panels_text import describe
from tests.support.playbook import ROOT, playbook
from tests.support.secrets import SECRETS, generated
from tests.support.shop import PASSWORD, logged_in, visitor
from tests.support.troubles import Trouble

pytestmark = pytest.mark.lab("shop-observed")

FORM = "application/x-www-form-urlencoded"
SCRAPED = 90
"""Seconds until rates are known, at most: six scrapes."""
WEEK = 7 * 86400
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


@pytest.fixture(scope="module", autouse=True)
def used(lab, logs):
    """Load until the end. Returns a user of the weather application, and the city that this user has asked for."""
    edge = next(host for inventory in lab.inventories() for host in inventory.hosts if host.ingress_address)
    client, name = visitor(lab, str(edge.ingress_address)), uuid.uuid4().hex[:8]
    client.name, user, city = edge.ingress_names[0], f"user-{name}", f"town-{name}"
    with Load(lab, logs / "load.log", seconds=1200, orders=1, reads=2, pages=1, users=20) as load:
        assert client.ask("POST", "/register", {"username": user, "password": PASSWORD}).status == 201
        form = f"grant_type=password&username={user}&password="
        assert client.ask("POST", "/token", data=f"{form}wrong", Content_Type=FORM).status == 400
        token = client.ask("POST", "/token", data=form + quote(PASSWORD), Content_Type=FORM).json()[
            "access_token"
        ]
        client.headers = {"Authorization": f"Bearer {token}"}
        assert [client.ask("GET", f"/weather/{city}").status for _ in range(2)] == [200, 200]
        yield user, city
        load.stop()


@pytest.fixture(scope="module")
def tab():
    with opened() as found:
        yield found


@pytest.fixture(scope="module")
def troubles(lab):
    """A node of RabbitMQ and a worker are stopped. Other tests run while their alerts are pending."""
    stopped = {
        "tandem-rabbitmq": Trouble("RabbitmqNodeDown", DATA_HOSTS[-1]),
        "orders-events@1": Trouble("InstancesMissing", APP_HOSTS[0]),
    }
    for unit, trouble in stopped.items():
        lab.run(trouble.host, ["systemctl", "stop", unit], check=True)
    return list(stopped.values())


def test_a_second_run_changes_nothing(logs):
    run = playbook("site.yml", log=logs / "second.log")
    assert run.rc == 0, run.output[-4000:]
    assert not run.hosts_changed, run.changed_tasks()


# --- logs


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


def wait_entries(stores, query, services):
    """Wait until a query finds entries of all these services in each store."""
    for store in stores:
        end = time.monotonic() + ARRIVES
        while missing := services - {service_of(entry) for entry in store.query(query)}:
            assert time.monotonic() < end, f"{store.host}: {query} finds no entry of {missing}"
            time.sleep(1)


def test_one_order_from_edge_to_worker_in_both_datacenters(lab, stores):
    order = shipped(visitor(lab, lab.env()["hosts"][EDGES[-1]]["address"]))
    of_requests = documented("all entries of the requests of an order")
    wait_entries(stores, of_requests.replace("ORDER_ID", order), SERVICES)


def test_one_request_by_its_id(lab, stores):
    shop = visitor(lab, lab.env()["edges"][0])
    login = shop.ask("POST", "/users/login", {"email": logged_in(shop), "password": PASSWORD})
    query = documented("all entries of a request").replace("REQUEST_ID", login.headers["x-request-id"])
    wait_entries(stores, query, {"nginx", "users"})


def test_no_secret_is_in_any_entry(stores):
    secrets = generated(SECRETS)
    for store in stores:
        messages = [entry["_msg"] for entry in store.query("* | fields _msg", WEEK)]
        assert len(messages) > 1000, f"{store.host} has only {len(messages)} entries"
        text = "\n".join(messages)
        found = [name for name, value in secrets.items() if value in text]
        assert not found, f"{store.host}: an entry contains {found}"


# --- metrics


def test_every_query_of_every_panel_gives_something(lab, logs):
    exprs = {answer.expr for answer in ask_all(BOARDS, lambda _: [])}
    end = time.monotonic() + SCRAPED
    for observer in observers(lab):
        while wrong := faults(asked := list(ask_all(BOARDS, observer.at_once(exprs)))):
            assert time.monotonic() < end, "\n".join([observer.host, *wrong])
            time.sleep(5)
        text = "\n".join(describe(board, [one for one in asked if one.board is board]) for board in BOARDS)
        (logs / f"panels-{observer.host}.txt").write_text(text)


def test_every_variable_offers_something(lab):
    for observer in observers(lab):
        assert variable_faults(BOARDS, observer) == [], observer.host


def test_all_listed_metrics_exist(lab):
    for observer in observers(lab):
        exists = {series.labels["__name__"] for series in observer('count by (__name__) ({__name__=~".+"})')}
        assert not metric_names.always() - exists, observer.host


def test_every_host_counts_its_missing_security_updates(lab):
    for observer in observers(lab):
        counted = {series.labels["host"] for series in observer("tandem_security_updates")}
        assert counted == set(of("edge", "app", "data", "obs", "witness")), observer.host


# --- the console


@pytest.mark.usefixtures("troubles")
@pytest.mark.parametrize("board", BOARDS, ids=lambda board: board.uid)
def test_every_panel_has_its_data(tab, board):
    page, address = tab
    visit(page, address, f"boards/{board.uid}?from=now-15m", f"h1:text-is('{board.title}')")
    assert not (wrong := page.locator(".notice, .missing.bad").all_inner_texts()), wrong
    shown = page.locator(".panel h2 > span").all_inner_texts()
    expected = [one for one in board.panels() if not one.about_loki]
    assert len(shown) == sum(2 if one.repeat else 1 for one in expected)
    empty = page.locator(".panel:has(.missing) h2 > span").all_inner_texts()
    assert set(empty) <= {one.title for one in expected if one.may_be_empty}
    assert [menu for menu in page.locator(".menu .options").all() if menu.locator("label").count() < 2] == []
    first = page.locator(".plot").first
    first.scroll_into_view_if_needed()
    expect(first.locator(".trace").first).to_be_attached()


def test_the_four_panels_of_the_weather_application(used, tab):
    page, address = tab
    user, city = used
    visit(page, address, "boards/tandem-weather?from=now-15m", ".plot")
    data = page.request.get(f"{address}api/boards/tandem-weather?from=now-15m").json()
    for title, name in {
        "Cache hits by city": city,
        "External requests by city": city,
        "Successful logins by user": user,
        "Failed logins by user": user,
    }.items():
        expect(panel(page, title).locator(".legend")).to_contain_text(name)
        (series,) = (
            s for one in data["panels"] if one["title"] == title for s in one["series"] if s["name"] == name
        )
        assert sum(series["values"]) * data["span"]["step"] / 60 == pytest.approx(1), title


def test_variables_links_and_the_time_range(tab):
    page, address = tab
    visit(page, address, "boards/tandem-services?from=now-15m", ".plot")
    page.locator("summary", has_text="Service").click()
    page.get_by_label("orders", exact=True).check()
    page.locator("details[open]").get_by_text("Show").click()
    errors = panel(page, "Errors")
    expect(errors.locator(".legend")).to_have_text("orders")
    expect(errors.locator(".trace")).to_be_attached()
    box = errors.locator(".plot").bounding_box()
    page.mouse.move(box["x"] + box["width"] / 2, box["y"] + 50)
    page.mouse.down()
    page.mouse.move(box["x"] + box["width"] - 15, box["y"] + 50, steps=3)
    page.mouse.up()
    expect(page).to_have_url(re.compile(r"var-service=orders&from=\d+&to=\d+"))
    errors.get_by_role("link", name="orders").click()
    expect(page).to_have_url(re.compile(r"tandem-logs\?from=\d+&to=\d+&var-service=orders"))
    expect(panel(page, "Lines").locator("li b").first).to_be_visible()
    assert set(panel(page, "Lines").locator("li b").all_inner_texts()) == {"orders"}


def test_a_service(tab):
    page, address = tab
    visit(page, address, "services/orders", ".entries li")
    for text in ("orders@2", "orders-relay@1", "orders-expire", "deployed"):
        expect(page.locator("td", has_text=text).first).to_be_visible()
    for title in ("Requests", "Errors", "Latency"):
        expect(panel(page, title).locator(".trace").first).to_be_attached()
    newest = page.locator(".entries li").first
    expect(newest).not_to_have_text(newest.text_content())
    release = page.request.get(f"{address}api/services/orders").json()["releases"][0]["release"]
    visit(page, address, "services/orders?from=now-30d", ".plot")
    expect(panel(page, "Requests").locator(".annotation").first).to_have_text(release[:7])


def test_the_entries_of_a_request(tab):
    page, address = tab
    visit(page, address, "logs?service=nginx&text=/ORDERS/checkout", ".entries li")
    page.get_by_role("link", name="request").nth(5).click()
    expect(page.locator(".entries b").get_by_text("orders", exact=True).first).to_be_visible()
    request = page.get_by_label("Request id").input_value()
    visit(page, address, f"boards/tandem-logs?var-request_id={request}", ".panel")
    assert {"nginx", "orders"} <= set(
        panel(page, "All lines of the request").locator("li b").all_inner_texts()
    )


# --- alerts


def test_a_lost_broker_and_a_lost_worker_are_notified_once(lab, troubles):
    """Both Alertmanagers have the alerts."""
    for observer in of("obs"):
        for trouble in troubles:
            trouble.wait_notified(lab, observer)
    assert [len(trouble.mails(lab, "FIRING")) for trouble in troubles] == [1, 1]
