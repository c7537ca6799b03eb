"""The logs of services: in the real journal of the hosts' Debian, and as lines of several hosts."""

import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.services import logs
from ansible_collections.tandem.platform.plugins.plugin_utils.output import logs as output

from tests.support.host_sandbox import on_host

NOW = 1_000_000


@pytest.fixture(scope="module")
def found(tmp_path_factory):
    folder = tmp_path_factory.mktemp("journal")
    shutil.copytree(Path(logs.__file__).parents[1], folder / "module_utils")
    shutil.copy(Path(__file__).with_name("journal_host.py"), folder)
    # journald does not start without control groups.
    command = on_host(
        folder, "--ro-bind", "/sys/fs/cgroup", "/sys/fs/cgroup", "python3", "/srv/journal_host.py"
    )
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=120)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def messages(read):
    return [entry["message"][:15] for entry in read["entries"]]


def test_services_are_merged_by_time(found):
    assert [entry["service"] for entry in found["all"]["entries"]] == ["web", "jobs", "web", "jobs"]
    assert messages(found["all"])[:3] == ["old a.c", "abc", "{{ 6 * 7 }} a.c"]
    assert not found["all"]["cut"]


def test_the_limit_keeps_the_last_lines(found):
    assert (found["two"]["entries"], found["two"]["cut"]) == (found["all"]["entries"][2:], True)
    assert found["none"]["entries"] == []


def test_since(found):
    assert found["since"]["entries"] == found["all"]["entries"][1:]
    assert found["later"]["entries"] == []


def test_grep_is_plain_text_and_comes_before_the_limit(found):
    assert (messages(found["grep"]), found["grep"]["cut"]) == (["old a.c", "{{ 6 * 7 }} a.c"], False)


def test_following_gets_each_line_once_also_the_first_one_of_a_service(found):
    assert messages(found["followed"]) == ["first new", "second new"]
    assert found["again"] == {"entries": [], "after": found["followed"]["after"], "cut": False}


def test_a_long_message_is_whole_and_does_not_control_the_terminal(found):
    first, second = logs.lines_of(found["all"]["entries"][-1], "one")
    assert " one jobs@1[" in first and first.endswith(r"]: red \xff\x1b]0;title")
    assert second == " " * first.index("red") + "second " + "x" * 5000


@pytest.mark.parametrize(
    ("program", "reason"),
    [
        ("echo 'no such namespace' >&2; exit 1", "no such namespace"),
        ("exec sleep 60", "limit it with --since"),
    ],
)
def test_an_unreadable_journal_is_an_error(tmp_path, monkeypatch, program, reason):
    (tmp_path / "journalctl").write_text(f"#!/bin/sh\n{program}\n")
    (tmp_path / "journalctl").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setattr(logs, "CALL_SECONDS", 0.2 if "sleep" in program else 60)
    with pytest.raises(logs.LogError, match=reason):
        logs.last(["web"], 5, NOW)


@pytest.mark.parametrize(
    ("since", "start"),
    [
        ("30m", NOW - 1800),
        ("1h", NOW - 3600),
        ("2d", NOW - 172800),
        ("999d", 0),
        ("1970-01-02 00:00:01", 86401),
    ],
)
def test_a_start_is_read(since, start):
    assert logs.start_of(since, NOW) == start


@pytest.mark.parametrize("since", ["yesterday", "1", "-1h", "1.5h", "1M", "2026-12-31 25:00", "{{ x }}"])
def test_another_start_is_refused_with_the_form(since):
    with pytest.raises(ValueError, match=r'30m, 1h, 2d, or as "2026-12-31 23:59:59", in UTC'):
        logs.start_of(since, NOW)


def test_hosts_are_merged_by_time():
    def entry(time):
        return {"time": time, "service": "web", "program": "web@1", "pid": 7, "message": f"at {time}"}

    hosts = {
        "a": {"entries": [entry(1), entry(3)], "cut": True},
        "b": {"entries": [entry(2.5)], "cut": False},
    }
    text = output.lines(hosts, "text")
    assert [line[0] for line in text] == ["a", "b", "a"]
    assert text[1] == "b | 1970-01-01T00:00:02+00:00 b web@1[7]: at 2.5"
    assert json.loads(output.lines(hosts, "json")[1]) == entry(2.5) | {
        "host": "b",
        "time": "1970-01-01T00:00:02.500000Z",
    }
    assert output.cut_off(hosts) == ["a: earlier lines are cut off after the last 2. Next: raise --lines"]
