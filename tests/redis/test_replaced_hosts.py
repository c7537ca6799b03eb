"""A Redis keeps its data while hosts are updated and replaced, and is restored from the S3 store."""

import json

import pytest

from lab.world import s3
from tests.replace.conftest import ALL
from tests.replace.test_1_updates import BOOTED, REPLACE
from tests.replace.test_6_all_nodes import restore_secrets
from tests.replace.test_8_backup_copy import HOLDERS, copy_to
from tests.support import redis
from tests.support.hosts import DATA_HOSTS, WITNESS

_, CATALOG = redis.variables({redis.NAME: redis.ENTRY})


@pytest.fixture(scope="module", autouse=True)
def with_redis(deployed, logs):
    redis.deploy({redis.NAME: redis.ENTRY}, logs / "redis-added.log")
    yield
    redis.deploy({}, logs / "redis-removed.log")


def test_redis_loses_nothing_in_updates(lab, play, power_on):
    redis.wait_synced(lab)
    before = [lab.run(host, f"{REPLACE} && {BOOTED}", check=True).stdout for host in DATA_HOSTS]
    # Each client writes until its host reboots.
    with redis.writing(lab) as writes:
        play("playbooks/updates.yml", CATALOG)
    assert not {lab.run(host, BOOTED).stdout for host in DATA_HOSTS} & set(before)
    assert [writes.lost(lab, host) for host in redis.wait_synced(lab)] == [[], []]
    print(f"{len(writes.members)} writes, none lost")


def test_redis_is_copied_to_a_replaced_host(lab, play):
    lost, other = redis.wait_synced(lab)
    with redis.writing(lab) as writes:
        pass
    lab.reset(lost, with_packages=True)
    lab.run(
        other, f"until {redis.ADMIN} shell {redis.NAME} SET a 1; do sleep 1; done", timeout=60, check=True
    )
    play("site.yml", CATALOG)
    assert [writes.lost(lab, host) for host in redis.wait_synced(lab)] == [[], []]


def test_redis_is_restored_after_all_hosts_were_lost(lab, play, tmp_path, store):
    variables = (copy_to(store, play, tmp_path), CATALOG)
    play("site.yml", *variables)
    saved, _ = redis.wait_synced(lab)
    assert redis.ask(lab, saved, "SET", "state", "saved") == "OK"
    for holder in HOLDERS:
        lab.run(saved, f"systemctl start tandem-volumes@{holder}", timeout=300, check=True)
    lab.run(WITNESS, "systemctl start tandem-backup", timeout=300, check=True)
    for holder in HOLDERS:
        lab.run(holder, "systemctl start tandem-backup-copy", timeout=300, check=True)
    lab.reset(*ALL, with_packages=True)
    restore_secrets(tmp_path, "--s3", "-e", variables[0], more=s3.SIGNING_KEY)
    play("playbooks/restore_latest.yml", f"confirm={DATA_HOSTS[0]}", *variables)
    # An empty Redis would take writes that the restore discards.
    assert "READONLY" in redis.ask(lab, saved, "SET", "state", "empty")
    request = {"service": redis.NAME, "verb": "restore", "host": saved}
    play("playbooks/redis.yml", json.dumps(request), *variables)
    play("playbooks/redis.yml", json.dumps(request), f"confirm={redis.NAME}", *variables)
    assert [redis.ask(lab, host, "GET", "state") for host in redis.wait_synced(lab)] == ["saved"] * 2
