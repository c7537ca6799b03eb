"""A process that may run only once on the platform: never two, and soon one again, whatever is lost.

A lease lasts a minute. So there are two such processes, and each fault shows something else at each of them.
"""

import shutil
import time
from itertools import pairwise
from typing import NamedTuple

import pytest

from tests.support.cluster import primary, psql, standby, wait_settled
from tests.support.hosts import APP_HOSTS, site
from tests.support.overrides import Overrides
from tests.support.playbook import ROOT
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("small")

PROGRAM = ROOT / "tests/e2e/apps/once"
LEASE_SECONDS = 60
UNAVAILABLE_SECONDS = 35
# Seen from outside: the program writes five lines a second, and on a busy machine fewer.
SLACK_SECONDS = 6
MOVE_SECONDS = 4 + SLACK_SECONDS


class Line(NamedTuple):
    at: float
    token: int
    host: str


def lines(lab, name, since):
    """Return what the program has written on the running hosts after a time, in order."""
    command = ["journalctl", f"--namespace={name}", "--quiet", "--output=cat", f"--since=@{int(since)}"]
    found = [
        Line(float(text.split()[2]), int(text.split()[1]), host)
        for host in filter(lab.running, APP_HOSTS)
        for text in lab.run(host, command).stdout.splitlines()
        if text.startswith("ran ")
    ]
    return sorted(line for line in found if line.at > since)


def running(lab, name="once", seconds=30):
    """Wait until the program runs; return a new line."""
    since = time.time()
    wait(lambda: lines(lab, name, since), seconds, f"a host that runs {name}")
    return lines(lab, name, since)[-1]


def pause(lab, before, name="once"):
    """Return the longest time for which nobody ran it since a line; there were never two."""
    running(lab, name)
    found = list(pairwise([before, *lines(lab, name, before.at)]))
    for earlier, later in found:
        assert later.token > earlier.token or (later.token, later.host) == (earlier.token, earlier.host)
    longest = max(later.at - earlier.at for earlier, later in found)
    print(f"nobody ran {name} for {longest:.1f} s")
    return longest


def place(lab, name, host):
    """Let this host run it, and the other one wait; return a new line."""
    lab.run(host, ["systemctl", "start", f"{name}@1"], check=True)
    if (holder := running(lab, name).host) != host:
        lab.run(holder, ["systemctl", "stop", f"{name}@1"], check=True)
        running(lab, name)
        lab.run(holder, ["systemctl", "start", f"{name}@1"], check=True)
    line = running(lab, name)
    assert line.host == host
    return line


def runner(lab, host):
    return lab.run(host, "systemctl show -P MainPID once@1").stdout.strip()


@pytest.fixture(scope="module")
def program(tmp_path_factory):
    """A copy of the program, which a test changes."""
    return shutil.copy(PROGRAM, tmp_path_factory.mktemp("once") / "once")


@pytest.fixture(scope="module")
def platform(program, logs):
    entry = {"hosts": "app", "command": ["once"], "run_on": "one_host"}
    return Overrides(logs, {"once": entry | {"app": str(program)}, "other": entry | {"app": str(PROGRAM)}})


def test_one_host_runs_it_and_the_other_one_waits(platform):
    platform.run("site")
    shown = platform.run("service", service="once", verb="ps").output
    assert "waiting: it runs on" in shown and "runs here" in shown


@pytest.mark.parametrize(
    ("name", "given"), [("deploy", {}), ("rollback", {}), ("service", {"verb": "restart"})]
)
def test_a_command_moves_it_at_once(lab, platform, program, name, given):
    if name == "deploy":
        program.write_text(f"{PROGRAM.read_text()}# another release\n")
    before = running(lab)
    platform.run(name, service="once", **given)
    assert running(lab).token > before.token
    assert pause(lab, before) < MOVE_SECONDS


def test_it_is_started_again_at_once_when_it_has_ended(lab):
    before = running(lab)
    lab.run(before.host, f"kill $(pgrep -P {runner(lab, before.host)})", check=True)
    wait(lambda: running(lab).token > before.token, 30, "another run")
    assert pause(lab, before) < MOVE_SECONDS


def test_a_frozen_runner_does_not_keep_its_process(lab):
    """systemd ends both before the lease ends, and starts the runner again."""
    before = running(lab)
    frozen = runner(lab, before.host)
    lab.run(before.host, ["kill", "-STOP", frozen], check=True)
    wait(lambda: runner(lab, before.host) not in (frozen, "0"), LEASE_SECONDS / 2, "another runner")
    assert pause(lab, before) < LEASE_SECONDS


def test_it_moves_when_its_host_dies_and_continues_during_a_failover(lab):
    lost, left = primary(lab), standby(lab)
    once, other = place(lab, "once", lost), place(lab, "other", left)
    lab.kill(lost)
    assert running(lab, seconds=2 * LEASE_SECONDS).host == left
    assert running(lab, "other").token == other.token
    assert pause(lab, other, "other") < SLACK_SECONDS
    lab.boot(lost)
    wait_settled(lab)
    assert pause(lab, once) < LEASE_SECONDS + 10 + SLACK_SECONDS


def test_it_moves_when_its_host_is_cut_off_and_stops_without_the_database(lab):
    leader, lost = primary(lab), standby(lab)
    once, other = place(lab, "once", lost), place(lab, "other", leader)
    psql(lab, leader, "alter role tandem_lease_other nologin")
    psql(
        lab,
        leader,
        "select pg_terminate_backend(pid) from pg_stat_activity where usename = 'tandem_lease_other'",
    )
    refused = time.time()
    lab.cut(site(lost))
    wait(lambda: running(lab, seconds=LEASE_SECONDS).host == leader, 2 * LEASE_SECONDS, "the other host")
    assert pause(lab, once) < LEASE_SECONDS + SLACK_SECONDS
    wait(lambda: not lines(lab, "other", time.time() - SLACK_SECONDS), what="the end of the other process")
    ran = lines(lab, "other", refused)[-1].at - refused
    assert UNAVAILABLE_SECONDS - SLACK_SECONDS < ran < LEASE_SECONDS
    psql(lab, leader, "alter role tandem_lease_other login")
    lab.heal()
    assert pause(lab, other, "other") < LEASE_SECONDS
    wait_settled(lab)


def test_it_moves_at_once_when_its_host_reboots(lab):
    before = place(lab, "once", standby(lab))
    lab.stop(before.host)
    lab.boot(before.host)
    assert running(lab).host != before.host
    assert pause(lab, before) < MOVE_SECONDS
