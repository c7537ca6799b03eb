"""Three new hosts are deployed, lose a host, get deleted rows back, and get a release and its rollback.

CI runs this on every change, also on slow machines. `tests/faults` holds the platform to the promised times.
"""

import json
import re
import subprocess

import pytest

from tests.bench.machine import speed
from tests.support import exposure
from tests.support.backups import left_by_restore, restorable_moment, restored_schemas
from tests.support.cli import document, running_releases, tandem
from tests.support.cluster import primary, psql, wait_settled
from tests.support.hosts import APP_HOSTS, DATA_HOSTS, EDGES, of
from tests.support.notes_load import NotesLoad
from tests.support.notes_releases import NEXT, app_with, override
from tests.support.playbook import ROOT, play
from tests.support.secrets import SECRETS, generated
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("bare")

HOSTS = of("edge", "app", "data", "witness")
MOST_FORKS = 45
MOST_REQUESTS = 6  # to one host
# What a check run's own login, package metadata and journal may touch.
VOLATILE = (
    "/var/log/",
    "/var/lib/systemd/",
    "/home/ansible/.ansible",
    "/root/.ansible",
    "/var/cache/ldconfig",
)
PAUSE_SECONDS = 0.25  # between two writes
NICE = 10  # of a controller beside the load: elsewhere it is a machine of its own
FAILOVER_SECONDS = 12.0  # the promise of the profile `fast`
# These two depend on the processor, which hosts and clients share. They are for a machine of this `speed`.
SLACK_SECONDS, RESTORE_GAP_SECONDS = 2.0, 5.0
USUAL_MACHINE_SECONDS = 0.5


@pytest.fixture(scope="module")
def slowness():
    """How many times slower than the usual one this machine is; at least 1."""
    return max(1.0, speed() / USUAL_MACHINE_SECONDS)


@pytest.fixture
def users(lab, browser):
    """A user at each edge."""
    return [browser(lab.env()["hosts"][edge]["address"]) for edge in EDGES]


def new_files(lab, host):
    """Files on the host's disk that changed since /run/before was made."""
    command = ["find", "/", "-xdev", "-newer", "/run/before", "-not", "-type", "d"]
    paths = lab.run(host, command, check=True).stdout.splitlines()
    return [path for path in paths if not path.startswith(VOLATILE)]


def test_check_on_bare_hosts_predicts_and_touches_nothing(lab, logs):
    for host in HOSTS:
        lab.run(host, ["touch", "/run/before"], check=True)
    run = play("site.yml", "--check", "--diff", log=logs / "check-bare.log")
    for predicted in (
        "postgresql-17",
        "haproxy.cfg",
        "nginx.conf",
        "/etc/tandem/services/notes/revisions",
        "tandem-postgres",
    ):
        assert predicted in run.output, f"the prediction does not name {predicted}"
    assert all(run.changed[host] > 0 for host in HOSTS), run.hosts_changed
    assert {host: files for host in HOSTS if (files := new_files(lab, host))} == {}


def test_deploy(lab, logs):
    """On disks with Debian's packages, whose installation would take as long as all else."""
    lab.reset(*HOSTS, with_packages=True)
    play("site.yml", "--diff", log=logs / "deploy.log")
    wait_settled(lab)


def test_second_run_changes_nothing(logs):
    run = play("site.yml", log=logs / "second.log")
    assert not run.hosts_changed, run.changed_tasks()


def test_third_run_skips_all_sections(logs):
    """Processes and requests are counted, because they do not depend on the machine."""
    run = play("site.yml", "-vvv", log=logs / "third.log")
    assert not run.hosts_changed, run.changed_tasks()
    print(f"{run.forks} forks, requests: {dict(run.requests)}")
    assert 0 < run.forks <= MOST_FORKS
    assert 0 < max(run.requests.values()) <= MOST_REQUESTS


def test_check_on_converged_hosts_predicts_nothing(logs):
    run = play("site.yml", "--check", "--diff", "-e", "full_run=true", log=logs / "check-converged.log")
    assert not run.hosts_changed, run.changed_tasks()


def test_requests_through_each_edge(users, browser):
    for user in users:
        assert user.ask("POST", "/notes/", {"text": user.edge}).status == 201
        assert user.ask("GET", "/nothing-here").status == 404
        plain = user.ask("GET", "/notes/", scheme="http")
        assert plain.status in (301, 308) and plain.headers["location"].startswith("https://"), plain
    for user in [*users, browser(None)]:
        answer = user.ask("GET", "/notes/")
        assert answer.status == 200 and "x-request-id" in answer.headers, answer
        assert answer.json() == [user.edge for user in users]


def test_status(lab):
    """A new platform can have problems, such as a first backup that is still missing."""
    done = tandem("status", "--json", code=None)
    assert done.stdout, done.stderr
    status = json.loads(done.stdout)
    assert done.code == (2 if status["problems"] else 0), done.stderr
    assert {host["name"] for host in status["hosts"] if host["answers"]} == set(HOSTS)
    assert status["database"]["primary"] == primary(lab)
    states = {node["name"]: node["state"] for node in status["database"]["nodes"]}
    assert states == dict.fromkeys(DATA_HOSTS, "ok")
    assert status["backups"]
    (notes,) = status["services"]
    assert notes["running"] == notes["wanted"] == 2 * len(APP_HOSTS)


