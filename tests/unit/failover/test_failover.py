"""Faults on a small cluster of the real pg_auto_failover, in a sandbox with the packages of the hosts."""

import subprocess
from pathlib import Path

import pytest

from tools import host_packages

ROOT = Path(__file__).resolve().parents[3]
START = """
mkdir /run/cluster /run/postgresql
chown postgres: /run/cluster /run/postgresql
cd /run/cluster
export PYTHONPATH=/run/repository/collections
exec runuser -u postgres -- python3 -B /run/repository/tests/unit/failover/scenarios.py "$0"
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    "scenario", ["primary_dies_during_an_import", "old_primary_returns_after_its_wal_was_removed"]
)
def test_failover(scenario):
    command = [
        "bwrap",
        *("--overlay-src", str(host_packages.ensure()), "--tmp-overlay", "/"),
        *("--dev", "/dev", "--proc", "/proc"),
        *("--unshare-net", "--unshare-pid", "--unshare-ipc", "--cap-add", "ALL", "--clearenv"),
        *("--die-with-parent", "--setenv", "PATH", "/usr/sbin:/usr/bin"),
        *("--ro-bind", str(ROOT), "/run/repository", "sh", "-ec", START, scenario),
    ]
    done = subprocess.run(command, capture_output=True, text=True, timeout=400, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
