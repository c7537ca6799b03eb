"""Images with the habits of real ones run twice on each host, are released and rolled back, and lose a host."""

import base64
import json
import threading
import time
import uuid
from contextlib import contextmanager

import pytest

from tests.support import image_base, images, registry
from tests.support.cluster import primary, psql, wait_settled
from tests.support.hosts import APP_HOSTS
from tests.support.image_habits import KINDS, PACKAGES
from tests.support.playbook import ROOT, playbook
from tests.support.secrets import secret

pytestmark = pytest.mark.full

PORTS = {kind: 5500 + 10 * number for number, kind in enumerate(KINDS)}
PAGES = {kind: f"/{kind}/" for kind in KINDS}
TABLES = {"rails": "notes", "fpm": "notes", "spring": "notes", "miniflux": "categories"}
LOCK = ROOT / "images.lock"
AFTER_SECONDS = 45


class Store:
    """The images, with tags in a registry."""

    def __init__(self, running, folder, logs):
        self.registry, self.folder, self.logs = running, folder, logs
        self.services = {
            kind: {
                "image": f"{running.address}/habits:{kind}",
                "hosts": "app",
                "instances": 2,
                "port": PORTS[kind],
            }
            | {"routes": [PAGES[kind]], "strip_prefix": True, **KINDS[kind].entry}
            for kind in KINDS
        }
        jobs = {"part_of": "rails", "command": ["./bin/jobs"], "same_user": True, "database": {"pool": 1}}
        self.services["rails-jobs"] = jobs

    def push(self, release):
        """Push each image with a file /release."""
        below = image_base.layer(PACKAGES)
        for name, kind in KINDS.items():
            place = self.folder / f"{name}-{release}"
            images.write(place, [below, kind.layer(), images.layer({"release": release})], **kind.config)
            self.registry.push(place, f"habits:{name}")

    def run(self, name, *arguments):
        """Run a playbook with the entries."""
        log = self.logs / f"habits-{time.monotonic():.0f}.log"
        done = playbook(name, "-e", json.dumps({"services_override": self.services}), *arguments, log=log)
        assert done.rc == 0, done.output[-6000:]
        return done


@pytest.fixture(scope="module")
def store(lab, tmp_path_factory, logs):
    """Deploy the images; afterwards the platform is as it was."""
    folder = tmp_path_factory.mktemp("habits")
    LOCK.unlink(missing_ok=True)
    with registry.on_world(lab, folder) as running:
        made = Store(running, folder, logs)
        made.push("first")
        try:
            made.run("site.yml")
            yield made
        finally:
            LOCK.unlink(missing_ok=True)
    run = playbook("site.yml", log=logs / "habits-removed.log")
    assert run.rc == 0, run.output[-4000:]


def releases(lab, kind):
    """Return the content of /release in all running instances."""
    read = f'for n in 1 2; do cat "/proc/$(systemctl show -P MainPID {kind}@$n)/root/release"; echo; done'
    return [text for host in APP_HOSTS for text in lab.run(host, read).stdout.split()]


def journal(lab, host, kind):
    return lab.run(host, ["journalctl", f"--namespace={kind}", "--quiet", "-o", "cat"], check=True).stdout


def write(client, kind):
    """Store a row, and return its id; None if that failed."""
    if kind != "miniflux":
        answer = client.ask("POST", f"/{kind}/notes")
        return int(answer.text) if answer.status == 200 and answer.text.isdecimal() else None
    login = base64.b64encode(f"admin:{secret('services/miniflux/admin')}".encode()).decode()
    answer = client.ask(
        "POST", "/miniflux/v1/categories", {"title": uuid.uuid4().hex}, Authorization=f"Basic {login}"
    )
    return answer.json()["id"] if answer.status == 201 else None


@contextmanager
def repeated(ask, kinds):
    """Call `ask` for each kind again and again; yields the results by kind."""
    results, stop = {kind: [] for kind in kinds}, threading.Event()

    def repeat(kind):
        while not stop.wait(0.3):
            results[kind].append(ask(kind))

    threads = [threading.Thread(target=repeat, args=(kind,)) for kind in kinds]
    for thread in threads:
        thread.start()
    try:
        yield results
    finally:
        stop.set()
        for thread in threads:
            thread.join()


def until(found, seconds=30):
    deadline = time.monotonic() + seconds
    while not found():
        assert time.monotonic() < deadline
        time.sleep(1)


@pytest.mark.parametrize("kind", KINDS)
def test_two_instances_serve_on_each_host(lab, browser, store, kind):
    assert releases(lab, kind) == ["first"] * 2 * len(APP_HOSTS)
    assert kind in browser().ask("GET", PAGES[kind]).text.lower()
    assert kind not in TABLES or write(browser(), kind)
    rating = lab.run(APP_HOSTS[0], ["systemd-analyze", "security", "--no-pager", f"{kind}@1"]).stdout
    exposure = float(rating.split("level for")[1].split()[1])
    print(f"exposure {exposure}")
    assert exposure <= 2.0


def test_a_second_run_changes_nothing(store):
    assert LOCK.read_text().count("sha256:") == len(KINDS)
    for options in (["--check"], []):
        again = store.run("site.yml", *options)
        assert not again.hosts_changed, again.changed_tasks()


