"""All database nodes are lost with their disks, and the databases are restored on empty hosts."""

import re
import shutil
import subprocess
import time
from datetime import UTC, datetime

from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import identity, recovery_keys
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.identity import key_of

from lab.disk import await_release
from lab.paths import disk_image
from tests.replace.conftest import ALL
from tests.support.hosts import DATA_HOSTS, WITNESS
from tests.support.load import Load
from tests.support.playbook import ROOT, playbook
from tests.support.secrets import SECRETS

ARCHIVED = 100
"""Seconds of orders before the loss: WAL is archived at least every 60 s."""


def test_all_nodes(lab, play, logs):
    lab.run(WITNESS, "systemctl start tandem-backup", timeout=300).check_returncode()
    with Load(lab, logs / "all-nodes-load.log", seconds=ARCHIVED + 5, orders=2, reads=0) as load:
        time.sleep(ARCHIVED)
        lab.reset(*DATA_HOSTS, with_packages=True)
        lost_at = time.time()
    refused = playbook("site.yml")
    assert refused.rc != 0 and "restore --latest" in refused.output, refused.output[-3000:]
    restore(play, load, lost_at)


def test_everything_but_the_backups_of_one_site(lab, play, logs, tmp_path):
    """Also the witness, with the other repository, and the controller's secrets are lost."""
    last = DATA_HOSTS[-1]
    lab.run(last, "systemctl start tandem-backup", timeout=300).check_returncode()
    with Load(lab, logs / "one-site-load.log", seconds=ARCHIVED + 5, orders=2, reads=0) as load:
        time.sleep(ARCHIVED)
        for host in ALL:
            lab.kill(host)
        lost_at = time.time()
    disk, copy = tmp_path / "disk", tmp_path / "copy.tar.gz"
    disk.mkdir()
    await_release(disk_image(last))
    subprocess.run(["mount", "-o", "loop", disk_image(last), disk], check=True)
    try:
        state = disk / "upper/var/lib"
        owner = ["--owner=postgres", "--group=postgres"]
        subprocess.run(["tar", "-cz", *owner, "-C", state, "-f", copy, "pgbackrest"], check=True)
        restore_secrets(tmp_path, str(disk / "upper"))
    finally:
        subprocess.run(["umount", disk], check=True)
    lab.reset(*ALL, with_packages=True)
    with copy.open() as archive:
        copied = lab.popen(last, ["tar", "-xz", "-C", "/var/lib"], stdin=archive)
        assert copied.wait(timeout=60) == 0, copied.communicate()
    restore(play, load, lost_at)


def restore_secrets(folder, *words, more=""):
    """Lose the secret store and the key's file, and restore both. `more`: further input of the command."""
    key, platform = key_of(SECRETS), identity.read(SECRETS).platform
    shutil.move(SECRETS, folder / "lost")
    shutil.move(recovery_keys.folder() / platform, folder / "key")
    command = ["tandem", "secrets", "restore", *words]
    subprocess.run(command, cwd=ROOT, input=f"{key}\n{more}\n", text=True, check=True)
    assert (key_of(SECRETS), identity.read(SECRETS).platform) == (key, platform)


def restore(play, load, lost_at, *variables):
    """Restore the newest state; the orders that are lost are exactly those after the time that is reported."""
    restored = play("playbooks/restore_latest.yml", f"confirm={DATA_HOSTS[0]}", *variables)
    text = re.search(r"Restored from \S+: all transactions until (\S+ \S+) UTC", restored.output)
    assert text, restored.output[-4000:]
    until = datetime.fromisoformat(text[1]).replace(tzinfo=UTC).timestamp()
    listed = load.listed()
    acks = load.ledger.acks
    lost = [ack for ack in acks if ack.order not in listed.get(ack.email, [])]
    print(f"{text[0]}, {lost_at - until:.0f} s before the loss; {len(lost)} of {len(acks)} orders are lost")
    assert len(lost) < len(acks)
    assert [ack for ack in lost if ack.t <= until] == []
    assert play("site.yml", *variables).hosts_changed == {}
