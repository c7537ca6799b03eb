"""Programs that know nothing of the platform get what their entries name, and with `isolation` nothing else.

Node.js with one database host, Celery, a bot without a port, extensions of Postgres, and a bucket.
"""

import json
import time
from itertools import pairwise

import pytest
import yaml

from lab.world import s3
from tests.support.backups import backups, pgbackrest
from tests.support.cluster import primary, psql, wait_settled
from tests.support.hosts import APP_HOSTS, BROKERS, WITNESS
from tests.support.overrides import Overrides
from tests.support.playbook import ROOT
from tests.support.repeated import repeated
from tests.support.s3_store import on_world
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("small")

NAME, OLD_NAME = "memos.tandem.test", "www.memos.tandem.test"
APPS = ROOT / "tests/e2e/apps"
PROBE = ROOT / "tests/support/isolation_probe.py"
S3_PORT = 9001
BOT = {"app": str(APPS / "bot"), "hosts": "app", "command": ["bot"], "valkey": True, "broker": "own"}
PLACES = {"app": str(APPS / "needs/store"), "hosts": "app", "command": ["store"]}
DATABASE = {"pool": 2, "extensions": ["postgis", "uuid-ossp"], "init": [str(APPS / "needs/places.sql")]}
NEAREST = "select id from places order by meaning <-> '[3,2,2]' limit 1"
DISTANCE = "select round(st_distance(a.place::geography, b.place::geography) / 1000) from places a, places b"
SWITCHOVER_SECONDS = 10  # 3 s are promised for writes; here all services connect again on a small machine
TASKS = 60


def entries(store):
    """Return the entries. `store`: address and port of the S3 store."""
    return {
        "memos": {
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
            "networks": ["app-net"],
        },
        "tasks": {
            "app": str(APPS / "tasks"),
            "hosts": "app",
            "command": ["celery", "--app", "tasks", "worker", "--concurrency", "1"],
            "broker": "own",
            "database": {"pool": 2, "migrate": ["tasks", "migrate"]},
        },
        "bot": BOT | {"networks": ["app-net"], "connects": [store]},
        "places": PLACES
        | {"bucket": "uploads", "database": DATABASE | {"extensions": ["vector", *DATABASE["extensions"]]}},
        "once": {"app": str(APPS / "once"), "hosts": "app", "command": ["once"], "run_on": "one_host"}
        | {"calls": ["memos"]},
    }


@pytest.fixture(scope="module")
def platform(lab, tmp_path_factory, logs):
    """Run an S3 store on `world`, and provide its secret key."""
    folder = tmp_path_factory.mktemp("s3")
    with on_world(lab, folder, S3_PORT) as (endpoint, ca):
        bucket = {"endpoint": endpoint, "bucket": "needs", "access_key_id": s3.KEY_ID, "ca": str(ca)}
        variables = {
            "platform_buckets": {"uploads": bucket},
            "platform_firewall": {"operators": ["0.0.0.0/0", "::/0"], "isolation": True},
        }
        made = Overrides(logs, entries(endpoint.removeprefix("https://")), variables)
        key = folder / "secret"
        key.write_text(s3.SIGNING_KEY)
        made.run(
            "secrets", step="set", service="platform_buckets", secret="uploads_secret_key", file=str(key)
        )
        yield made


@pytest.fixture(scope="module")
def network(platform):
    """What the platform says that services may connect to."""
    lines = platform.run("config", view="network").output.partition("TASK [Print]")[2].splitlines()
    return yaml.safe_load("\n".join(line for line in lines[2:] if line.startswith(" ")))["msg"]["network"]


@pytest.fixture
def memos(lab, browser):
    """Clients of the Node.js program, one for each edge."""
    clients = [browser(edge) for edge in lab.env()["edges"]]
    for client in clients:
        client.name = NAME
    return clients


def said(lab, host, name):
    return lab.run(host, ["journalctl", f"--namespace={name}", "-t", f"{name}@1", "-o", "cat"]).stdout


def places(target):
    """Return the addresses and ports of a target; on the own host those of the first instance."""
    port = int(target["ports"].partition("-")[0])
    addresses = [item.partition("/")[0] for item in target["addresses"]] or ["127.0.0.1", "127.0.0.2"]
    return [(address, port) for address in addresses]


def check_extensions(lab):
    leader = primary(lab)
    assert psql(lab, leader, NEAREST, "places") == "2"
    assert int(psql(lab, leader, f"{DISTANCE} where a.id = 1 and b.id = 2", "places")) in range(600, 680)


def test_they_are_deployed_once(platform):
    platform.run("site")
    platform.check_unchanged()


def test_paths_and_host_names(memos):
    for client in memos:
        shown = client.ask("GET", "/app/a/b?c=d")
        assert shown.json() == {"path": "/a/b?c=d", "prefix": "/app", "built": True}, shown
        assert client.ask("GET", "/app/.well-known/tandem/health/memos").status == 404
        client.name = OLD_NAME
        moved = client.ask("GET", "/app/a?c=d")
        assert (moved.status, moved.headers["location"]) == (308, f"https://{NAME}/app/a?c=d")


def test_reads_go_to_the_standby(memos):
    assert memos[0].ask("POST", "/app/").status == 200
    assert memos[0].ask("GET", "/app/count").json()["standby"] is True


@pytest.mark.parametrize("host", APP_HOSTS)
def test_programs_without_a_port_run_and_one_stores_in_its_bucket(lab, host):
    assert f"polled on {host}" in said(lab, host, "bot")
    wait(lambda: f"stored by {host}" in said(lab, host, "places"), what="an object in the bucket")


