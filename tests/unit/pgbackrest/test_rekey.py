"""Backups can be restored after the key of their repository was changed, with the real pgBackRest."""

import subprocess
from pathlib import Path

import pytest

from tests.support.host_sandbox import on_host

ROOT = Path(__file__).resolve().parents[3]
START = """
mkdir -p /etc/pgbackrest /var/lib/pgbackrest /run/postgresql /var/lib/postgresql/17
cat >/etc/pgbackrest/pgbackrest.conf <<END
[global]
repo1-path=/var/lib/pgbackrest
repo1-cipher-type=aes-256-cbc
repo1-cipher-pass=old-key
repo1-bundle=y
repo1-retention-full=2
lock-path=/tmp/lock
spool-path=/tmp/spool
log-level-file=off
start-fast=y
[tandem]
pg1-path=/var/lib/postgresql/17/node
END
ln -s pgbackrest.conf /etc/pgbackrest/repository.conf
chown -R postgres: /etc/pgbackrest /var/lib/pgbackrest /run/postgresql /var/lib/postgresql /srv
chmod 1777 /dev/shm /tmp
cd /tmp
PYTHONPATH=/srv exec runuser -u postgres -- python3 -B /srv/rekeyed.py
"""


@pytest.mark.slow
def test_backups_stay_readable_when_the_key_is_changed(tmp_path):
    subprocess.run(["cp", "-r", ROOT / "roles/pgbackrest/files/backups", tmp_path], check=True)
    subprocess.run(["cp", Path(__file__).with_name("rekeyed.py"), tmp_path], check=True)
    done = subprocess.run(
        on_host(tmp_path, "sh", "-ec", START), capture_output=True, text=True, timeout=900, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert "restored" in done.stdout
