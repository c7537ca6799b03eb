"""The packages of the platform's hosts in a folder, for tests that run programs of Debian 13 on other machines.

`make setup` creates it once per user; the programs run in a sandbox with this folder as the root.
"""

from __future__ import annotations

import hashlib
import json
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

from lab import base, mirror

# In addition to the packages that most hosts have.
OPTIONAL = [
    "dehydrated",
    "gdnsd",
    "keepalived",
    "pebble",  # an ACME server for tests
    "python3-yaml",
    "restic",
    "restic-rest-server",
    "systemd-timesyncd",
]
# Folders of other recipes, and interrupted ones, are removed after this.
UNUSED_SECONDS = 14 * 24 * 3600
OPTIONS = [
    *base.OPTIONS,
    # Without the default cluster of Postgres.
    '--essential-hook=mkdir -p "$1/etc/postgresql-common/createcluster.d"',
    '--essential-hook=echo create_main_cluster = false > "$1/etc/postgresql-common/createcluster.d/no.conf"',
    f"--include={','.join([*base.PACKAGES, *base.PLATFORM_PACKAGES, *OPTIONAL])}",
]


def folder() -> Path:
    """Return where the packages are."""
    key = hashlib.sha256(json.dumps(OPTIONS).encode()).hexdigest()[:12]
    cache = os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache"
    return Path(cache, "tandem", "host-packages", key)


def ensure() -> Path:
    """Install the packages if they are missing; return their folder. Exits if that fails."""
    wanted = folder()
    if not wanted.exists():
        print(
            "Installing the hosts' packages into a folder, for tests (one to three minutes, once)", flush=True
        )
        building = wanted.with_name(f"{wanted.name}.{os.getpid()}")
        building.parent.mkdir(parents=True, exist_ok=True)
        command = ["mmdebstrap", *OPTIONS, base.SUITE, str(building), *mirror.find().sources(base.SUITE)]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if done.returncode:
            shutil.rmtree(building, ignore_errors=True)
            sys.exit(f"The hosts' packages could not be installed:\n{done.stderr[-2000:]}")
        if wanted.exists():  # another checkout was quicker
            shutil.rmtree(building)
        else:
            building.rename(wanted)
    wanted.touch()
    for other in wanted.parent.iterdir():
        if other.stat().st_mtime < time.time() - UNUSED_SECONDS:
            shutil.rmtree(other)
    return wanted


if __name__ == "__main__":
    ensure()
