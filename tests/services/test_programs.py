"""Programs that know nothing of the platform: Node.js with one database host, Celery, a bot without a port."""

import itertools
import json
import threading
import time

import pytest

from tests.support.cluster import primary, psql, wait_settled
from tests.support.hosts import APP_HOSTS, BROKERS
from tests.support.playbook import ROOT, playbook

pytestmark = pytest.mark.full

NAME, OLD_NAME = "notes.tandem.test", "www.notes.tandem.test"
APPS = ROOT / "tests/e2e/apps"
ENTRIES = {
    "notes": {
        "app": str(APPS / "notes"),
        "hosts": "app",
        "port": 5110,
        "command": ["/usr/bin/node", "server.js"],
        "packages": ["nodejs"],
        "jit": True,
        "health": "tcp",
        "hostnames": [NAME],
        "redirect_from": [OLD_NAME],
        "routes": ["/app/"],
        "strip_prefix": True,
        "database": {"pool": 2, "local_port": True, "migrate": ["notes-migrate"]},
    },
    "tasks": {
        "app": str(APPS / "tasks"),
        "hosts": "app",
        "command": ["celery", "--app", "tasks", "worker", "--concurrency", "1"],
        "broker": "own",
        "database": {"pool": 2, "migrate": ["tasks", "migrate"]},
    },
    "bot": {"app": str(APPS / "bot"), "hosts": "app", "command": ["bot"]},
}
SWITCHOVER_SECONDS = 10  # 3 s are promised for writes; here all services connect again on a small machine
TASKS = 60
DOWN_SECONDS = 10


@pytest.fixture(scope="module")
def programs(logs):
    """Deploy the programs; the last test removes them."""
    entries = json.dumps({"services_override": ENTRIES})
    run = playbook("site.yml", "-e", entries, log=logs / "programs-added.log")
    assert run.rc == 0, run.output[-4000:]
    again = playbook("site.yml", "-e", entries, log=logs / "programs-again.log")
    assert not again.hosts_changed, again.changed_tasks()
    return entries


@pytest.fixture
def notes(lab, browser, programs):
    """Clients of the Node.js program, one for each edge."""
    clients = [browser(edge) for edge in lab.env()["edges"]]
    for client in clients:
        client.name = NAME
    return clients


def test_paths_and_host_names(notes):
    for client in notes:
        shown = client.ask("GET", "/app/a/b?c=d")
        assert shown.json() == {"path": "/a/b?c=d", "prefix": "/app", "built": True}, shown
        assert client.ask("GET", "/app/.well-known/tandem/health/notes").status == 404
        client.name = OLD_NAME
        moved = client.ask("GET", "/app/a?c=d")
        assert (moved.status, moved.headers["location"]) == (308, f"https://{NAME}/app/a?c=d")


def test_reads_go_to_the_standby(notes):
    assert notes[0].ask("POST", "/app/").status == 200
    assert notes[0].ask("GET", "/app/count").json()["standby"] is True


def test_a_client_that_accepts_one_host_follows_a_switchover(lab, notes):
    """It loses no stored note, and stores notes again soon after the primary has moved."""
    stored, stop = [], threading.Event()

    def store():
        while not stop.is_set():
            answer = notes[0].ask("POST", "/app/")
            if answer.status == 200:
                stored.append((time.monotonic(), int(answer.json()["id"])))

    writer = threading.Thread(target=store)
    before = primary(lab)
    writer.start()
    try:
        time.sleep(3)
        run = playbook("playbooks/postgres_switchover.yml")
        assert run.rc == 0, run.output[-4000:]
        time.sleep(5)
    finally:
        stop.set()
        writer.join()
    wait_settled(lab)
    assert primary(lab) != before
    gap = max(later - earlier for (earlier, _), (later, _) in itertools.pairwise(stored))
    print(f"{len(stored)} notes stored, longest interruption {gap:.1f} s")
    assert gap < SWITCHOVER_SECONDS
    found = psql(lab, primary(lab), "select id from notes", "notes").split()
    assert {number for _, number in stored} <= {int(number) for number in found}


def test_no_task_is_lost_while_the_nodes_of_the_broker_stop(lab, programs):
    sent = 0
    for host in BROKERS:
        lab.run(host, ["systemctl", "kill", "--signal=KILL", "tandem-rabbitmq.service"]).check_returncode()
        lab.run(host, ["systemctl", "stop", "tandem-rabbitmq.service"], timeout=90).check_returncode()
        try:
            command = json.dumps({"service": "tasks", "command": ["tasks", "send", str(sent), str(TASKS)]})
            run = playbook("playbooks/run.yml", "-e", programs, "-e", command)
            assert run.rc == 0 and f"sent {TASKS}" in run.output, run.output[-4000:]
            sent += TASKS
            time.sleep(DOWN_SECONDS)
        finally:
            lab.run(host, ["systemctl", "start", "tandem-rabbitmq.service"], timeout=180).check_returncode()
        wait_for_tasks(lab, sent)
    kinds = ["rabbitmqctl", "--silent", "list_queues", "--vhost", "tasks", "name", "type"]
    assert "celery\tquorum" in lab.run(BROKERS[0], kinds, timeout=60).stdout


def wait_for_tasks(lab, count):
    """Wait until the workers have stored all numbers."""
    end = time.monotonic() + 120
    while (stored := int(psql(lab, primary(lab), "select count(*) from numbers", "tasks"))) < count:
        assert time.monotonic() < end, f"{stored} of {count} tasks are done"
        time.sleep(1)


def test_a_program_without_a_port(lab, programs):
    for host in APP_HOSTS:
        assert lab.run(host, ["systemctl", "is-active", "bot@1"]).stdout.strip() == "active"
        log = lab.run(host, ["journalctl", "--namespace=bot", "-t", "bot@1", "-o", "cat", "-n", "1"]).stdout
        assert log.strip() == f"polled on {host}"


def test_removed_programs_leave_only_data(lab, browser, programs, logs):
    run = playbook("site.yml", log=logs / "programs-removed.log")
    assert run.rc == 0, run.output[-4000:]
    assert "apt-get remove nodejs" in run.output
    assert "rabbitmqctl delete_vhost 'tasks'" in run.output
    client = browser(lab.env()["edges"][0])
    client.name = NAME
    assert client.ask("GET", "/app/").status != 200
    for host in APP_HOSTS:
        ports = lab.run(host, ["ss", "-Hltn", "sport", "=", ":6432"]).stdout
        assert ports.strip() == ""
