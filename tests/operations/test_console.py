"""`tandem console` needs neither metrics nor a log store for the overview, services, journals and backups."""

import pytest
from playwright.sync_api import expect

from tests.support.cluster import primary
from tests.support.console import chromium, console

pytestmark = pytest.mark.lab("small", keeps=True)

SHOWN = [
    ("services/notes", "td:has-text('notes@1')"),
    ("services/notes", ".entries li"),
    ("logs?service=notes&from=now-24h", ".entries li"),
    ("backups", "td:has-text('Databases')"),
]


def test_the_pages(lab):
    with console() as address, chromium() as page:
        for path, selector in [("overview", f"[data-host={primary(lab)}] .chip.primary"), *SHOWN]:
            page.goto(f"{address}#/{path}")
            expect(page.locator(selector).first).to_be_visible(timeout=90_000)