@pytest.mark.parametrize("host", APP_HOSTS)
def test_each_service_reaches_what_it_may_and_nothing_else(lab, network, host):
    assert all("memos" in network["connections"][name].split(", ") for name in ("bot", "once"))
    world = lab.env()["hosts"]["world"]["address"]
    store = f"{world}:{S3_PORT}"
    targets = {name: places(target) for name, target in network["targets"].items()} | {
        store: [(world, S3_PORT)]
    }
    pairs = [(name, place) for name, found in targets.items() for place in found]
    wanted = {
        "users": ["root", *(f"svc-{name}" for name in network["connections"])],
        "targets": [place for _, place in pairs],
    }
    done = lab.run(host, ["python3", "-c", PROBE.read_text()], input=json.dumps(wanted), timeout=300)
    assert done.returncode == 0, done.stderr
    reached = {user: {pairs[number] for number in found} for user, found in json.loads(done.stdout).items()}
    # Not every service has a call listener, and not every component an address of each kind.
    listening = reached.pop("root")
    assert {name for name, _ in listening} == targets.keys()
    for name, text in network["connections"].items():
        allowed = {name, *text.replace("bucket uploads", store).split(", ")}
        expected = {(target, place) for target, place in listening if target in allowed}
        assert reached[f"svc-{name}"] == expected, name


def test_the_platform_is_well_and_lists_what_was_refused(lab, platform):
    """The pairs that the last test tried, and one that was tried more often."""
    attempt = "import socket; socket.socket().connect_ex(('127.0.0.1', 5000))"
    for _ in range(10):
        lab.run(APP_HOSTS[0], ["python3", "-c", attempt], user="svc-tasks")
    shown = platform.run("status").output
    assert "tasks to 127.0.0.1:5000" in shown and "to allow it: calls: [notes]" in shown


def test_a_client_that_accepts_one_host_follows_a_switchover_and_extensions_work_on_both_nodes(
    lab, platform, memos
):
    """The client loses no stored note, and stores notes again soon after the primary has moved."""

    def store(path):
        answer = memos[0].ask("POST", path)
        return answer.status == 200 and (time.monotonic(), int(answer.json()["id"]))

    def wait_for_notes(answers):
        first = len(answers)
        wait(lambda: sum(map(bool, answers[first:])) >= 10, 30, "further notes")

    check_extensions(lab)
    before = primary(lab)
    with repeated(store, ["/app/"]) as answers:
        wait_for_notes(answers["/app/"])
        platform.run("postgres_switchover")
        wait_for_notes(answers["/app/"])
    wait_settled(lab)
    assert primary(lab) != before
    check_extensions(lab)
    stored = list(filter(None, answers["/app/"]))
    gap = max(later - earlier for (earlier, _), (later, _) in pairwise(stored))
    print(f"{len(stored)} notes stored, longest interruption {gap:.1f} s")
    assert gap < SWITCHOVER_SECONDS
    found = psql(lab, primary(lab), "select id from notes", "memos").split()
    assert {number for _, number in stored} <= set(map(int, found))


def test_celery_loses_no_task_without_the_node_of_its_host(lab, platform):
    """`run` uses the first host, whose own node is the first in its BROKER_URL."""
    host, unit = APP_HOSTS[0], "tandem-rabbitmq.service"
    lab.run(host, f"systemctl kill --signal=KILL {unit} && systemctl stop {unit}", timeout=90, check=True)
    run = platform.run("run", service="tasks", command=["tasks", "send", "0", str(TASKS)])
    assert f"sent {TASKS}" in run.output
    lab.run(host, ["systemctl", "start", unit], timeout=180, check=True)
    count = "select count(*) from numbers"
    wait(lambda: int(psql(lab, primary(lab), count, "tasks")) == TASKS, 120, "all tasks")
    kinds = ["rabbitmqctl", "--silent", "list_queues", "--vhost", "tasks", "name", "type"]
    assert "celery\tquorum" in lab.run(BROKERS[0], kinds).stdout


def test_a_backup_with_extensions_is_verified(lab):
    """The witness restores it, and reads every table and index."""
    lab.run(WITNESS, "systemctl start tandem-backup", timeout=600, check=True)
    # The job takes a backup only when one is due, so its newest one can be older than the extensions.
    pgbackrest(lab, "--type=diff", "backup")
    lab.run(WITNESS, "systemctl start tandem-backup", timeout=600, check=True)
    label = backups(lab)[-1]["label"]
    log = lab.run(WITNESS, "journalctl -u tandem-backup -o cat").stdout
    assert f"{label}: sound, " in log, log[-4000:]


def test_a_key_that_is_refused_stops_the_run(platform):
    bucket = platform.variables["platform_buckets"]["uploads"] | {"access_key_id": "OTHER"}
    run = platform.attempt("site", platform_buckets={"uploads": bucket})
    assert run.rc != 0
    assert "platform_buckets.uploads: can't list objects in needs" in run.output
    assert "status 403" in run.output


def test_what_is_removed_leaves_only_data_and_is_named(lab, platform, memos):
    platform.services = {"bot": BOT, "places": PLACES | {"database": DATABASE}}
    platform.variables = {}
    shown = platform.run("site").output
    for advice in ("apt-get remove nodejs", "rabbitmqctl delete_vhost 'tasks'", "drop extension"):
        assert advice in shown
    check_extensions(lab)
    assert memos[0].ask("GET", "/app/").status != 200
    for host in APP_HOSTS:
        assert not lab.run(host, "ss -Hltn sport = :6432", check=True).stdout.strip()
        assert lab.run(host, "test -e /etc/tandem/buckets").returncode == 1
