"""All hosts and the controller's secrets are lost. The disk of one host with backups restores everything."""

import subprocess

import pytest

from lab.disk import await_release
from lab.paths import disk_image
from tests.support.hosts import DATA_HOSTS
from tests.support.replacing import ALL, back_up, check_restored, restore_secrets, write_and_archive

pytestmark = pytest.mark.lab("small")


def test_everything_is_restored_from_one_disk(lab, play, tmp_path):
    last = DATA_HOSTS[-1]
    back_up(lab, last)
    load = write_and_archive(lab)
    for host in ALL:
        lab.kill(host)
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
    check_restored(play("playbooks/restore_latest.yml", f"confirm={DATA_HOSTS[0]}"), load)
    assert play("site.yml").hosts_changed == {}
