"""The pages in Chromium: texts of hosts stay text, and old data does not look healthy."""

import json
import shlex
import threading

import pytest
from playwright.sync_api import expect
from werkzeug.serving import make_server

from tandem_cli.commands import main
from tests.support.console import chromium
from tests.unit.conftest import REASON

HTML = '<a href="https://example.org/">x</a><img src=x onerror=alert(1)>%{y}'
expect.set_options(timeout=60_000)


@pytest.fixture(scope="module")
def page(pytestconfig):
    if pytestconfig.getoption("--no-programs"):
        pytest.skip(REASON)  # a refused start of Playwright would leave its event loop running
    with chromium() as found:
        yield found


@pytest.fixture
def visit(console, page):
    server = make_server("127.0.0.1", 0, console.app, threaded=True)
    threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    yield lambda path: page.goto(f"http://127.0.0.1:{server.port}/{console.guard.token}/#/{path}")
    page.goto("about:blank")
    server.shutdown()


def assert_text(page, count):
    expect(page.get_by_text(HTML)).to_have_count(count)
    assert page.locator("main img, main a[*|href*='//example.org']").count() == 0


def test_logs_labels_and_alerts_stay_text(console, page, visit):
    def reply(path, given):
        if "logsql" in path:
            return json.dumps({"_msg": HTML, "_NAMESPACE": HTML})
        values = (
            {"values": [[given["start"], "1"], [given["end"], "2"]]}
            if "start" in given
            else {"value": [0, "1"]}
        )
        return {"resultType": "matrix", "result": [{"metric": {"name": HTML}, **values}]}

    console.a1.answer(reply)
    console.a1.status["alerts"] = [{"name": "Own", "severity": "page", "summary": HTML}]
    kinds = ("timeseries", "stat", "table", "state-timeline")
    console.board(*({"type": kind, "targets": [{"expr": "x", "legendFormat": "{{name}}"}]} for kind in kinds))
    for path, count in {"overview": 1, "logs": 2, "boards/own": len(kinds)}.items():
        visit(path)
        assert_text(page, count)
    area = page.locator(".nsewdrag")
    area.hover(position={"x": area.bounding_box()["width"] - 2, "y": 20}, force=True)
    expect(page.locator(".hoverlayer")).to_contain_text(f"{HTML}: 2")
    assert_text(page, len(kinds) + 1)


def test_the_page_says_when_the_console_has_ended(page, visit):
    visit("overview")
    expect(page.locator(".host.ok")).to_have_count(2)
    page.route("**/api/status*", lambda route: route.abort())
    expect(page.locator("#verdict")).to_have_text("Not known")
    expect(page.locator("main")).to_have_class("stale")
    page.unroute_all()
    expect(page.locator("main")).to_have_class("")


@pytest.mark.parametrize("path", ["overview", "services/web", "backups"])
def test_the_commands_exist(page, visit, path):
    visit(path)
    expect(page.locator(".command").first).to_be_visible()
    for text in page.locator(".command code").all_inner_texts():
        command, (_, *words) = main, shlex.split(text)
        while hasattr(command, "get_command"):
            command = command.get_command(None, words.pop(0))
        command.make_context(text, words)
