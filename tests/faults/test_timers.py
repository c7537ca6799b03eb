"""A timer on several hosts has one run for each moment, although a host dies during a run and comes back."""

import json

import pytest

from tests.support.cluster import is_promoted, primary, psql, wait_settled
from tests.support.hosts import DATA_HOSTS
from tests.support.playbook import ROOT, play
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("small")

VARIABLES = {
    "service_lease_seconds": 20,
    "services_override": {
        "hello": {
            "app": str(ROOT / "tests/e2e/apps/hello"),
            "hosts": "app",
            "instances": 1,
            "port": 5100,
            "routes": ["/hello/"],
            "database": {"name": "hello", "pool": 2, "migrate": ["hello", "migrate"]},
        },
        "hello-tick": {
            "part_of": "hello",
            "command": ["hello", "tick"],
            "schedule": "*-*-* *:*:00",
            "missed": "run",
            "environment": {"TICK_SECONDS": "6"},
        },
    },
}
RUNNING = "select host from tandem.timer_runs where outcome is null and expires_at > clock_timestamp()"
# The moments, with those that come twice: of the runs that succeeded, and of what the job did.
DONE = "select array_agg(moment order by moment) from tandem.timer_runs where outcome = 'succeeded'"
EFFECTS = "select array_agg(moment order by moment) from greetings where moment is not null"
RUNS = "select moment, host, token, started_at, finished_at, outcome from tandem.timer_runs order by token"


def ask(lab, sql):
    return psql(lab, primary(lab), sql, "hello")


def test_another_host_repeats_the_run_of_a_killed_one(lab, logs):
    play("site.yml", "-e", json.dumps(VARIABLES), log=logs / "timer.log")
    wait_settled(lab)
    wait(lambda: not ask(lab, RUNNING), 30, "a pause")
    wait(lambda: ask(lab, RUNNING), 90, "the beginning of a run")
    host, moment = ask(lab, RUNNING), ask(lab, "select max(moment) from tandem.timer_runs")
    lab.kill(host)
    (other,) = set(DATA_HOSTS) - {host}
    wait(lambda: is_promoted(lab, other), 30, "the failover")

    def succeeded(condition):
        sql = f"select host from tandem.timer_runs where outcome = 'succeeded' and {condition}"
        return psql(lab, other, sql, "hello")

    wait(lambda: succeeded(f"moment = '{moment}'") == other, 45, "the other host's run")
    lab.boot(host)
    wait_settled(lab)
    # The host that is back must find the record of the newest moment, and must not run it again.
    lab.run(host, "systemctl start hello-tick.service", timeout=90, check=True)
    wait(lambda: succeeded(f"moment > '{moment}'"), 90, "the next run")
    wait(lambda: not ask(lab, RUNNING), 30, "a pause")
    done = ask(lab, DONE)
    moments = done.strip("{}").split(",")
    assert len(set(moments)) == len(moments) > 1, ask(lab, RUNS)
    assert ask(lab, EFFECTS) == done, ask(lab, RUNS)
