"""The copy in an S3 store from before the upgrade continues, and gives back the backups and the secret store."""

import json
import time

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import identity

from lab.world import s3
from tests.support.hosts import WITNESS
from tests.support.s3_store import on_world
from tests.upgrade.test_3_secrets import values

pytestmark = pytest.mark.format2

PORT = 9000
STATE = "/var/lib/tandem-backup-copy/state.json"


def configure(lab, earlier, stack):
    (earlier.checkout / "s3").mkdir()
    endpoint, ca = stack.enter_context(on_world(lab, earlier.checkout / "s3", PORT))
    settings = {"endpoint": endpoint, "bucket": "copies", "access_key_id": s3.KEY_ID, "ca": str(ca)}
    variables = {"platform_backups": {"s3": settings}}
    name = ("platform_backups", "s3_secret_key")
    earlier.tandem("secrets", "set", *name, "-e", json.dumps(variables), input=s3.SIGNING_KEY)
    return variables


def copy(lab):
    """Make a copy now, and return its state."""
    lab.run(WITNESS, "systemctl start tandem-backup-copy", timeout=600, check=True)
    return json.loads(lab.run(WITNESS, ["cat", STATE], check=True).stdout)


def backups(lab):
    """The names of the sound backups of the databases."""
    listed = lab.run(WITNESS, "runuser -u postgres -- pgbackrest info --output=json", check=True).stdout
    return {backup["label"] for backup in json.loads(listed)[0]["backup"]}


def store(lab, earlier):
    """Return a moment at which the bucket had these backups and secrets."""
    lab.run(
        WITNESS,
        "systemctl reset-failed tandem-backup; systemctl start tandem-backup",
        timeout=300,
        check=True,
    )
    labels = backups(lab)
    for _ in range(2):  # one that is running may have begun before the backup
        copy(lab)
    time.sleep(2)
    return time.strftime("%F %T", time.gmtime()), labels, values(earlier.inventory / ".secrets")


def test_the_copy_continues_and_is_sound(lab, present):
    began = time.time()
    lab.run(WITNESS, f"systemctl stop tandem-backup-copy; rm {STATE}", check=True)
    state = copy(lab)
    assert state["copied"] > began and state["verified"]["ok"]


def test_the_secret_store_is_restored(present, stored, tmp_path):
    moment, _, before = stored
    own, restored = present.inventory / ".secrets", tmp_path / "restored"
    words = ("--s3", "--at", moment, "-e", f"platform_secrets_dir={restored}")
    present.tandem("secrets", "restore", *words, input=f"{identity.key_of(own)}\n{s3.SIGNING_KEY}\n")
    assert values(restored) == before
    assert (identity.read(restored), identity.key_of(restored)) == (identity.read(own), identity.key_of(own))


def test_lost_backups_are_fetched(lab, present, stored):
    moment, labels, _ = stored
    lab.run(
        WITNESS,
        "systemctl stop tandem-backup-copy.timer tandem-backup-copy tandem-backup; rm -r /var/lib/pgbackrest/*",
        check=True,
    )
    present.tandem("backups", "--fetch", WITNESS, "--at", moment, "-y")
    assert labels and labels <= backups(lab)
    verified = lab.run(
        WITNESS,
        "runuser -u postgres -- pgbackrest --stanza=tandem verify --output=text --verbose",
        timeout=300,
    )
    assert "status: ok" in verified.stdout, verified.stdout + verified.stderr
