"""The log store: who may write and read, where fields come from, and what survives a crash."""

# testinfra ships no type information.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import json
import time
import uuid
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from tests.support import scenario
from tests.support.scenario import on, said
from tests.support.waiting import wait

SCENARIO = Path(__file__).resolve().parents[1]
UNIT = "tandem-victoria-logs"
URL = "https://10.61.0.116:9428"
TLS = "/etc/tandem/tls"
UPLOAD = "/insert/journald/upload"
PASSWORD = "--config /root/operator.curl"
play = partial(scenario.play, SCENARIO / "converge.yml")


def certificate(name: str) -> str:
    return f"--cert {TLS}/{name}/certificate.pem --key {TLS}/{name}/key.pem"


def curl(host: Any, path: str, *options: str) -> str:
    """Return the body of the response, then its status in a line of its own."""
    return said(
        host, f"curl -sS -m 20 -w '\\n%{{http_code}}' --cacert {TLS}/ca.pem {' '.join(options)} '{URL}{path}'"
    )


def status(host: Any, path: str, *options: str) -> int:
    return int(curl(host, path, *options).splitlines()[-1])


def upload(
    host: Any, message: str, sender: str = "writer", query: str = "", *options: str, **fields: str
) -> int:
    """Send one journal entry; return the status."""
    entry = {
        "__REALTIME_TIMESTAMP": f"{time.time() * 1e6:.0f}",
        "PRIORITY": "4",
        **fields,
        "MESSAGE": message,
    }
    text = "\\n".join(f"{name}={value}" for name, value in entry.items())
    said(host, f"printf '{text}\\n\\n' >/tmp/entry")
    kind = "-H 'Content-Type: application/vnd.fdo.journal' --data-binary @/tmp/entry"
    return status(host, f"{UPLOAD}{query}", certificate(sender), kind, *options)


def search(host: Any, query: str) -> list[dict[str, str]]:
    body = curl(host, "/select/logsql/query", PASSWORD, f"--data-urlencode 'query={query}'")
    *lines, code = body.splitlines()
    assert code == "200", body
    return [json.loads(line) for line in lines if line]


def found(host: Any, message: str) -> dict[str, str]:
    """Return the only entry with this message, when it can be searched."""
    end = time.monotonic() + 20
    while not (entries := search(host, f'"{message}"')):
        assert time.monotonic() < end, f"{message} can't be found"
        time.sleep(0.3)
    (entry,) = entries
    return entry


@pytest.fixture
def host() -> Any:
    """The host with a package repository."""
    return on("m-vlogs")


@pytest.fixture(autouse=True)
def _password(host: Any) -> None:
    said(
        host,
        'umask 077; echo "user = operator:$(cat /etc/tandem/victoria-logs/password)" >/root/operator.curl',
    )


def mark() -> str:
    return f"mark{uuid.uuid4().hex}"


def test_host_and_site_come_from_the_certificate(host: Any) -> None:
    message = mark()
    claims = "?extra_fields=host=db1,site=spb&_stream_fields=x"
    header = "-H 'VL-Extra-Fields: host=db1'"
    assert upload(host, message, "writer", claims, header, _CMDLINE="x --password=y") == 200
    entry = found(host, message)
    assert (entry["host"], entry["site"], entry["level"]) == ("app1", "msk", "warning")
    assert "_CMDLINE" not in entry


@pytest.mark.parametrize(
    ("path", "options", "expected"),
    [
        ("/metrics", certificate("scraper"), 200),
        ("/metrics", certificate("writer"), 403),
        ("/metrics", PASSWORD, 403),
        (UPLOAD, f"{certificate('other')} -X POST", 403),
        (UPLOAD, f"{PASSWORD} -X POST", 403),
        ("/select/vmui/", PASSWORD, 200),
        ("/select/vmui/", "", 401),
        ("/select/vmui/", certificate("writer"), 401),
        ("/select/vmui/", "--user operator:wrong", 401),
        ("/insert/jsonline", f"{certificate('writer')} -X POST", 404),
        ("/delete/run_task", PASSWORD, 404),
        ("/flags", certificate("scraper"), 404),
    ],
)
def test_who_may_do_what(host: Any, path: str, options: str, expected: int) -> None:
    assert status(host, path, options) == expected


def test_other_users_of_the_host_need_the_password_too(host: Any) -> None:
    local = "curl -s -o /dev/null -w '%{http_code}' http://127.0.0.1:9429"
    for path in ("/select/logsql/query?query=*", "/metrics", UPLOAD):
        assert said(host, f"setpriv --reuid=nobody --clear-groups {local}'{path}'") == "401"
    assert host.run("setpriv --reuid=nobody --clear-groups cat /etc/tandem/victoria-logs/password").rc != 0
    assert said(host, f"ps -o user= -p $(systemctl show -P MainPID {UNIT})").startswith("victor")


def test_accepted_entries_survive_a_crash(host: Any) -> None:
    message = mark()
    assert upload(host, message) == 200
    time.sleep(6)  # docs/how-to/logs.md: up to four seconds
    before = said(host, f"systemctl show -P MainPID {UNIT}")
    said(host, f"systemctl kill -s KILL {UNIT}")
    wait(lambda: said(host, f"systemctl show -P MainPID {UNIT}") not in ("0", before), what="its next start")
    wait(lambda: status(host, "/metrics", certificate("scraper")) == 200, 20, "its answer")
    assert found(host, message)["host"] == "app1"


def test_an_entry_with_two_identifiers_is_stored(host: Any) -> None:
    """Every user of a host can write one."""
    started = f"systemctl show -P InvocationID {UNIT}"
    before, message, later = said(host, started), mark(), mark()
    assert upload(host, message, SYSLOG_IDENTIFIER="a\\nSYSLOG_IDENTIFIER=b") == 200
    assert upload(host, later, SYSLOG_IDENTIFIER="c") == 200
    assert found(host, message)["SYSLOG_IDENTIFIER"] in ("a", "b")
    assert [found(host, later)] == search(host, '{SYSLOG_IDENTIFIER="c"}')
    assert said(host, started) == before


def test_a_removed_package_source_is_deleted_and_its_packages_stay(host: Any) -> None:
    find = "find /etc/apt -name 'tandem-*' -printf '%f\\n' | sort"
    assert said(host, find).splitlines() == ["tandem-lab.asc", "tandem-lab.pref", "tandem-lab.sources"]
    play("--limit=m-vlogs", molecule_repository=False)
    assert said(host, find) == ""
    assert host.package("victoria-logs").version == "1.52.2-1"
