"""One host grows to two and three in its datacenter, with interruptions. The lab starts with fresh disks."""

import json
import re
import time

import pytest
import yaml
from ansible_collections.tandem.platform.plugins.module_utils.redis_status import ADMIN

from tandem_cli.scaffold import inventory
from tests.support.cluster import psql
from tests.support.controller import Controller, clone
from tests.support.hosts import of
from tests.support.interruption import run_until
from tests.support.notes_load import NotesLoad

pytestmark = pytest.mark.full

NAME = "shop.example.org"
HOSTS = of("edge", "app", "data", "witness")
# The growth is interrupted while the monitor moves, and while RabbitMQ's nodes join.
PLAYS = ("Deploy pgBackRest", "Install RabbitMQ")
OPTIONAL = {"rabbitmq": "tandem-rabbitmq", "redis": "tandem-redis-agent", "valkey": "tandem-valkey"}
OUTAGE_SECONDS = 40  # with the profile `normal`, writes pause for at most 25 s


def use(user, **keys):
    """Set keys of the service's entry; None removes one."""
    file = user.folder / "inventory/group_vars/all/services.yml"
    ((name, entry),) = yaml.safe_load(file.read_text())["services"].items()
    entry = {key: value for key, value in (entry | keys).items() if value is not None}
    file.write_text(yaml.safe_dump({"services": {name: entry}}))


def resize(user, before, after):
    """Change the number of hosts in the inventory."""
    old, new = (inventory.host_variables(user.hosts[:count], 1, {}) for count in (before, after))
    for path, block in (
        (inventory.HOSTS, inventory.hosts_block),
        (inventory.PLATFORM, inventory.sites_block),
    ):
        file = user.folder / path
        assert block(old) in file.read_text(), file.read_text()
        file.write_text(file.read_text().replace(block(old), block(new)))


def running(lab, unit):
    return [host for host in HOSTS if lab.run(host, ["systemctl", "is-active", unit]).returncode == 0]


def lost(lab, load, address):
    """Return the acknowledged notes that the edge at this address does not list."""
    print(f"{len(load.notes)} notes, none stored for at most {load.longest_gap():.1f} s")
    curl = ["curl", "-sSfk", "--resolve", f"{NAME}:443:{address}", f"https://{NAME}/notes/"]
    assert load.notes[-1].stored
    return load.lost(json.loads(lab.run("world", curl, check=True).stdout))


@pytest.fixture(scope="module")
def user(lab, request, tmp_path_factory):
    """A user who has deployed one host, with RabbitMQ, Redis and Valkey."""
    if request.config.getoption("--keep-lab"):
        pytest.skip("it needs new hosts")
    lab.reset(*HOSTS, with_packages=True)
    folder, env = tmp_path_factory.mktemp("s"), lab.env()
    with Controller(folder / "ann") as user:
        source = clone(folder / "tandem")
        user.install(source)
        user.hosts = [env["hosts"][host]["address"] for host in HOSTS]
        user.add_key(env["ssh"]["key"], env["ssh"]["user"], user.hosts)
        user.tandem(
            *("new", "shop", f"--name={NAME}", f"--hosts={user.hosts[0]}", "--no-observability"),
            *(f"--app={source}/examples/flask", f"--user={env['ssh']['user']}", "--operators=0.0.0.0/0"),
        )
        user.folder /= "shop"
        use(user, broker="own", redis=True, valkey=True)
        shown = user.tandem("deploy").shown
        assert shown.count("One host: ") == 1 and "platform_backups.s3: is missing" in shown
        assert re.search(rf"Notices:\n.*\nAddresses:\n +notes +https://{NAME}/", shown, re.DOTALL), shown
        yield user


@pytest.fixture(scope="module", autouse=True)
def earlier(lab, user):
    """A moment before the growth, and how many notes there were."""
    lab.run(HOSTS[0], ["systemctl", "start", "tandem-backup"], timeout=600, check=True)
    with NotesLoad(lab, NAME, user.hosts[:1]):
        time.sleep(2)
    time.sleep(2)
    return time.gmtime(), psql(lab, HOSTS[0], "select count(*) from note", "notes")


