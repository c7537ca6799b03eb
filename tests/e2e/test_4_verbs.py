"""Services are looked at and acted on by their names in the catalog."""

import json
import signal
import subprocess
import time

import pytest

from tests.support.hosts import APP_HOSTS, EDGES
from tests.support.playbook import INVENTORY, ROOT, playbook

pytestmark = pytest.mark.full


def act(verb, *options, service="orders"):
    run = playbook("playbooks/service.yml", "-e", f"service={service}", "-e", f"verb={verb}", *options)
    assert run.rc == 0, run.output[-4000:]
    return run


def state(lab, host, unit):
    return lab.run(host, ["systemctl", "is-active", unit]).stdout.strip()


def test_ps_shows_every_instance():
    lines = act("ps").output.splitlines()
    for host in APP_HOSTS:
        rows = [line for line in lines if host in line and "active" in line]
        assert len(rows) == 2, (host, rows)
        assert not [row for row in rows if "out of date" in row]


def test_logs_follow_what_is_written(browser):
    browser(None).ask("GET", "/orders")
    lines = act("logs", "-e", "lines=1", "-e", "follow=4").output.splitlines()
    assert {line.split(" | ")[0] for line in lines if " | " in line} == set(APP_HOSTS)


def test_stop_and_start_on_one_host(lab):
    act("stop", "--limit", APP_HOSTS[-1])
    assert state(lab, APP_HOSTS[-1], "orders@1") == "inactive"
    assert state(lab, APP_HOSTS[0], "orders@1") == "active"
    act("start", "--limit", APP_HOSTS[-1])
    assert [state(lab, APP_HOSTS[-1], f"orders@{i}") for i in (1, 2)] == ["active", "active"]


@pytest.mark.parametrize(
    ("service", "verb", "said"), [("nobody", "ps", "digest, frontend"), ("orders", "explode", "Verbs: ps")]
)
def test_what_is_unknown_is_refused_with_what_there_is(service, verb, said):
    run = playbook("playbooks/service.yml", "-e", f"service={service}", "-e", f"verb={verb}")
    assert run.rc != 0
    assert said in run.output


def test_a_command_runs_once_in_the_service_s_environment():
    given = {"service": "users", "command": ["users", "--help"]}
    run = playbook("playbooks/run.yml", "-e", json.dumps(given))
    assert run.rc == 0, run.output[-4000:]
    assert run.output.count("usage:") == 1


def test_a_second_deployment_is_refused_until_the_first_one_ends(lab, logs):
    """The first one is stopped in the middle, then killed."""
    command = ["ansible-playbook", f"-i{INVENTORY}", "playbooks/deploy.yml", "-e", "service=orders"]
    log = logs / "locked.log"
    with (
        log.open("w") as output,
        subprocess.Popen(command, cwd=ROOT, stdout=output, stderr=output, stdin=subprocess.DEVNULL) as first,
    ):
        # The play after the one that locks.
        while first.poll() is None and "no other component needs a change" not in log.read_text():
            time.sleep(0.2)
        assert first.poll() is None, log.read_text()
        first.send_signal(signal.SIGSTOP)
        try:
            second = playbook("playbooks/deploy.yml", "-e", "service=orders")
        finally:
            first.kill()
    assert second.rc != 0 and "has been deploying orders for" in " ".join(second.output.split())
    again = playbook("playbooks/deploy.yml", "-e", "service=orders")
    assert again.rc == 0, again.output[-4000:]


def test_maintenance_of_one_service(lab, browser):
    def statuses():
        return {
            tuple(shop.ask("GET", path).status for path in ("/users/me", "/products/1")) for shop in shops
        }

    shops = [browser(lab.env()["hosts"][name]["address"]) for name in EDGES]
    try:
        run = playbook("playbooks/maintenance.yml", "-e", "state=on", "-e", "service=users")
        assert run.rc == 0, run.output[-3000:]
        run = playbook("playbooks/site.yml")
        assert run.rc == 0, run.output[-3000:]
        assert "In maintenance, so not tested" in run.output
        assert statuses() == {(503, 200)}
        assert "The shop will be back soon" in shops[0].ask("GET", "/users/me", Accept="text/html").text
    finally:
        run = playbook("playbooks/maintenance.yml", "-e", "state=off")
    assert run.rc == 0, run.output[-3000:]
    assert statuses() == {(401, 200)}
