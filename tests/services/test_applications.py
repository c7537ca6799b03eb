"""Applications as their authors wrote them lose a host under load.

Images: Rails, Next.js, Spring Boot, Elixir and Miniflux. Python: Django Channels, FastAPI with Celery, and pgAdmin.
"""

import base64
import shutil
import subprocess
import time
import uuid
from contextlib import contextmanager
from functools import partial

import pytest
import yaml

from tests.support import image_store
from tests.support.audience import Audience, interrupted
from tests.support.cluster import primary, psql, wait_settled
from tests.support.code_blocks import code_blocks
from tests.support.hosts import APP_HOSTS
from tests.support.image_kinds import APPLICATIONS, LARGE
from tests.support.image_store import exposure, journal
from tests.support.overrides import Overrides
from tests.support.playbook import ROOT
from tests.support.repeated import repeated
from tests.support.secrets import secret
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("small")

TABLES = {"rails": "notes", "spring": "notes", "elixir": "notes", "miniflux": "categories"}
PGADMIN = ROOT / "tests/e2e/apps/pgadmin"
PGADMIN_NAME, EMAIL = "pgadmin.tandem.test", "admin@example.org"
PEOPLE = {"chatters": 10, "followers": 4, "uploaders": 2, "starters": 2}
SILENCE_SECONDS = 8  # a person notices the loss
WRITE_SECONDS = 12  # the promise of the profile `fast`
SLACK_SECONDS = 10  # the clients share two processors with all hosts
LONGEST_SECONDS = SILENCE_SECONDS + WRITE_SECONDS + SLACK_SECONDS
AFTER_SECONDS = 45  # until each application stores again


def examples():
    """Return the entries that docs/how-to/django.md and docs/how-to/celery.md show."""
    services = {}
    for name in ("channels", "fastapi"):
        text = (ROOT / "examples" / name / "services.yml").read_text()
        services |= yaml.safe_load(text.replace(" app: ", f" app: {ROOT}/examples/"))["services"]
    return services


def pgadmin(folder):
    """Lock pgAdmin from PyPI in a new folder, and return its entry. Some of its dependencies have no wheel."""
    shutil.copytree(PGADMIN, folder, ignore=shutil.ignore_patterns("client.py"))
    lock = code_blocks("docs/how-to/your-app.md", "Lock the packages")[0].splitlines()[0]
    subprocess.run(["sh", "-ec", lock], cwd=folder, check=True, stdout=subprocess.DEVNULL)
    return {
        "app": str(folder),
        "hosts": "app",
        "port": 5130,
        "wsgi": "pgadmin4.pgAdmin4:app",
        "health": "/misc/ping",
        "hostnames": [PGADMIN_NAME],
        "routes": ["/"],
        "database": {"pool": 2, "migrate": ["pgadmin4-cli", "setup-db"]},
        "secrets": ["admin_password"],
        "environment": {"PGADMIN_SETUP_EMAIL": EMAIL, "PGADMIN_SETUP_PASSWORD": "${secret:admin_password}"},
    }


@pytest.fixture(scope="module", autouse=True)
def platform(lab, tmp_path_factory, logs):
    """Deploy all of them."""
    folder = tmp_path_factory.mktemp("applications")
    with image_store.on_world(lab, folder, LARGE, APPLICATIONS) as store:
        for name in APPLICATIONS:
            store.push(name, "first")
        jobs = {"part_of": "rails", "command": ["./bin/jobs"], "same_user": True, "database": {"pool": 1}}
        others = {"rails-jobs": jobs, "pgadmin": pgadmin(folder / "pgadmin"), **examples()}
        made = Overrides(logs, store.entries() | others)
        made.run("site")
        yield made


def write(client, name):
    """Store a row, and return its id; None if that failed."""
    if name != "miniflux":
        answer = client.ask("POST", f"/{name}/notes")
        return int(answer.text) if answer.status == 200 and answer.text.isdecimal() else None
    login = base64.b64encode(f"admin:{secret('services/miniflux/admin')}".encode()).decode()
    answer = client.ask(
        "POST", "/miniflux/v1/categories", {"title": uuid.uuid4().hex}, Authorization=f"Basic {login}"
    )
    return answer.json()["id"] if answer.status == 201 else None


def serves(lab, host, entry):
    """Return whether all instances of an entry respond on a host."""
    ports = range(entry["port"], entry["port"] + entry.get("instances", 1))
    return not any(lab.run(host, ["curl", "-sf", f"127.0.0.1:{port}"]).returncode for port in ports)


@contextmanager
def pgadmin_user(lab, edge, logs):
    """Create server groups in pgAdmin; yield a function that returns the names of the acknowledged ones."""
    command = ["env", "SSL_CERT_FILE=/etc/ssl/tandem-lab-ca.pem", "python3", "-c"]
    command += [(PGADMIN / "client.py").read_text(), f"https://{PGADMIN_NAME}", edge, EMAIL]
    command += [secret("services/pgadmin/admin_password")]
    groups, errors = logs / "pgadmin-groups.txt", logs / "pgadmin-errors.txt"
    with groups.open("w") as stdout, errors.open("w") as stderr:
        client = lab.popen("world", command, stdin=subprocess.PIPE, stdout=stdout, stderr=stderr)
    try:
        yield lambda: groups.read_text().split()
    finally:
        client.communicate("", timeout=60)
    assert client.returncode == 0, errors.read_text()[-3000:]