def test_redis_keeps_its_writes_in_a_power_loss(lab, user):
    lab.run(HOSTS[0], f"{ADMIN} shell notes -r 500 INCR counter", check=True)
    lab.power_loss(HOSTS[0])
    lab.boot(HOSTS[0])
    lab.run(HOSTS[0], f"until {ADMIN} shell notes SET started 1; do sleep 1; done", timeout=120, check=True)
    assert user.tandem("redis", "notes", "GET", "counter").shown.partition("Notices:")[0].split()[-1] == "500"
    lab.run(HOSTS[0], "systemctl is-system-running --wait", timeout=300)


def test_redis_is_restored_if_its_user_had_another_number(lab, user):
    """As on a host that was installed again."""
    lab.run(HOSTS[0], f"{ADMIN} shell notes SET state saved", check=True)
    backup = "systemctl start --job-mode=ignore-dependencies tandem-volumes@node1"
    folder = "/var/lib/tandem-redis/notes/backup"
    script = (
        f"{ADMIN} dump && chown -R 4711:4711 {folder} && {backup} && chown --reference={folder}/.. {folder}"
    )
    lab.run(HOSTS[0], f"{script} && {ADMIN} shell notes FLUSHALL", timeout=300, check=True)
    user.tandem("redis", "notes", "--restore", "--yes")
    assert lab.run(HOSTS[0], f"{ADMIN} shell notes GET state").stdout == "saved\n"


def test_a_second_host(lab, user):
    assert running(lab, "tandem-stall-guard") == []
    with NotesLoad(lab, NAME, user.hosts[:1]) as load:
        user.tandem("grow", "--datacenters=1", f"--hosts={user.hosts[1]}")
    assert lost(lab, load, user.hosts[1]) == load.failed == []
    status = user.tandem("status", check=False).shown
    assert "every acknowledged write is on two hosts" in status
    assert re.search(r"notes: primary \S+, replica ", status), status
    assert lab.run(HOSTS[1], f"{ADMIN} shell notes GET counter").stdout == "500\n"


def test_an_interrupted_growth_continues(lab, user, logs):
    resize(user, 2, 3)
    with NotesLoad(lab, NAME, user.hosts[:1]) as load:
        for number, play in enumerate(PLAYS, 1):
            log = logs / f"growth-{number}.log"
            code = run_until(["tandem", "grow"], log, play, cwd=user.folder, env=user.environment)
            assert code != 0, log.read_text()[-4000:]
        assert "survives the loss of any host" in user.tandem("grow").shown
    assert lost(lab, load, user.hosts[1]) == load.failed == []
    assert running(lab, "tandem-postgres-monitor") == running(lab, "tandem-stall-guard") == [HOSTS[2]]


def test_backups_of_the_single_host_can_be_restored(lab, user, earlier):
    moment, count = earlier
    user.tandem("restore", "--database=notes", f"--to={time.strftime('%F %T', moment)}", "--yes")
    schema = time.strftime("restored_%Y%m%d_%H%M%S", moment)
    assert psql(lab, HOSTS[0], f"select count(*) from {schema}.note", "notes") == count != "0"


def test_shrinking_is_refused(user):
    resize(user, 3, 1)
    run = user.tandem("deploy", check=False)
    resize(user, 1, 3)
    assert run.rc != 0 and "not shrink" in run.shown and not run.hosts_changed, run.shown


def test_unused_components_run_until_they_are_removed(lab, user):
    use(user, broker=None, redis=None, valkey=None)
    shown = " ".join(user.tandem("deploy").shown.split())
    commands = dict(re.findall(r"(tandem remove-component (\w+))", shown))
    assert len(commands) == len(OPTIONAL), shown
    for command, name in commands.items():
        assert "add --yes" in user.run(*command.split(), check=False).shown
        assert running(lab, OPTIONAL[name])
        user.run(*command.split(), "--yes")
    assert "nothing in the catalog uses it" not in user.tandem("deploy").shown
    assert [unit for unit in OPTIONAL.values() if running(lab, unit)] == []
    user.tandem("status")


def test_no_write_is_lost_with_the_first_host(lab, user):
    with NotesLoad(lab, NAME, user.hosts[:2]) as load:
        time.sleep(3)
        lab.kill(HOSTS[0])
        time.sleep(OUTAGE_SECONDS)
    assert lost(lab, load, user.hosts[1]) == []
