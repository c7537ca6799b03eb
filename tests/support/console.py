"""`tandem console` as a user starts it, and Chromium with its pages."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from playwright.sync_api import Locator, Page, expect, sync_playwright

from tests.support.playbook import INVENTORY, ROOT

COMMAND = (
    str(Path(sys.executable).with_name("tandem")),
    "console",
    "--no-browser",
    "-i",
    os.path.relpath(INVENTORY, ROOT),
)
PATIENCE_MS = 90_000
"""Long enough for two scrapes and the next refresh of a page."""


@contextmanager
def console() -> Iterator[str]:
    """Run the command, and yield the address that it prints. Raises AssertionError unless it ends without an error."""
    pipes: dict[str, Any] = {
        "stdin": subprocess.DEVNULL,
        "stdout": subprocess.PIPE,
        "stderr": subprocess.STDOUT,
    }
    with subprocess.Popen(COMMAND, cwd=ROOT, text=True, **pipes) as process:
        try:
            shown = ""
            while not (found := re.search(r"console of .*: (http\S+)", shown)):
                line = process.stdout.readline() if process.stdout else ""
                assert line, f"the console has printed no address: {shown}"
                shown += line
            yield found[1]
        finally:
            process.terminate()
            later = process.communicate()[0]
    assert process.returncode == 0 and "Traceback" not in later, later


@contextmanager
def chromium() -> Iterator[Page]:
    """Yield a tab. Raises AssertionError if a script fails in it, or a request goes to another host."""
    wrong: list[str] = []

    def check(text: str, is_wrong: bool) -> None:
        wrong.extend([text] * is_wrong)

    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path="/usr/bin/chromium")
        page = browser.new_page(viewport={"width": 1400, "height": 900})
        page.on("pageerror", lambda error: check(f"{error.message} {error.stack}", True))
        page.on("console", lambda message: check(message.text, "Content Security Policy" in message.text))
        page.on(
            "request", lambda request: check(request.url, not request.url.startswith("http://127.0.0.1:"))
        )
        yield page
        browser.close()
    assert wrong == []


def visit(page: Page, address: str, path: str, ready: str) -> None:
    """Open a page of the console, and wait until it shows an element with the selector `ready`."""
    page.goto(f"{address}#/{path}")
    expect(page.locator(ready).first).to_be_visible(timeout=PATIENCE_MS)


def panel(page: Page, title: str) -> Locator:
    """Return the panels with a title."""
    return page.locator(".panel").filter(has=page.locator("h2 > span").get_by_text(title, exact=True))


@contextmanager
def opened() -> Iterator[tuple[Page, str]]:
    """Yield a tab that waits long for elements, and the address of a running console."""
    expect.set_options(timeout=PATIENCE_MS)
    with console() as address, chromium() as page:
        page.set_default_timeout(PATIENCE_MS)
        yield page, address
