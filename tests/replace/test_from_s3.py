"""The bucket is emptied with the key of the platform, and all hosts are lost. Old versions restore everything."""

import json
import time

import pytest

from lab.world import s3
from tests.support import redis
from tests.support.hosts import DATA_HOSTS, WITNESS
from tests.support.replacing import ALL, HOLDERS, back_up, check_restored, restore_secrets, write_and_archive
from tests.support.s3_store import on_world

pytestmark = pytest.mark.lab("small")

CATALOG = json.dumps({"services_override": {redis.NAME: redis.ENTRY}})
DELETE_ALL = """
import json, sys
sys.path.insert(0, "/usr/lib/tandem")
import backup_copy
store = backup_copy.Store(json.loads(backup_copy.SETTINGS.read_text()))
backup_copy.place(store, "", {})
"""


@pytest.fixture
def store(lab, play, tmp_path):
    """Run an S3 store on `world`, and set its key; return the variable with which the backups are copied to it."""
    with on_world(lab, tmp_path, 9000) as (endpoint, ca):
        settings = {"endpoint": endpoint, "bucket": "copies", "access_key_id": s3.KEY_ID, "ca": str(ca)}
        variable = json.dumps({"platform_backups": {"s3": settings}})
        value = tmp_path / "value"
        value.write_text(s3.SIGNING_KEY)
        secret = {"step": "set", "service": "platform_backups", "secret": "s3_secret_key", "file": str(value)}
        play("playbooks/secrets.yml", variable, json.dumps(secret))
        yield variable


def test_everything_is_restored_from_old_versions(lab, play, tmp_path, store):
    variables = (store, CATALOG)
    play("site.yml", *variables)
    saved, _ = redis.wait_synced(lab)
    assert redis.ask(lab, saved, "SET", "state", "saved") == "OK"
    for holder in HOLDERS:
        lab.run(saved, f"systemctl start tandem-volumes@{holder}", timeout=300, check=True)
    back_up(lab, WITNESS)
    load = write_and_archive(lab)
    # A run that began earlier would lack the notes.
    for holder in HOLDERS * 2:
        lab.run(holder, "systemctl start tandem-backup-copy", timeout=300, check=True)
    assert "copy in copies: 0.0 h old" in play("playbooks/backups.yml", *variables).output
    for holder in HOLDERS:
        lab.run(holder, "systemctl stop tandem-backup-copy.timer tandem-backup-copy", check=True)
    time.sleep(2)  # the versions of objects have their times in seconds
    lab.run(WITNESS, ["python3", "-c", DELETE_ALL], timeout=300, check=True)

    lab.reset(*ALL, with_packages=True)
    restore_secrets(tmp_path, "--s3", "-e", store, more=s3.SIGNING_KEY)
    check_restored(play("playbooks/restore_latest.yml", f"confirm={DATA_HOSTS[0]}", *variables), load)
    # An empty Redis would take writes that the restore discards.
    assert "READONLY" in redis.ask(lab, saved, "SET", "state", "empty")
    request = json.dumps({"service": redis.NAME, "verb": "restore", "host": saved})
    play("playbooks/redis.yml", request, *variables)
    play("playbooks/redis.yml", request, f"confirm={redis.NAME}", *variables)
    assert [redis.ask(lab, host, "GET", "state") for host in redis.wait_synced(lab)] == ["saved"] * 2
    assert play("site.yml", *variables).hosts_changed == {}
