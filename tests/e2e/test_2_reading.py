"""The commands that only read, with JSON, on the deployed shop."""

import json
import subprocess
import sys
import time

import pytest

from tests.support.cluster import primary
from tests.support.hosts import APP_HOSTS, DATA_HOSTS, WITNESS
from tests.support.playbook import INVENTORY, ROOT


def tandem(*words):
    command = [sys.executable, "-m", "tandem_cli", *words, f"--inventory={INVENTORY}"]
    return subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True)


def printed(*words):
    done = tandem(*words)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_status(lab):
    """A new platform can have problems, such as a first backup that is still missing."""
    done = tandem("status", "--json")
    status = json.loads(done.stdout)
    assert done.returncode == (2 if status["problems"] else 0), done.stderr
    assert {host["name"] for host in status["hosts"] if host["answers"]} >= {*APP_HOSTS, WITNESS}
    assert status["database"]["primary"] == primary(lab)
    assert {node["name"]: node["state"] for node in status["database"]["nodes"]} == dict.fromkeys(
        DATA_HOSTS, "ok"
    )
    assert status["broker"]["quorum"] and status["backups"]
    (orders,) = (service for service in status["services"] if service["name"] == "orders")
    assert orders["running"] == orders["wanted"] > 0
    assert f"primary {primary(lab)}; standby " in tandem("status").stdout


def test_instances_and_releases(lab):
    instances = json.loads(printed("ps", "orders", "--json"))["instances"]
    assert {one["host"] for one in instances} == set(APP_HOSTS)
    assert all(one["running"] and one["started"] and one["memory_bytes"] for one in instances)
    releases = json.loads(printed("releases", "orders", "--json"))["releases"]
    assert {one["release"] for one in releases if one["state"] == "deployed"} == {instances[0]["release"]}


@pytest.mark.parametrize(
    ("words", "key", "has_items"),
    [
        ("backups", "backups", True),
        ("config", "catalog", True),
        ("secrets list", "secrets", True),
        ("api-clients", "api_clients", True),
        ("preview", "previews", False),
    ],
)
def test_a_list(lab, words, key, has_items):
    assert bool(json.loads(printed(*words.split(), "--json"))[key]) == has_items


def test_doctor(lab):
    done = tandem("doctor", "--json")
    found = json.loads(done.stdout)
    assert found["unreachable"] == []
    assert bool(done.returncode) == any(one["level"] in ("error", "danger") for one in found["findings"])


def test_logs(lab, browser):
    for path in ("/orders", "/users/me"):
        browser(None).ask("GET", path)
    time.sleep(1)
    words = ("logs", "orders", "users", "--since", "1h", "--grep", '"request_id"')
    entries = [json.loads(line) for line in printed(*words, "--json").splitlines()]
    assert {entry["service"] for entry in entries} == {"orders", "users"}
    assert all('"request_id"' in entry["message"] for entry in entries)
    assert entries == sorted(entries, key=lambda entry: entry["time"])
    done = tandem("logs", "orders", "users", "--since", "1d", "--lines", "1")
    assert {line.split(" | ")[0] for line in done.stdout.splitlines()} == set(APP_HOSTS)
    assert "earlier lines are cut off" in done.stderr
    assert printed("logs", "--since", "1h", "--grep", "{{ no such line }}") == ""
