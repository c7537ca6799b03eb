"""The pages in Chromium while the shop is in use. Screenshots are in .cache/console."""

import re
import time
import uuid
from urllib.parse import quote

import pytest
from playwright.sync_api import expect

from dashboards.boards import BOARDS
from tests.support.cluster import primary, wait_settled
from tests.support.faults import switch_over
from tests.support.hosts import APP_HOSTS, of
from tests.support.load import Load
from tests.support.shop import PASSWORD, visitor

LOOKS = {"wide": {"width": 1400, "height": 900}, "narrow": {"width": 390, "height": 800}}
FORM = "application/x-www-form-urlencoded"
SCRAPES_SECONDS = 60
expect.set_options(timeout=60_000)


@pytest.fixture(scope="module")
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
        time.sleep(SCRAPES_SECONDS)
        yield user, city
        load.stop()


def panel(page, title):
    return page.locator(".panel").filter(has=page.locator("h2 > span").get_by_text(title, exact=True))


def visit(page, address, path, ready):
    page.goto(f"{address}#/{path}")
    expect(page.locator(ready).first).to_be_visible()


@pytest.mark.parametrize("board", BOARDS, ids=lambda board: board.uid)
def test_every_panel_has_its_data(used, page, address, board):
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


def test_the_four_panels_of_the_weather_application(used, page, address):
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


def test_variables_links_and_the_time_range(used, page, address):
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


def test_a_service(used, page, address):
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


def test_the_entries_of_a_request(used, page, address):
    visit(page, address, "logs?service=nginx&text=/ORDERS/checkout", ".entries li")
    page.get_by_role("link", name="request").nth(5).click()
    expect(page.locator(".entries b").get_by_text("orders", exact=True).first).to_be_visible()
    request = page.get_by_label("Request id").input_value()
    visit(page, address, f"boards/tandem-logs?var-request_id={request}", ".panel")
    assert {"nginx", "orders"} <= set(
        panel(page, "All lines of the request").locator("li b").all_inner_texts()
    )


def test_a_line_with_html_stays_text(lab, page, address):
    line = f"""<img src=x onerror="document.title='x'"><script>alert(1)</script> `" | {uuid.uuid4().hex} \\"""
    lab.run(APP_HOSTS[0], ["logger", "--tag", "<b>", "--priority", "user.err", "--", line], check=True)
    visit(page, address, "logs", ".entries li")
    for label, text in {"Service": "<b>", "Text": line}.items():
        page.get_by_label(label, exact=True).fill(text)
    page.get_by_label("Host").select_option(APP_HOSTS[0])
    page.get_by_label("Lowest level").select_option("warning")
    deadline = time.monotonic() + 60
    while page.locator(".entries .message").all_text_contents() != [line]:
        assert time.monotonic() < deadline, page.locator("main").inner_text()
        page.get_by_role("button", name="Search").click()
        page.wait_for_timeout(1500)
    assert page.locator("main img, main script").count() == 0


def test_requests_without_the_token_or_with_another_host_name_are_refused(page, address):
    assert page.request.get(f"{address}api/status").status == 200
    assert page.request.get(re.sub(r"\w+/$", "api/status", address)).status == 403
    assert page.request.get(f"{address}api/status", headers={"Host": "example.org"}).status == 403


@pytest.mark.parametrize(
    ("path", "ready"),
    [
        ("overview", ".chip.primary"),
        ("services/orders", ".trace"),
        ("boards/tandem-overview?from=now-15m", ".tile"),
        ("logs", ".entries li"),
        ("backups", "td:has-text('any moment from')"),
        ("docs/runbooks/HostDown.md", "article h1"),
    ],
)
def test_each_page_fits_wide_and_narrow_windows(used, page, address, logs, path, ready):
    page.goto(f"{address}#/{path}")
    page.locator(ready).first.wait_for(state="attached")
    for look, scheme in (("narrow", "dark"), ("narrow", "light"), ("wide", "dark"), ("wide", "light")):
        page.set_viewport_size(LOOKS[look])
        page.emulate_media(color_scheme=scheme)
        page.wait_for_function("() => document.documentElement.scrollWidth <= innerWidth")
        page.wait_for_timeout(500)
        page.screenshot(path=logs / f"{path.partition('/')[0]}-{look}-{scheme}.png")


def test_the_open_page_follows_a_failover_and_uses_the_other_datacenter(lab, page, address, logs):
    lost, other = of("obs")  # the console asks the first one
    wait_settled(lab, timeout=300)
    if primary(lab) != lost:
        switch_over(lab, other, lost)
    visit(page, address, "overview", f"[data-host={lost}] .chip.primary")
    started = time.monotonic()
    lab.kill(lost)
    expect(page.locator(f"[data-host={lost}] .told")).to_have_text("does not answer")
    print(f"\nthe page shows the lost host after {time.monotonic() - started:.1f} s")
    assert page.locator(f"[data-host={lost}] .ok").count() == 0
    expect(page.locator("#verdict")).to_have_class("chip bad")
    expect(page.locator(f"[data-host={other}] .chip.primary")).to_be_visible()
    print(f"and the new primary after {time.monotonic() - started:.1f} s")
    page.locator(".alerts a").first.wait_for(timeout=240_000)
    page.screenshot(path=logs / "failover.png")
    page.locator(".alerts a").first.click()
    expect(page.locator("article")).to_contain_text("What to do")
    visit(page, address, "boards/tandem-edge?from=now-15m", ".legend")
    expect(panel(page, "Answers").first).to_contain_text("200")
    expect(page.locator(".notice")).to_have_count(2)  # of Prometheus, and of VictoriaLogs
    expect(page.locator(".notice").last).to_contain_text(f"This data is from {other}")
    lab.boot(lost)
    wait_settled(lab, timeout=300)
    visit(page, address, "overview", f"[data-host={lost}].ok")