def test_instances_and_their_logs():
    instances = document("ps", "notes")["instances"]
    assert sorted(one["host"] for one in instances) == sorted(2 * APP_HOSTS)
    assert all(one["running"] and one["started"] and one["memory_bytes"] for one in instances), instances
    lines = tandem("logs", "notes", "--since", "1h", "--grep", "Listening at", "--json").stdout.splitlines()
    entries = [json.loads(line) for line in lines]
    assert {entry["host"] for entry in entries} == set(APP_HOSTS)
    assert all("Listening at" in entry["message"] for entry in entries)


def test_only_declared_ports_are_open(lab):
    for host in APP_HOSTS:
        assert exposure.undeclared_ports(lab, host) == set(), host


def test_no_write_is_lost_with_the_host_of_the_primary(lab, users, slowness):
    """The gap is that of the failover: a boot can overload a slow machine."""
    killed = primary(lab)
    with NotesLoad(lab, pause=PAUSE_SECONDS) as load:
        load.wait_for(10)
        lab.kill(killed)
        load.wait_for(10)
        gap = load.longest_gap()
        assert primary(lab) != killed
        lab.boot(killed)
        wait_settled(lab, 300)
        # The boot has queued this job. The command only waits for it.
        lab.run(killed, ["systemctl", "start", "tandem-serving.service"], timeout=300, check=True)
        wait(lambda: all(user.ask("GET", "/notes/").status == 200 for user in users), 120, "all edges")
        load.wait_for(10)
    print(f"write gap {gap:.1f} s on a machine with slowness {slowness:.1f}")
    assert load.lost_or_doubled() == []
    assert gap <= FAILOVER_SECONDS + SLACK_SECONDS * slowness


def test_the_rejoined_platform_is_converged(logs):
    run = play("site.yml", log=logs / "after-failover.log")
    assert not run.hosts_changed, run.changed_tasks()


def test_deleted_rows_are_restored_while_users_write(lab, logs, slowness):
    leading = primary(lab)
    notes = psql(lab, leading, "select id, text from note order by id", "notes").splitlines()
    moment = restorable_moment(lab)
    psql(lab, leading, "delete from note where id > 1", "notes")
    with NotesLoad(lab, pause=PAUSE_SECONDS) as load:
        words = ("restore", "--database", "notes", "--table", "note", "--to", moment, "-y")
        shown = tandem(*words, log=logs / "restore.log", nice=NICE).text
        load.wait_for(4)
    print(f"write gap {load.longest_gap():.1f} s")
    assert load.longest_gap() < RESTORE_GAP_SECONDS * slowness
    assert primary(lab) == leading
    assert left_by_restore(lab, leading) == ""
    assert restored_schemas(lab, leading, "notes").endswith("|f"), "the service must not read the copies"

    insertion, removal = re.findall(r"^ *((?:insert|drop)[^;]+;)", shown, re.MULTILINE)
    for statement in (insertion, removal):
        as_owner = ["psql", "-XAt", "-U", "notes_owner", "-d", "notes", "-c", statement]
        lab.run(leading, ["runuser", "-u", "postgres", "--", *as_owner], check=True)
    first = f"select id, text from note order by id limit {len(notes)}"
    assert psql(lab, leading, first, "notes").splitlines() == notes
    assert load.lost_or_doubled() == []
    assert restored_schemas(lab, leading, "notes") == ""


def test_a_release_and_its_rollback_fail_no_request(lab, logs, users, tmp_path):
    changed = override(notes={"app": app_with(NEXT, tmp_path)})
    with NotesLoad(lab, pause=PAUSE_SECONDS) as load:
        tandem("deploy", "notes", changed, log=logs / "release.log", nice=NICE)
        (released,) = running_releases("notes")
        assert {user.ask("GET", "/next").status for user in users} == {200}
        tandem("rollback", "notes", changed, log=logs / "rollback.log", nice=NICE)
        load.wait_for(4)
    assert load.failed == []
    assert load.lost_or_doubled() == []
    (earlier,) = running_releases("notes")
    assert {user.ask("GET", "/next").status for user in users} == {404}
    states = {
        one["release"]: one["state"] for one in document("releases", "notes")["releases"] if one["state"]
    }
    assert states == {earlier: "deployed", released: "rolled_back"}


def test_the_secret_store_is_private_and_not_in_the_repository():
    assert all(path.stat().st_mode & 0o077 == 0 for path in [SECRETS, *SECRETS.rglob("*.key")])
    assert subprocess.check_output(["git", "ls-files", SECRETS], cwd=ROOT) == b""


def test_no_secret_is_in_an_output_a_process_list_or_a_file_that_others_read(lab, logs):
    secrets = generated(SECRETS)
    assert len(secrets) > 8, secrets.keys()
    assert exposure.secrets_in_files(logs.glob("*.log"), secrets) == []
    for host in HOSTS:
        assert exposure.secrets_in_process_list(lab, host, secrets) == [], host
    for host in APP_HOSTS:
        assert exposure.secrets_readable_by_others(lab, host, secrets) == [], host
