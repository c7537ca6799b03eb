"""The pages of the console in Chromium. Its dashboards need the data of the shop: see tests/observability."""

import re
import time
import uuid

import pytest
from playwright.sync_api import expect

from tests.support.console import opened, visit
from tests.support.hosts import APP_HOSTS

pytestmark = pytest.mark.lab("small-observed", keeps=True)

LOOKS = {"wide": {"width": 1400, "height": 900}, "narrow": {"width": 390, "height": 800}}


@pytest.fixture(scope="module")
def tab():
    with opened() as found:
        yield found


def test_a_service_has_its_instances_and_its_release(tab):
    page, address = tab
    visit(page, address, "services/notes", "td:has-text('deployed')")
    expect(page.locator("td", has_text="notes@2")).to_have_count(len(APP_HOSTS))


def test_a_line_with_html_stays_text(lab, tab):
    page, address = tab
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


def test_requests_without_the_token_or_with_another_host_name_are_refused(tab):
    page, address = tab
    assert page.request.get(f"{address}api/status").status == 200
    assert page.request.get(re.sub(r"\w+/$", "api/status", address)).status == 403
    assert page.request.get(f"{address}api/status", headers={"Host": "example.org"}).status == 403


@pytest.mark.parametrize(
    ("path", "ready"),
    [
        ("overview", ".chip.primary"),
        ("services/notes", ".trace"),
        ("boards/tandem-overview?from=now-15m", ".tile"),
        ("logs", ".entries li"),
        ("backups", "td:has-text('any moment from')"),
        ("docs/runbooks/HostDown.md", "article h1"),
    ],
)
def test_each_page_fits_wide_and_narrow_windows(tab, logs, path, ready):
    page, address = tab
    page.goto(f"{address}#/{path}")
    page.locator(ready).first.wait_for(state="attached")
    for look, scheme in (("narrow", "dark"), ("narrow", "light"), ("wide", "dark"), ("wide", "light")):
        page.set_viewport_size(LOOKS[look])
        page.emulate_media(color_scheme=scheme)
        page.wait_for_function("() => document.documentElement.scrollWidth <= innerWidth")
        page.wait_for_timeout(500)
        page.screenshot(path=logs / f"{path.partition('/')[0]}-{look}-{scheme}.png")
