"""What `tandem status` and `tandem redis` make of the agents' reports."""

import json
import time

import pytest
from ansible_collections.tandem.platform.plugins.module_utils import redis_status
from ansible_collections.tandem.platform.plugins.plugin_utils.output import redis

REPLICA = {"role": "replica", "copies": 2, "synced": True, "complete": True, "problem": "", "evicts": False}
PRIMARY = REPLICA | {"role": "primary", "used_bytes": 5 << 20, "max_bytes": 256 << 20}
VIEW = {"hosts": {"a": "10.0.0.1", "b": "10.0.0.2"}, "names": {"shop": "store"}}
SEEN = {
    "a": {"instances": {"store": REPLICA}, "stored": ["store", "old"]},
    "b": {"instances": {"store": PRIMARY}, "stored": ["store"]},
}


@pytest.mark.parametrize(
    ("copies", "line", "problem"),
    [
        ({"a": PRIMARY, "b": REPLICA}, "primary a, replica b; 5 of 256 MiB", ""),
        ({"a": PRIMARY | {"copies": 1, "synced": False}}, "primary a; 5", ""),
        ({"a": PRIMARY}, "primary a; 5", "one copy"),
        ({"a": PRIMARY, "b": REPLICA | {"complete": False}}, "primary a; 5", "one copy"),
        ({"a": PRIMARY | {"max_bytes": 6 << 20}, "b": REPLICA}, "5 of 6 MiB", "almost full"),
        ({"b": REPLICA | {"role": "waiting"}}, "NO PRIMARY", "no primary"),
    ],
)
def test_the_status(copies, line, problem):
    assert line in redis.in_short("shop", copies)
    assert [problem in text for text in redis.problems("shop", copies)] == [True] * bool(problem)


def plan(seen=SEEN, **request):
    return redis.plan({"service": "shop", "verb": "shell", "host": "", "confirm": ""} | request, VIEW, seen)


def test_commands_run_at_the_primary_and_deletions_everywhere():
    assert (plan()["problem"], plan()["name"], plan()["hosts"]) == ("", "store", ["b"])
    deletion = plan(service="old", verb="delete")
    assert (deletion["problem"], deletion["hosts"]) == ("", ["a", "b"])


@pytest.mark.parametrize(
    ("asked", "problem"),
    [
        ({"service": "shp"}, "write shop"),
        ({"verb": "import", "confirm": "yes"}, "confirm=shop"),
        ({"host": "c"}, "one of these hosts"),
        ({"verb": "promote", "host": "a"}, "has a primary, on b"),
        ({"verb": "promote", "seen": {"a": SEEN["a"]}}, "Name the host"),
        ({"verb": "delete"}, "in use"),
        ({"verb": "delete", "service": "store"}, "in use"),
        ({"verb": "delete", "service": "../postgresql"}, "No host has data"),
        ({"verb": "delete", "service": "old", "seen": {"a": SEEN["a"]}}, "b must answer"),
    ],
)
def test_a_wrong_request_is_refused(asked, problem):
    assert problem in plan(**asked)["problem"]


def test_an_earlier_report_does_not_end_a_wait(tmp_path):
    file = tmp_path / "status.json"
    for later, problems in ((-1, [redis_status.NO_AGENT]), (60, [])):
        file.write_text(json.dumps({"at": time.time() + later, "instances": {"shop": PRIMARY}}))
        assert redis_status.wait("synced", [], 0, file) == problems
