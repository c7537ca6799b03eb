"""A release that fails more requests on its first instance is rolled back. A rollback lasts until the code changes."""

import re

import pytest

from tests.support.cli import document, running_releases, tandem
from tests.support.hosts import APP_HOSTS, EDGES
from tests.support.instances import processes
from tests.support.notes_releases import NEXT, app_with, override
from tests.support.playbook import play, playbook
from tests.support.steady_requests import steady_requests

pytestmark = pytest.mark.lab("small")

# The first instance gets half of an edge's requests, so it has its failures after 20 s.
PER_SECOND, SECONDS, FAILURES = 20, 30, 10
SHORTEST_SECONDS = 10
# Requests that were on their way when the instance got no more, and those of a second between two readings.
MORE_FAILURES = 5
# Its health checks succeed, and every twentieth other request fails.
FAILING = """

import itertools

numbers = itertools.count(1)


@app.get("/sometimes")
def sometimes():
    return "", 200 if next(numbers) % 20 else 500
"""
DEPLOY = ("playbooks/deploy.yml", "-e", "service=notes")


@pytest.fixture(scope="module")
def first():
    """The release of the lab."""
    (release,) = running_releases("notes")
    return release


@pytest.fixture(scope="module")
def failing(tmp_path_factory):
    app = app_with(FAILING, tmp_path_factory.mktemp("failing"))
    return override(notes={"app": app, "canary": {"seconds": SECONDS, "failures": FAILURES}})


@pytest.fixture(scope="module")
def good(tmp_path_factory):
    app = app_with(NEXT, tmp_path_factory.mktemp("good"))
    return override(notes={"app": app, "canary": {"seconds": SHORTEST_SECONDS}})


def test_a_release_that_fails_some_requests_is_rolled_back(lab, logs, first, failing):
    with steady_requests(lab, "/sometimes", PER_SECOND) as statuses:
        run = playbook(*DEPLOY, failing, log=logs / "rejected.log")
    found = re.search(r"more requests fail: (\d+) of (\d+) requests failed", run.output)
    assert run.rc != 0 and found, run.output[-4000:]
    print(f"{found[0]}; statuses: {dict(statuses)}")
    seen = sum(count for status, count in statuses.items() if status >= 500 or not status)
    assert seen <= int(found[1]) <= FAILURES + MORE_FAILURES
    assert statuses.total() > len(EDGES) * PER_SECOND * SECONDS / 2
    assert running_releases("notes") == {first}


def test_the_rejected_release_is_not_deployed_with_the_platform(logs, first, failing):
    run = play("site.yml", "--tags=services", failing, log=logs / "after-rejection.log")
    assert "notes keeps release" in run.output
    assert running_releases("notes") == {first}


def test_without_failures_the_deployment_continues(logs, first, good):
    run = play(*DEPLOY, good, log=logs / "accepted.log")
    assert re.search(r"new release: (it got no requests|0 of \d+ requests failed)", run.output), run.output
    (release,) = running_releases("notes")
    assert release != first


def test_a_rollback_to_a_named_release_lasts(lab, logs, first, good):
    """No deployment of the same code restarts an instance."""
    (replaced,) = running_releases("notes")
    tandem("rollback", "notes", first, good, log=logs / "rollback.log")
    states = {
        one["release"]: one["state"] for one in document("releases", "notes")["releases"] if one["state"]
    }
    assert (states[first], states[replaced]) == ("deployed", "rolled_back"), states
    before = [processes(lab, host) for host in APP_HOSTS]
    for number in range(2):
        run = play("site.yml", "--tags=services", good, log=logs / f"after-rollback-{number}.log")
        assert "notes keeps release" in run.output
    assert not run.hosts_changed, run.changed_tasks()
    assert [processes(lab, host) for host in APP_HOSTS] == before


def test_deploying_the_service_by_name_ends_the_rollback(logs, good, browser):
    assert browser(None).ask("GET", "/next").status == 404
    play(*DEPLOY, good, "-e", "canary=false", log=logs / "by-name.log")
    assert browser(None).ask("GET", "/next").status == 200
    assert "keeps release" not in play("site.yml", "--check", "--tags=services", good).output