def test_each_nginx_has_its_own_php_fpm_with_the_user_and_folders_of_the_image(lab, store):
    for number in (1, 2):
        answer = lab.run(APP_HOSTS[0], ["curl", "-sS", f"127.0.0.1:{PORTS['fpm'] + number - 1}/about"]).stdout
        expected = {
            "instance": str(number),
            "user": "www-data",
            "is_root": False,
            "view": "compiled",
            "added": True,
        }
        assert json.loads(answer) == expected
    assert "GET /about" in journal(lab, APP_HOSTS[0], "fpm")  # through a link to /dev/stdout


def test_a_caller_reaches_the_container_port_but_no_other(lab, store):
    def connects(address, port):
        command = ["timeout", "5", "bash", "-c", f": </dev/tcp/{address}/{port}"]
        return not lab.run(APP_HOSTS[0], command, user="svc-next").returncode

    high, low = divmod(PORTS["fpm"], 256)
    inner = f"127.77.{high}.{low}", 32768 + 9000
    assert f"{inner[0]}]:{inner[1]}" in lab.run(APP_HOSTS[0], ["ss", "-Hltn"]).stdout
    assert connects("127.0.0.2", PORTS["fpm"])
    assert not connects(*inner)
    assert not connects("127.0.0.1", PORTS["spring"])


def test_next_stores_the_pages_that_it_makes_again(lab, store):
    script = f"""curl -sS -o /dev/null 127.0.0.1:{PORTS["next"]}; cd /proc/$(systemctl show -P MainPID next@1)/root
        find app/.next -name index.html -newer run/tandem/passwd"""
    until(lambda: lab.run(APP_HOSTS[0], script, check=True).stdout)


def test_rails_has_four_databases_and_a_worker_that_reads_uploads(lab, browser, store):
    assert int(browser().ask("POST", "/rails/jobs").text) > 0
    for database, table in (("cache", "entries"), ("queue", "jobs"), ("cable", "messages")):
        owner = f"select tableowner from pg_tables where tablename = '{table}'"
        assert psql(lab, primary(lab), owner, f"rails_{database}") == "rails_owner"
    text = uuid.uuid4().hex
    assert browser().ask("POST", "/rails/uploads", data=text, Content_Type="text/plain").status == 200
    until(lambda: any(f"read {text}" in journal(lab, host, "rails-jobs") for host in APP_HOSTS))


def test_no_password_is_in_the_journal_or_in_the_output_of_a_failed_run(lab, store):
    script = 'echo "no database at $DATABASE_URL" >/dev/stderr; exit 1'
    failing = {**store.services["rails"], "command": ["sh", "-c", script], "restart": "no"}
    variables = json.dumps({"services_override": store.services | {"rails": failing}, "service": "rails"})
    run = playbook("playbooks/deploy.yml", "-e", variables)
    store.run("playbooks/deploy.yml", "-e", "service=rails")
    assert run.rc and "no database at postgresql://rails:***@" in run.output, run.output[-4000:]
    for text in (run.output, *(journal(lab, host, "rails") for host in APP_HOSTS)):
        assert "The database is postgresql://rails:***@" in text
        assert secret("postgres/rails") not in text and secret("postgres/rails_owner") not in text


def test_a_command_runs_in_the_image(store):
    command = json.dumps(
        {"service": "rails", "command": ["sh", "-c", "grep -c jemalloc /proc/self/maps >/dev/stdout"]}
    )
    store.run("playbooks/run.yml", "-e", command)


def test_no_request_fails_in_a_release_and_a_rollback(lab, browser, store):
    store.push("second")
    store.run("playbooks/pull.yml")
    client = browser()
    with repeated(lambda kind: client.ask("GET", PAGES[kind]).status, KINDS) as statuses:
        store.run("playbooks/deploy.yml", "-e", f"service={','.join(KINDS)}")
        for kind in KINDS:
            assert set(releases(lab, kind)) == {"second"}
            store.run("playbooks/rollback.yml", "-e", f"service={kind}")
            assert set(releases(lab, kind)) == {"first"}
    print({kind: len(found) for kind, found in statuses.items()})
    assert {kind: set(found) for kind, found in statuses.items()} == {kind: {200} for kind in KINDS}


def test_no_acknowledged_write_is_lost_with_a_host_which_then_serves_again(lab, browser, store):
    lost = primary(lab)
    client = browser(next(edge for edge in lab.env()["edges"] if edge != lab.env()["hosts"][lost]["address"]))
    with repeated(lambda kind: write(client, kind), TABLES) as stored:
        until(lambda: all(map(any, stored.values())))
        lab.kill(lost)
        time.sleep(2)  # for answers that were on their way
        before = {kind: len(numbers) for kind, numbers in stored.items()}
        until(lambda: all(any(numbers[before[kind] :]) for kind, numbers in stored.items()), AFTER_SECONDS)
        assert "next" in client.ask("GET", PAGES["next"]).text
    lab.boot(lost)
    wait_settled(lab, 300)
    for kind, numbers in stored.items():
        found = psql(lab, primary(lab), f"select id from {TABLES[kind]}", kind).split()
        assert set(filter(None, numbers)) <= set(map(int, found))
    for port in PORTS.values():
        until(lambda port=port: not lab.run(lost, ["curl", "-sf", f"127.0.0.1:{port + 1}"]).returncode, 180)
