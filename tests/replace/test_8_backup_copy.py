"""The bucket is emptied with the key of the platform, and all hosts are lost. Old versions restore everything."""

import json
import time

import pytest

from lab.world import s3
from tests.replace.conftest import ALL
from tests.replace.test_6_all_nodes import ARCHIVED, restore, restore_secrets
from tests.support.hosts import DATA_HOSTS, WITNESS
from tests.support.load import Load

pytestmark = pytest.mark.full

HOLDERS = (WITNESS, DATA_HOSTS[-1])
DELETE_ALL = """
import json, sys
sys.path.insert(0, "/usr/lib/tandem")
import backup_copy
store = backup_copy.Store(json.loads(backup_copy.SETTINGS.read_text()))
backup_copy.place(store, "", {})
"""


def copy_to(store, play, tmp_path):
    """Set the key of a store, and return the variables with which the backups are copied to it."""
    endpoint, ca = store
    settings = {"endpoint": endpoint, "bucket": "copies", "access_key_id": s3.KEY_ID, "ca": str(ca)}
    variables = json.dumps({"platform_backups": {"s3": settings}})
    value = tmp_path / "value"
    value.write_text(s3.SIGNING_KEY)
    secret = {"step": "set", "service": "platform_backups", "secret": "s3_secret_key", "file": str(value)}
    play("playbooks/secrets.yml", variables, json.dumps(secret))
    return variables


def test_everything_is_restored_from_old_versions(lab, play, logs, tmp_path, store):
    variables = copy_to(store, play, tmp_path)
    play("site.yml", variables)
    assert play("site.yml", variables).hosts_changed == {}
    lab.run(WITNESS, "systemctl start tandem-backup", timeout=300).check_returncode()
    with Load(lab, logs / "bucket-load.log", seconds=ARCHIVED + 5, orders=2, reads=0) as load:
        time.sleep(ARCHIVED)
        for host in HOLDERS:
            lab.run(host, "systemctl start tandem-backup-copy", timeout=300).check_returncode()
        lost_at = time.time()
    assert "copy in copies: 0.0 h old" in play("playbooks/backups.yml", variables).output
    for host in HOLDERS:
        lab.run(host, "systemctl stop tandem-backup-copy.timer tandem-backup-copy").check_returncode()
    time.sleep(2)
    lab.run(WITNESS, ["python3", "-c", DELETE_ALL], timeout=300).check_returncode()
    lab.reset(*ALL, with_packages=True)
    restore_secrets(tmp_path, "--s3", "-e", variables, more=s3.SIGNING_KEY)
    restore(play, load, lost_at, variables)
    play("site.yml")
    for host in HOLDERS:
        assert lab.run(host, "systemctl cat tandem-backup-copy").returncode != 0
