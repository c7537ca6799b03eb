"""The unit copies the backups within its sandbox, and reports their state; its key stays private."""

# testinfra ships no type information.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from tests.support.scenario import play, said

PROGRAM = "python3 -I /usr/lib/tandem/backup_copy.py"
METRICS = Path("/var/lib/prometheus/node-exporter/tandem_backup_copy.prom")
INFO = "/var/lib/pgbackrest/backup/tandem/backup.info"


def test_the_backups_are_copied_and_restored(host: Any) -> None:
    said(host, "systemctl start tandem-backup-copy")
    state = json.loads(said(host, f"{PROGRAM} list"))
    assert state["copied"] and state["verified"]["ok"] and state["versions"], state
    assert said(host, f"{PROGRAM} versions") == ""
    said(host, f"rm {INFO}")
    said(host, "getent passwd postgres || useradd --system postgres")
    assert "This host has the backups" in said(host, f"{PROGRAM} fetch")
    assert said(host, f"cat {INFO}") == "as it was"


def test_a_store_that_is_away_is_no_failed_unit(host: Any) -> None:
    said(host, "systemctl stop s3")
    assert "can't be reached" in said(host, f"{PROGRAM} versions")
    said(host, "systemctl start s3")
    assert said(host, "systemctl is-failed tandem-backup-copy || true") != "failed"


def test_only_root_reads_the_key(host: Any) -> None:
    assert host.run("runuser -u nobody -- head -c 1 /etc/tandem/backup-copy/store.json").rc != 0


def test_the_metrics_are_removed_with_the_copy(host: Any) -> None:
    """They would fire its alerts."""
    said(host, f"mkdir -p {METRICS.parent}; systemctl start tandem-backup-copy")
    assert "tandem_backup_copy_verified 1" in said(host, f"runuser -u nobody -- cat {METRICS}")
    play(Path(__file__).parents[1] / "converge.yml", backup_copy_store=None)
    assert not host.file(str(METRICS)).exists