def rows(lab, database, query):
    return psql(lab, primary(lab), query, database).splitlines()


def check_audience(lab, audience):
    """Nobody has waited too long, and no message or task that was acknowledged is lost."""
    messages = (line.split("|") for line in rows(lab, "rooms", "select id, text from rooms_message"))
    stored = {int(number): text for number, text in messages}
    print(*audience.lines(stored), f"tasks: {interrupted(audience.starters)}", sep="\n")
    answered = {text for person in audience.chatters for text in person["answered"]}
    assert answered and answered <= set(stored.values())
    for person in audience.chatters + audience.followers:
        assert 0 < person["longest"] < LONGEST_SECONDS
    for person in audience.uploaders:
        assert person["uploaded"] and not [reason for reason in person["ended"] if "another file" in reason]
    accepted = {str(number) for person in audience.starters for number in person["accepted"]}
    ended = "select number from work where ended > 0"
    wait(
        lambda: accepted and accepted <= set(rows(lab, "media", ended)), 180, "the end of all accepted tasks"
    )


@pytest.mark.parametrize("name", APPLICATIONS)
def test_all_instances_of_an_image_serve(lab, browser, platform, name):
    assert all(serves(lab, host, platform.services[name]) for host in APP_HOSTS)
    assert name in browser().ask("GET", f"/{name}/").text.lower()
    assert name not in TABLES or write(browser(), name)
    assert exposure(lab, APP_HOSTS[0], name) <= 2.0


def test_next_stores_the_pages_that_it_makes_again(lab, platform):
    script = f"""curl -sS -o /dev/null 127.0.0.1:{platform.services["next"]["port"]}
        cd /proc/$(systemctl show -P MainPID next@1)/root && find app/.next -name index.html -newer run/tandem/passwd"""
    wait(lambda: lab.run(APP_HOSTS[0], script, check=True).stdout, 30, "a new page")


def test_rails_has_four_databases_and_a_worker_that_reads_uploads(lab, browser):
    assert int(browser().ask("POST", "/rails/jobs").text) > 0
    for database, table in (("cache", "entries"), ("queue", "jobs"), ("cable", "messages")):
        owner = f"select tableowner from pg_tables where tablename = '{table}'"
        assert rows(lab, f"rails_{database}", owner) == ["rails_owner"]
    text = uuid.uuid4().hex
    assert browser().ask("POST", "/rails/uploads", data=text, Content_Type="text/plain").status == 200
    wait(lambda: any(f"read {text}" in journal(lab, host, "rails-jobs") for host in APP_HOSTS), 30)


def test_a_command_has_the_variables_of_the_image(platform):
    platform.run(
        "run", service="rails", command=["sh", "-c", "grep -c jemalloc /proc/self/maps >/dev/stdout"]
    )


def test_beat_runs_on_one_host_and_workers_run_its_tasks(lab):
    wait(lambda: rows(lab, "media", "select id from work where number is null and ended > 0"), 30)
    states = [lab.run(host, "systemctl show -P StatusText media-beat@1").stdout for host in APP_HOSTS]
    assert sum("runs here" in state for state in states) == 1, states


def test_no_acknowledged_write_is_lost_with_a_host_which_then_serves_again(lab, browser, platform, logs):
    wait_settled(lab)
    lost, edges = primary(lab), lab.env()["edges"]
    client = browser(next(edge for edge in edges if edge != lab.env()["hosts"][lost]["address"]))
    with (
        Audience(lab, client.name, edges, **PEOPLE) as audience,
        pgadmin_user(lab, client.edge, logs) as groups,
        repeated(partial(write, client), TABLES, 0.3) as stored,
    ):

        def counts():
            return {name: sum(map(bool, ids)) for name, ids in stored.items()} | {"pgadmin": len(groups())}

        wait(lambda: min(counts().values()) >= 20, 90, "writes of all applications")
        lab.kill(lost)
        killed = time.monotonic()
        time.sleep(2)  # for answers that were on their way
        before = counts()
        wait(lambda: all(counts()[name] > before[name] for name in before), AFTER_SECONDS, "further writes")
        assert "next" in client.ask("GET", "/next/").text
        # So a person whose connection never returns has been silent for too long.
        time.sleep(max(0, killed + LONGEST_SECONDS + 2 - time.monotonic()))
    lab.boot(lost)
    wait_settled(lab, 300)
    for name, ids in stored.items():
        assert set(filter(None, ids)) <= set(map(int, rows(lab, name, f"select id from {TABLES[name]}")))
    assert set(groups()) <= set(rows(lab, "pgadmin", "select name from servergroup"))
    check_audience(lab, audience)
    for name in APPLICATIONS:
        wait(partial(serves, lab, lost, platform.services[name]), 180, f"{name} on {lost}")


def test_no_password_is_in_the_journal_or_in_the_output_of_a_failed_run(lab, platform):
    script = 'echo "no database at $DATABASE_URL" >/dev/stderr; exit 1'
    platform.services["rails"] |= {"command": ["sh", "-c", script], "restart": "no"}
    run = platform.attempt("deploy", service="rails")
    assert run.rc and "no database at postgresql://rails:***@" in run.output, run.output[-4000:]
    for text in (run.output, *(journal(lab, host, "rails") for host in APP_HOSTS)):
        assert "The database is postgresql://rails:***@" in text
        assert secret("postgres/rails") not in text and secret("postgres/rails_owner") not in text
