"""A Redis keeps its data and its address, and is restored from a backup that was made before the upgrade."""

import time

import pytest

from tests.support import redis
from tests.support.hosts import APP_HOSTS, WITNESS

pytestmark = pytest.mark.format3


def configure(lab, earlier, stack):
    return {"services_override": {redis.NAME: {**redis.ENTRY, "app": "tests/e2e/apps/once"}}}


def url(lab):
    """The address that the service has, with its password."""
    return redis.url_of(lab, APP_HOSTS[0], f"systemctl show --value -p MainPID {redis.NAME}@1")


def states(lab):
    """The value in both copies."""
    return [redis.ask(lab, host, "GET", "state") for host in redis.wait_synced(lab)]


def store(lab, earlier):
    """Write, back up, and write again; return the host and the moment of the backup, and the address."""
    primary, _ = redis.wait_synced(lab)
    assert redis.ask(lab, primary, "SET", "state", "saved") == "OK"
    unit = f"tandem-volumes@{WITNESS}"
    lab.run(primary, f"systemctl reset-failed {unit}; systemctl start {unit}", timeout=300, check=True)
    time.sleep(1)
    moment = time.strftime("%F %T", time.gmtime())
    time.sleep(1)
    assert redis.ask(lab, primary, "SET", "state", "newer") == "OK"
    return primary, moment, url(lab)


def test_both_copies_have_the_data_and_the_service_has_its_address(lab, stored):
    *_, former = stored
    assert states(lab) == ["newer"] * 2
    assert former and url(lab) == former


def test_the_backup_is_restored(lab, present, stored):
    host, moment, _ = stored
    present.tandem("redis", redis.NAME, "--restore", "--host", host, "--to", moment, "--yes")
    assert states(lab) == ["saved"] * 2
