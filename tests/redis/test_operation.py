"""A Redis for a service: deployed, operated with `tandem redis`, and removed. test_faults.py has its faults."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import redis
from tests.support.hosts import APP_HOSTS, DATA_HOSTS, WITNESS
from tests.support.observers import observers
from tests.support.playbook import INVENTORY, ROOT, playbook
from tests.support.redis import ENTRY, NAME, PORT
from tests.support.secrets import secret
from tests.support.terminal import converse
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("small-observed")

ENTRIES = {NAME: ENTRY}
DATA = f"/var/lib/tandem-redis/{NAME}"


def words(command, *arguments, entries=ENTRIES):
    program = Path(sys.executable).with_name("tandem")
    return [program, *command.split(), "-i", INVENTORY, *redis.variables(entries), *arguments]


def tandem(*arguments, fails=False, **options):
    done = subprocess.run(words(*arguments, **options), cwd=ROOT, capture_output=True, text=True, check=False)
    output = done.stdout + done.stderr
    assert bool(done.returncode) == fails, output[-4000:]
    return output


def processes(lab):
    return [lab.run(host, f"systemctl show -P MainPID tandem-redis@{NAME}").stdout for host in DATA_HOSTS]


def test_it_is_deployed_as_check_mode_says(lab, logs):
    predicted = playbook(
        "site.yml", "--check", "--diff", *redis.variables(ENTRIES), log=logs / "redis-check.log"
    )
    assert predicted.rc == 0, predicted.output[-4000:]
    assert any("redis : Deploy the configuration" in task for task in predicted.changed_tasks())
    run = redis.deploy(ENTRIES, logs / "redis-added.log")
    assert "After 30 s" not in run.output
    again = redis.deploy(ENTRIES, logs / "redis-again.log")
    assert not again.hosts_changed, again.changed_tasks()
    primary, replica = redis.wait_synced(lab)
    status = subprocess.run(words("status"), cwd=ROOT, capture_output=True, text=True, check=False).stdout
    assert f"{NAME}: primary {primary}, replica {replica};" in status
    assert f"Redis of {NAME}" not in status


@pytest.mark.parametrize("host", APP_HOSTS)
def test_the_service_has_an_address_that_takes_a_database_number(lab, host):
    url = redis.url_of(lab, host, f"systemctl show -P MainPID {NAME}@1")
    assert url == f"redis://:{secret(f'redis/{NAME}/service')}@127.0.0.1:{PORT}"
    # valkey-cli takes the empty name for a user.
    address = url.replace("//:", "//") + "/1"
    assert lab.run(host, ["valkey-cli", "-u", address, "SET", host, "1"], user=f"svc-{NAME}").stdout == "OK\n"
    assert "NOAUTH" in lab.run(host, f"valkey-cli -p {PORT} PING 2>&1").stdout


def test_a_command_and_a_shell(lab):
    assert "OK" in tandem("redis", NAME, "SET", "text", "{{ 6 * 7 }} $HOME")
    code, shown = converse(
        words("redis", NAME), {"> ": "GET text", "$HOME": "quit"}, ROOT, os.environ | {"TERM": "dumb"}
    )
    assert code == 0 and "{{ 6 * 7 }} $HOME" in shown
    assert "It has a primary" in tandem("redis", NAME, "--promote", "--host", DATA_HOSTS[0], fails=True)


def test_full_memory_rejects_writes_until_a_deployment_adds_more_and_nothing_is_lost(lab, logs):
    primary, _ = redis.wait_synced(lab)
    before = processes(lab)
    with redis.writing(lab) as writes:
        redis.ask(lab, primary, "SETRANGE", "large", "40000000", "x")
        assert "OOM" in redis.ask(lab, primary, "SET", "more", "1")
        larger = ENTRY | {"redis": {"port": PORT, "memory": "256M"}}
        redis.deploy({NAME: larger}, logs / "redis-larger.log")
        writes.wait_for(*DATA_HOSTS)
    assert redis.ask(lab, primary, "DEL", "large") == "1"
    assert not writes.lost(lab, primary) and processes(lab) == before


def test_prometheus_has_its_state(lab):
    def scraped():
        query = "tandem_redis_synced == 1 and on (host) redis_agent:works"
        return {len(observer(query)) for observer in observers(lab)} == {len(DATA_HOSTS)}

    wait(scraped, 60, "the metrics of both copies")


def test_its_passwords_are_changed_without_a_restart(lab):
    before, old = processes(lab), secret(f"redis/{NAME}/service")
    tandem("secrets rotate", "redis")
    primary, _ = redis.wait_synced(lab)
    assert "WRONGPASS" in lab.run(primary, f"valkey-cli -p {PORT} AUTH {old} 2>&1").stdout
    with redis.writing(lab) as writes:
        pass
    assert not writes.lost(lab, primary) and processes(lab) == before


def test_a_backup_is_restored(lab):
    primary, _ = redis.wait_synced(lab)
    redis.ask(lab, primary, "SET", "state", "saved")
    lab.run(primary, f"systemctl start tandem-volumes@{WITNESS}", timeout=300, check=True)
    redis.ask(lab, primary, "FLUSHALL")
    lab.run(primary, f"rm {DATA}/backup/dump.rdb", check=True)
    assert "Its former data is in" in tandem("redis", NAME, "--restore", "--yes")
    assert [redis.ask(lab, host, "GET", "state") for host in redis.wait_synced(lab)] == ["saved"] * 2


def test_the_file_of_another_redis_is_imported(lab, tmp_path):
    file = tmp_path / "dump.rdb"
    with subprocess.Popen(["redis-server", "--port", "0", "--unixsocket", "socket"], cwd=tmp_path) as server:
        client = "until redis-cli -s socket -n 2 SET state imported; do sleep 0.1; done"
        client += "; redis-cli -s socket SHUTDOWN SAVE"
        subprocess.run(client, shell=True, cwd=tmp_path, timeout=60, check=True)
        server.wait(60)
    assert "is no dump.rdb" in tandem("redis", NAME, "--import", __file__, "--yes", fails=True)
    assert f"Keys of {NAME}: 1." in tandem("redis", NAME, "--import", file, "--yes")
    assert [redis.ask(lab, host, "-n", "2", "GET", "state") for host in redis.wait_synced(lab)] == [
        "imported"
    ] * 2


def test_an_outdated_copy_is_promoted_by_hand(lab):
    primary, replica = redis.wait_synced(lab)
    unit = f"tandem-redis@{NAME}"
    lab.run(replica, f"systemctl stop {unit}", check=True)
    lab.run(
        primary,
        f"until {redis.ADMIN} shell {NAME} SET newer 1; do sleep 1; done; systemctl stop {unit}",
        check=True,
    )
    lab.run(replica, f"systemctl start {unit}", check=True)
    wait(lambda: [redis.state(lab, host)["role"] for host in (primary, replica)] == ["down", "waiting"], 30)
    assert "NO PRIMARY" in tandem("status", fails=True)
    tandem("redis", NAME, "--promote", "--host", replica, "--yes")
    lab.run(primary, f"systemctl start {unit}", check=True)
    assert [redis.ask(lab, host, "EXISTS", "newer") for host in redis.wait_synced(lab)] == ["0"] * 2


def test_its_data_stays_until_it_is_deleted(lab, logs):
    assert "is in use" in tandem("redis", NAME, "--delete", "--yes", fails=True)
    removed = redis.deploy({}, logs / "redis-removed.log")
    assert "is stopped, and keeps its data" in " ".join(removed.output.split())
    assert all(lab.run(host, f"test -d {DATA}/appendonlydir").returncode == 0 for host in DATA_HOSTS)
    tandem("redis", NAME, "--delete", "--yes", entries={})
    assert all(lab.run(host, f"test -e {DATA}").returncode for host in DATA_HOSTS)
    run = playbook("playbooks/remove_component.yml", "-e", "component=redis", "-e", "confirm=redis")
    assert run.rc == 0, run.output[-4000:]
    assert all(lab.run(host, "systemctl is-active tandem-redis-agent").returncode for host in DATA_HOSTS)
