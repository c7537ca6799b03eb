"""Hosts with Postgres, RabbitMQ and Redis are updated, then one datacenter is replaced, then both."""

import json
import threading
from contextlib import contextmanager, suppress

import pytest

from lab import LabError
from tests.support import redis
from tests.support.cluster import nodes
from tests.support.hosts import DATA_HOSTS, WITNESS
from tests.support.orderstate import wait_members
from tests.support.playbook import playbook
from tests.support.replacing import (
    ALL,
    PAUSE_SECONDS,
    back_up,
    check_restored,
    undisturbed,
    write_and_archive,
)
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("small")

CATALOG = json.dumps({"services_override": {"notes": {"broker": "own"}, redis.NAME: redis.ENTRY}})
QUEUE = """{new, _} = rabbit_amqqueue:declare(rabbit_misc:r(<<"notes">>, queue, <<"tasks">>), true, false,
  [{<<"x-queue-type">>, longstr, <<"quorum">>}], none, <<"test">>), ok."""
# As a package does it: a new file takes the name of the one that runs.
REPLACE = "cd /usr/lib/systemd && cp -p systemd-journald new && mv new systemd-journald"
BOOTED = "cat /proc/sys/kernel/random/boot_id"


@contextmanager
def powered(lab):
    """Boot hosts that power off, because a reboot ends a host of the lab."""
    ended = threading.Event()

    def watch():
        while not ended.wait(0.5):
            for host in [host for host in ALL if not lab.running(host)]:
                with suppress(LabError):  # it is tried again
                    lab.boot(host)

    thread = threading.Thread(target=watch)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()


@pytest.fixture(scope="module", autouse=True)
def deployed(lab, logs):
    """RabbitMQ with a queue, and a Redis."""
    run = playbook("site.yml", "-e", CATALOG, log=logs / "deploy.log")
    assert run.rc == 0, run.output[-4000:]
    done = lab.run(WITNESS, ["rabbitmqctl", "--silent", "eval", QUEUE])
    assert done.returncode == 0, done.stdout + done.stderr


def test_updates_reboot_all_hosts(lab, play):
    redis.wait_synced(lab)
    before = {host: lab.run(host, f"{REPLACE} && {BOOTED}", check=True).stdout for host in ALL}
    # Two switchovers, at ten notes a second. Each client of Redis writes until its host reboots.
    with powered(lab), undisturbed(lab, errors=int(2 * 10 * PAUSE_SECONDS)), redis.writing(lab) as writes:
        play("playbooks/updates.yml", CATALOG)
    assert [host for host in ALL if lab.run(host, BOOTED).stdout == before[host]] == []
    assert [writes.lost(lab, host) for host in redis.wait_synced(lab)] == [[], []]
    wait_members(lab, 60)
    assert play("playbooks/updates.yml", CATALOG).hosts_changed == {}
    assert play("site.yml", CATALOG).hosts_changed == {}


def test_the_datacenter_of_the_primary_is_replaced(lab, play):
    lost, survivor = redis.wait_synced(lab)
    with redis.writing(lab) as writes:
        pass
    lab.reset(lost, with_packages=True)
    alone = (survivor, "wait_primary")
    wait(lambda: alone in [(node["name"], node["reported"]) for node in nodes(lab)], 60, "the failover")
    wait(lambda: redis.ask(lab, survivor, "SET", "a", "1") == "OK", 60, "the failover of Redis")
    with undisturbed(lab):
        play("site.yml", CATALOG)
    assert [writes.lost(lab, host) for host in redis.wait_synced(lab)] == [[], []]
    wait_members(lab, 60)
    assert play("site.yml", CATALOG).hosts_changed == {}


def test_all_database_nodes_are_restored(lab, play):
    """The witness is left, with its backups, its monitor, and a node of RabbitMQ without a majority."""
    back_up(lab, WITNESS)
    load = write_and_archive(lab, switch=False)
    lab.reset(*DATA_HOSTS, with_packages=True)
    refused = playbook("site.yml", "-e", CATALOG)
    assert refused.rc != 0 and "restore --latest" in refused.output, refused.output[-3000:]
    check_restored(play("playbooks/restore_latest.yml", f"confirm={DATA_HOSTS[0]}", CATALOG), load)
    wait_members(lab, 60)
    assert play("site.yml", CATALOG).hosts_changed == {}
