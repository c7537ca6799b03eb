"""Who may use the console, and what it says of hosts that do not answer."""

import queue
import threading
from pathlib import Path
from unittest.mock import Mock

import pytest
from click.testing import CliRunner

from tandem_cli.commands import console as command
from tandem_cli.commands import main
from tandem_cli.console import server, watching


@pytest.mark.parametrize("path", ["", "api/status", "static/main.js", "plotly.js", "api/docs/README.md"])
def test_each_route_needs_the_token_and_the_host_name(console, path):
    client, token = console.app.test_client(), console.guard.token
    for host in ("127.0.0.1:8000", "localhost"):
        answer = client.get(f"/{token}/{path}", headers={"Host": host})
        assert answer.status_code == 200
        assert answer.headers["Content-Security-Policy"].startswith("default-src 'none'; script-src 'self';")
    refused = [client.get(f"{start}/{path}") for start in ("", f"/{token[:-1]}", f"/{token}0", "/é")]
    for host in ("example.org", "127.0.0.1.example.org", "localhost.example.org:80", ""):
        refused += [client.get(f"/{token}/{path}", headers={"Host": host})]
    assert {answer.status_code for answer in refused} == {403}
    assert not any(token in answer.text for answer in refused)
    assert client.post(f"/{token}/{path}").status_code == 405


def test_the_browser_gets_the_address_in_a_private_file(monkeypatch, tmp_path):
    launched = queue.Queue()
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setattr(server.click, "launch", launched.put)
    with server.in_browser("http://127.0.0.1:8000/dummy-token/"):
        file = Path(launched.get())
        assert "dummy-token" not in str(file) and file.stat().st_mode & 0o077 == 0
        assert 'url=http://127.0.0.1:8000/dummy-token/"' in file.read_text()
    assert not file.exists()


@pytest.mark.parametrize(
    ("route", "query", "message"),
    [
        ("logs", {"from": "yesterday"}, "'yesterday' is not a time"),
        ("logs", {"from": "now", "to": "now-1h"}, "is empty"),
        ("logs", {"level": "loud"}, "'loud' is not a level"),
        ("logs", {"text": "x" * 1001}, "more than 1000 characters"),
        ("services/other/logs", {}, "no service other"),
        ("boards/other", {}, "no dashboard other"),
        ("docs/../README.md", {}, "no page"),
    ],
)
def test_invalid_requests_reach_no_host(console, route, query, message):
    assert message in console.get(route, **query)["error"]
    assert {module for module, _ in console.a1.calls} == {"platform_status"}


def states(status, name):
    (host,) = (one for one in status["hosts"] if one["name"] == name)
    return {host["state"], *(one["state"] for one in host["components"])}


def test_nothing_of_a_lost_host_looks_healthy_until_it_returns(console):
    console.a1.is_up = False
    status = console.wait(lambda status: "a1 does not answer: No route to host" in status["problems"])
    assert (states(status, "a1"), states(status, "b1")) == ({"bad", "unknown"}, {"ok", ""})
    console.a1.is_up = True
    console.wait(lambda status: "ok" in states(status, "a1"))


def test_an_old_status_counts_as_none(console, monkeypatch):
    ended = threading.Event()
    console.a1.modules["platform_status"] = lambda: ended.wait(60) and {"status": {}}
    monkeypatch.setattr(watching, "STALE_SECONDS", 0.2)
    status = console.wait(
        lambda status: any("a1 does not answer: it has sent nothing" in one for one in status["problems"])
    )
    ended.set()
    assert "ok" not in states(status, "a1")


def test_without_a_page_the_connections_end(console, monkeypatch):
    monkeypatch.setattr(watching, "IDLE_SECONDS", -1)
    assert console.wait(lambda status: len(status["pending"]) == 2)["services"] == []
    assert console.a1.closed and console.b1.closed


def test_closing_ends_the_threads():
    before = set(threading.enumerate())
    host = Mock(**{"has_gone.return_value": False, "run.return_value": {"status": {}}})
    watcher = watching.Watcher([{"name": "a1", "reason": "", "wanted": {}}], lambda _: host)
    (thread,) = set(threading.enumerate()) - before
    watcher.close()
    thread.join(30)
    assert not thread.is_alive()


def test_alerts_have_their_runbooks(console):
    console.b1.status["alerts"] = [
        {"name": name, "severity": "page", "summary": ""} for name in ("HostDown", "Own")
    ]
    firing = console.wait(lambda status: status["alerts"]["firing"])["alerts"]["firing"]
    assert [one["runbook"] for one in firing] == ["docs/runbooks/HostDown.md", None]
    assert "<h2>What to do</h2>" in console.get(firing[0]["runbook"])["html"]


def test_the_command_names_the_missing_extra(monkeypatch):
    monkeypatch.setattr(command, "find_spec", lambda name: None)
    result = CliRunner().invoke(main, ["console"])
    assert result.exit_code == 1 and "tandem-platform[console]" in result.output


def test_a_port_in_use():
    with command.listen(0) as other:
        result = CliRunner().invoke(main, ["console", "--port", str(other.getsockname()[1])])
    assert result.exit_code == 1 and "Address already in use" in result.output
