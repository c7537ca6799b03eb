"""Volumes are backed up, checked and restored, and a host can neither delete its backups nor reach others."""

# testinfra ships no type information.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import json
import time
from pathlib import Path
from typing import Any

import pytest

from tests.support.scenario import play, said

HOST = "m-restic"
BACKUP = f"tandem-volumes@{HOST}.service"
# As docs/how-to/restore.md shows it.
RESTIC = f"systemd-run --quiet --pipe --wait --property=EnvironmentFile=/etc/tandem/restic/{HOST}.env restic --no-cache"
METRICS = Path("/var/lib/prometheus/node-exporter/tandem_volumes.prom")
VOLUMES = "python3 -I /usr/lib/tandem/volumes.py"


def state(host: Any) -> dict[str, Any]:
    return dict(json.loads(said(host, "python3 -I /usr/lib/tandem/volume_backups.py list"))[HOST])


@pytest.fixture(scope="module", autouse=True)
def first_backup(host: Any) -> None:
    """The first backup begins by itself."""
    end = time.monotonic() + 120
    while not state(host)["count"]:
        assert time.monotonic() < end, host.run(f"journalctl -o cat -u {BACKUP}").stdout
        time.sleep(2)


def test_the_newest_backup_is_checked(host: Any) -> None:
    said(host, "systemctl start tandem-volumes-check")
    found = state(host)
    assert found["verified"]["ok"], found
    assert 'tandem_backup_count{volumes="other"} 0' in said(host, "cat /var/lib/restic/volumes.prom")


def test_the_node_exporter_can_read_the_metrics(host: Any) -> None:
    said(host, f"mkdir -p {METRICS.parent}; systemctl start tandem-volumes-check")
    assert f'tandem_backup_verified{{volumes="{HOST}"}} 1' in said(
        host, f"runuser -u nobody -- cat {METRICS}"
    )


def test_a_folder_is_restored(host: Any) -> None:
    said(host, "rm /srv/uploads/kept; touch /srv/uploads/new")
    assert "1 file with 10 bytes" in said(host, f"{VOLUMES} plan /srv/uploads")
    said(host, f"{VOLUMES} restore /srv/uploads")
    assert said(host, "cd /srv/uploads; stat -c '%n %U %a' *; cat *") == "kept nobody 640\nas it was"


def test_files_keep_an_owner_whose_number_has_changed(host: Any) -> None:
    """As on a new host, where the deployment has created the folder."""
    made = "mkdir -p a/b; touch a/b/c a/root; ln -s /etc/hostname a/link; chown -h 4711:4712 . a a/b a/b/c a/link"
    said(host, f"cd /srv/uploads; {made}; systemctl start {BACKUP}; rm -r a; chown daemon:daemon .")
    said(host, f"{VOLUMES} plan /srv/uploads && {VOLUMES} restore /srv/uploads")
    found = said(host, "cd /srv/uploads; stat -c %U:%G . a a/b/c a/link a/root /etc/hostname kept").split()
    said(host, "cd /srv/uploads; rm -r a; chown root: .")
    assert found == [*["daemon:daemon"] * 4, "root:root", "root:root", "nobody:root"]


def test_the_empty_folder_of_a_new_host_replaces_no_backup(host: Any) -> None:
    before = state(host)["count"]
    said(host, "mv /srv/uploads/kept /root; rm -rf /var/lib/tandem-volumes /var/cache/tandem-volumes")
    assert host.run(f"systemctl start {BACKUP}").rc != 0
    assert state(host)["count"] == before
    # Its service is used before somebody restores the folder.
    said(host, f"touch /srv/uploads/new; systemctl start {BACKUP}; systemctl start tandem-volumes-check")
    assert state(host)["count"] == before + 1
    said(host, f"{RESTIC} backup --quiet --host={HOST} --time='2040-01-01 00:00:00' /root/kept")
    said(host, "systemctl start tandem-volumes-check")
    assert "2040" not in said(host, f"{RESTIC} snapshots")
    said(host, f"rm /srv/uploads/new; mv /root/kept /srv/uploads; systemctl start {BACKUP}")


def test_backups_continue_after_a_power_loss_has_emptied_the_configuration(host: Any) -> None:
    said(host, f"truncate -s 0 /var/lib/restic/{HOST}/config; systemctl restart tandem-volumes-server")
    said(host, f"systemctl start {BACKUP}")
    assert state(host)["count"] == 1
    assert said(host, f"ls /var/lib/restic/.damaged/{HOST}-*/snapshots")


def test_a_host_can_not_delete_its_backups(host: Any) -> None:
    said(host, f"systemctl start {BACKUP}")
    before = state(host)["count"]
    assert "unable to remove snapshot" in host.run(f"{RESTIC} forget --keep-last 1 --prune").stderr
    assert state(host)["count"] == before > 1


def test_a_host_reaches_only_its_own_repository(host: Any) -> None:
    ask = f"curl -s -o /dev/null -w '%{{http_code}}' --cacert /etc/tandem/tls/ca.pem https://{HOST}:8433"
    login = f"{HOST}:$(cat /etc/tandem/restic/keys/{HOST})"
    assert said(host, f"{ask}/{HOST}/config") == "401"
    assert said(host, f'{ask}/{HOST}/config -u "{login}"') == "200"
    assert said(host, f'{ask}/other/config -u "{login}"') == "401"


def test_only_the_server_and_root_read_keys_and_backups(host: Any) -> None:
    for path in (
        f"/etc/tandem/restic/{HOST}.env",
        f"/etc/tandem/restic/keys/{HOST}",
        f"/var/lib/restic/{HOST}",
    ):
        assert host.run(f"runuser -u nobody -- head -c 1 {path}").rc != 0, path


def test_no_metrics_stay_without_volumes(host: Any) -> None:
    """They would fire BackupTooOld."""
    assert host.file(str(METRICS)).exists
    play(Path(__file__).parents[1] / "converge.yml", restic_folders=[], restic_clients=[])
    assert not host.file(str(METRICS)).exists
