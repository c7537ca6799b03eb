"""The documents of the commands that only read, and their keys in the manual."""

import json
import re
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.filter.report import report
from ansible_collections.tandem.platform.plugins.filter.service_addresses import service_addresses

from tests.unit.status.test_status_report import COPY, WELL, made

MANUAL = Path(__file__).resolve().parents[3] / "docs/reference/status.md"
ROW = {
    **{"service": "web", "instance": 1, "state": "active (running)", "revision": "r1", "release": "aaa"},
    **{
        "running": True,
        "since": "now",
        "started": 60,
        "memory": "5 MiB",
        "memory_bytes": 5 << 20,
        "note": "",
    },
}
STOPPED = {**ROW, "state": "failed", "running": False, "release": "-", "revision": "-", "started": None}
DEPLOYMENTS = [
    {"time": 60, "release": "aaa", "by": "ann", "commit": "", "rejected": []},
    {"time": 120, "release": "bbb", "by": "bob", "commit": "c2", "rejected": []},
    {"time": 180, "release": "aaa", "by": "ann", "commit": "", "rejected": ["bbb"]},
]
RELEASES = {"web": {"deployed": "aaa", "deployments": DEPLOYMENTS, "installed": {"aaa": {}, "bbb": {}}}}
SERVICES = {
    "hosts": {"one": {"instances": [ROW, STOPPED], "releases": RELEASES}, "edge": {"skipped": True}},
    "static_sites": ["docs"],
    "unreachable": ["two"],
}
BACKUPS = {
    "hosts": {
        "wit1": {"status": {**WELL["wit1"], "backup_copy": COPY}},
        "one": {"status": {"errors": {"backups": "no disk", "copies": "no disk"}}},
        "edge": {"skipped": True},
    },
    "unreachable": [],
}
PREVIEW = {"name": "pr-a", "service": "web", "branch": "a", "url": "https://a/", "expires": 60, "by": "ann"}
CLIENTS = {"secrets_dir": "/none", "api_clients": [{"name": "a", "secret": "b/a", "requests": 2, "per": 1}]}
INPUTS = {
    "instances": SERVICES,
    "releases": SERVICES,
    "backups": BACKUPS,
    "previews": {"active": [{**PREVIEW, "entries": ["pr-a"]}]},
    "api_clients": CLIENTS,
    "dead_letters": {"one": [{"item": "web", "stdout_lines": ['{"id": "1"}']}]},
}
NOTHING = {"hosts": {}, "static_sites": [], "unreachable": []}


def document(kind, found=None):
    return json.loads(json.dumps(report(INPUTS[kind] if found is None else found, kind, "json")))


def keys(value):
    if isinstance(value, dict):
        return set(value).union(*map(keys, value.values()))
    return set().union(*map(keys, value)) if isinstance(value, list) else set()


@pytest.mark.parametrize("kind", [*INPUTS, "status"])
def test_each_key_is_documented(kind):
    found = made(WELL).document if kind == "status" else document(kind)
    documented = set(re.findall(r"`(\w+)`", MANUAL.read_text().partition("## JSON")[2].partition("\n## ")[0]))
    assert keys(found) - documented == set()


@pytest.mark.parametrize(
    ("kind", "found"),
    [
        *((kind, NOTHING) for kind in ("instances", "releases", "backups")),
        ("previews", {}),
        ("api_clients", {**CLIENTS, "api_clients": []}),
        ("dead_letters", {"one": [{"item": "web", "stdout_lines": []}]}),
    ],
)
def test_an_empty_result_is_an_empty_list(kind, found):
    assert document(kind, found)[kind] == []


def test_instances():
    found = document("instances")
    running, stopped = found["instances"]
    assert (running["host"], running["state"], running["started"]) == (
        "one",
        "active",
        "1970-01-01T00:01:00Z",
    )
    assert (stopped["running"], stopped["release"], stopped["started"]) == (False, None, None)
    assert (found["static_sites"], found["unreachable"]) == (["docs"], ["two"])
    first, heading, row, _ = report(SERVICES, "instances").splitlines()
    assert "no instances: docs." in first and heading.startswith("HOST") and "web@1" in row


def test_releases():
    found = [(one["release"], one["state"], one["hosts"]) for one in document("releases")["releases"]]
    assert found == [("aaa", "deployed", ["one"]), ("bbb", "rolled_back", []), ("aaa", None, [])]
    assert "bob  c2      rolled back" in report(SERVICES, "releases")


def test_backups():
    known, unknown = document("backups")["backups"]
    assert known["database"]["verification"] == {"time": "1970-01-12T11:46:40Z", "ok": True, "problem": None}
    assert (known["secret_store"]["current"], known["copy"]["bucket"]) == (True, "shop")
    assert [(one["host"], one["count"]) for one in known["volumes"]] == [("msk-app1", 3)]
    assert (unknown["database"], unknown["errors"]) == (None, ["no disk", "no disk"])
    text = report(BACKUPS, "backups")
    assert text.startswith("wit1:\nended (UTC)") and text.endswith("one:\nunknown: no disk\nunknown: no disk")


def test_dead_letters_are_told_from_other_output():
    letter = {"id": "1", "body": {"text": "a\u2028b {{ x }}"}}
    log = '{"event": "connected"}'
    lines = [log, *json.dumps(letter, indent=2).splitlines(), "", "{no JSON", '{"id": "2"}']
    found = document("dead_letters", {"one": [{"item": "web", "stdout_lines": lines}]})
    where = {"consumer": "web", "host": "one"}
    assert found == {"dead_letters": [letter | where, {"id": "2"} | where], "other_output": [log, "{no JSON"]}


def test_addresses():
    platform = {
        "public_names": ["example.org", "example.com"],
        "services": {
            "web": {"routes": ["/cart", "/"], "hostnames": []},
            "api": {"routes": ["/v1/"], "hostnames": ["api.example.org", "*.example.net"]},
            "worker": {"routes": [], "hostnames": []},
        },
    }
    assert service_addresses(platform, list(platform["services"]))[1:] == [
        "Addresses:",
        "  api  https://api.example.org/v1/",
        "  api  https://www.example.net/v1/",
        "  web  https://example.org/",
    ]
    assert service_addresses(platform, ["worker"]) == []
