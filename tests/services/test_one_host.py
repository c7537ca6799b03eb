"""A process that may run only once on the platform: never two, and soon one again, whatever is lost."""

import json
import time
from itertools import pairwise

import pytest

from tests.support.cluster import wait_settled
from tests.support.hosts import APP_HOSTS, site
from tests.support.playbook import ROOT, playbook

pytestmark = pytest.mark.full

ENTRY = {"app": str(ROOT / "tests/e2e/apps/once"), "hosts": "app", "command": ["once"], "run_on": "one_host"}
LEASE_SECONDS = 60
# Seen from outside: the program writes five lines a second, and on a busy machine fewer.
SLACK_SECONDS = 6


def deploy(name, logs, **changes):
    entries = json.dumps({"services_override": {"once": ENTRY | changes}})
    return playbook("site.yml", "-e", entries, log=logs / f"one-host-{name}.log")


def runs(lab):
    """Return the runs of the program on all hosts in the order of their tokens: token, first and last line, host."""
    found = {}
    for host in APP_HOSTS:
        if not lab.running(host):
            continue
        command = ["journalctl", "--namespace=once", "--output=cat", "--grep=^ran "]
        for line in lab.run(host, command, timeout=60).stdout.splitlines():
            _, token, moment = line.split()
            first, last, _ = found.get(int(token), (float(moment), 0.0, host))
            found[int(token)] = (first, max(last, float(moment)), host)
    return [(token, *found[token]) for token in sorted(found)]


def holder(lab, seconds=90.0):
    """Return the host that runs it now, when one does."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        last = runs(lab)[-1:]
        if last and time.time() - last[0][2] < SLACK_SECONDS:
            return last[0][3]
        time.sleep(1)
    raise AssertionError(f"nobody runs it: {runs(lab)[-5:]}")


def gaps(lab):
    """Return how long nobody ran it between its runs; there are never two."""
    found = runs(lab)
    overlaps = [pair for pair in pairwise(found) if pair[1][1] <= pair[0][2]]
    assert not overlaps, overlaps
    return [round(later[1] - earlier[2], 1) for earlier, later in pairwise(found)]


@pytest.fixture(scope="module")
def once(lab, logs):
    """Deploy it; afterwards the platform is as it was."""
    run = deploy("added", logs)
    assert run.rc == 0, run.output[-4000:]
    again = deploy("again", logs)
    assert not again.hosts_changed, again.changed_tasks()
    yield
    run = playbook("site.yml", log=logs / "one-host-removed.log")
    assert run.rc == 0, run.output[-4000:]


def test_a_deployment_moves_it_at_once(lab, logs, once):
    holder(lab)
    before = len(gaps(lab))
    run = deploy("changed", logs, environment={"GREETING": "hello"})
    assert run.rc == 0, run.output[-4000:]
    holder(lab)
    during = gaps(lab)[before:]
    print(f"nobody ran it during a deployment for {during} s")
    assert during and max(during) < SLACK_SECONDS + 4


def test_another_host_takes_over_when_its_host_dies(lab, once):
    lost = holder(lab)
    lab.kill(lost)
    time.sleep(10)  # its last line is not of the present any more
    assert holder(lab, 2 * LEASE_SECONDS) != lost
    lab.boot(lost)
    lab.wait(lost)
    wait_settled(lab)
    gap = gaps(lab)[-1]
    print(f"nobody ran it after the loss of {lost} for {gap} s")
    assert gap < LEASE_SECONDS + 10 + SLACK_SECONDS


def test_it_is_stopped_where_nobody_can_renew_the_lease(lab, once):
    lost = holder(lab)
    lab.cut(site(lost))
    try:
        deadline = time.monotonic() + 2 * LEASE_SECONDS
        while runs(lab)[-1][3] == lost:
            assert time.monotonic() < deadline, runs(lab)[-3:]
            time.sleep(1)
        # If the primary was cut off, too, it is the other site's now.
        time.sleep(10)
    finally:
        lab.heal()
    wait_settled(lab)
    gap = gaps(lab)[-1]
    print(f"nobody ran it after {site(lost)} was cut off for {gap} s")
    assert gap < LEASE_SECONDS + SLACK_SECONDS


def test_a_frozen_runner_does_not_keep_its_process(lab, once):
    """systemd ends both before the lease ends, and starts the runner again."""
    host = holder(lab)

    def pid():
        command = ["systemctl", "show", "--property=MainPID", "--value", "once@1.service"]
        return lab.run(host, command).stdout.strip()

    frozen = pid()
    lab.run(host, ["kill", "-STOP", frozen]).check_returncode()
    deadline = time.monotonic() + LEASE_SECONDS / 2
    while pid() in (frozen, "0"):
        assert time.monotonic() < deadline
        time.sleep(0.5)
    holder(lab)
    gaps(lab)


def test_waiting_hosts_are_no_fault(lab, once):
    given = {"services_override": {"once": ENTRY}, "service": "once", "verb": "ps"}
    shown = playbook("playbooks/service.yml", "-e", json.dumps(given)).output
    assert "waiting: it runs on" in shown and "runs here" in shown
