"""One host grows to two and three in its datacenter, with interruptions."""

import re

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.redis_status import ADMIN

from tandem_cli.scaffold import inventory
from tests.support import notes_platform
from tests.support.cluster import primary, psql
from tests.support.hosts import of
from tests.support.interruption import run_until
from tests.support.notes_load import NotesLoad
from tests.support.notes_platform import NAME
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("bare")

HOSTS = of("edge", "app", "data", "witness")
# The growth is interrupted while the monitor moves, and while RabbitMQ's nodes join.
PLAYS = ("Deploy pgBackRest", "Install RabbitMQ")
OPTIONAL = {"rabbitmq": "tandem-rabbitmq", "redis": "tandem-redis-agent", "valkey": "tandem-valkey"}
USES = {"broker": "own", "redis": True, "valkey": True}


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


def lost_or_doubled(load):
    print(f"{len(load.notes)} notes, none stored for at most {load.longest_gap():.1f} s")
    return load.lost_or_doubled()


@pytest.fixture(scope="module")
def user(lab, tmp_path_factory):
    """A user who has deployed one host, with RabbitMQ, Redis and Valkey. At `moment`, it had one note."""
    with notes_platform.created(lab, tmp_path_factory.mktemp("s"), HOSTS) as user:
        notes_platform.change(user, lambda services: services["notes"].update(USES))
        shown = user.tandem("deploy").shown
        assert shown.count("One host: ") == 1 and "platform_backups.s3: is missing" in shown
        assert re.search(rf"Notices:\n.*\nAddresses:\n +notes +https://{NAME}/", shown, re.DOTALL), shown
        notes_platform.request(lab, user.hosts[0], "--json", '{"text": "of the single host"}')
        user.moment = notes_platform.moment(lab, HOSTS[0])
        yield user


def test_one_host_keeps_its_writes_in_a_power_loss(lab, user):
    """Those of Postgres and of Redis. It serves again without a deployment."""
    with NotesLoad(lab, NAME, user.hosts[:1]) as load:
        load.wait_for(20)
        lab.run(HOSTS[0], f"{ADMIN} shell notes -r 500 INCR counter", check=True)
        lab.power_loss(HOSTS[0])
        lab.boot(HOSTS[0])
        load.wait_for(20)
    assert lost_or_doubled(load) == []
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
    assert lost_or_doubled(load) == load.failed == []
    assert load.lost(notes_platform.notes(lab, user.hosts[1])) == []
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
    assert lost_or_doubled(load) == load.failed == []
    assert running(lab, "tandem-postgres-monitor") == running(lab, "tandem-stall-guard") == [HOSTS[2]]


def test_backups_of_the_single_host_can_be_restored(lab, user):
    user.tandem("restore", "--database=notes", f"--to={user.moment}", "--yes")
    schema = f"restored_{re.sub('[-:]', '', user.moment).replace(' ', '_')}"
    assert psql(lab, HOSTS[0], f"select text from {schema}.note", "notes") == "of the single host"


def test_shrinking_is_refused(user):
    resize(user, 3, 1)
    run = user.tandem("deploy", check=False)
    resize(user, 1, 3)
    assert run.rc != 0 and "not shrink" in run.shown and not run.hosts_changed, run.shown


def test_one_run_repairs_foreign_secrets(lab, user):
    """Certificates and the Erlang cookie were replaced on running hosts, and RabbitMQ does not start with them."""
    replace = (
        "echo another > /var/lib/rabbitmq/.erlang.cookie; rm /etc/tandem/tls/*/certificate.pem;"
        "systemctl restart --no-block tandem-rabbitmq"
    )
    for host in HOSTS:
        lab.run(host, ["bash", "-ec", replace], check=True)
    print(user.tandem("deploy").shown)
    assert running(lab, OPTIONAL["rabbitmq"]) == HOSTS


def test_unused_components_run_until_they_are_removed(lab, user):
    notes_platform.change(user, lambda services: [services["notes"].pop(key) for key in USES])
    shown = " ".join(user.tandem("deploy").shown.split())
    commands = dict(re.findall(r"(tandem remove-component (\w+))", shown))
    assert len(commands) == len(OPTIONAL), shown
    for command, name in commands.items():
        assert running(lab, OPTIONAL[name])
        user.run(*command.split(), "--yes")
    assert "nothing in the catalog uses it" not in user.tandem("deploy").shown
    assert [unit for unit in OPTIONAL.values() if running(lab, unit)] == []
    wait(lambda: user.tandem("status", check=False).rc == 0, 60, "a status without problems")


def test_three_hosts_serve_and_lose_no_write_without_the_primary(lab, user):
    host = {"node1": HOSTS[0], "node2": HOSTS[1]}[primary(lab)]
    with NotesLoad(lab, NAME, user.hosts[:2]) as load:
        load.wait_for(30)
        lab.kill(host)
        load.wait_for(5)
    assert lost_or_doubled(load) == []
