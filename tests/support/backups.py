"""pgBackRest on the repository of the witness, and restores of tables."""

from __future__ import annotations

import json
import time
from typing import Any

from lab import Lab
from tests.support.cluster import psql
from tests.support.hosts import WITNESS

PGBACKREST = ["pgbackrest", "--config=/etc/pgbackrest/repository.conf", "--stanza=tandem", "--repo=1"]
# Of a restore of tables, on the primary.
RESTORE_UNIT, SCRATCH = "tandem-restore-tables", "/var/lib/postgresql/scratch"


def pgbackrest(lab: Lab, *arguments: str) -> str:
    """Run a command of pgBackRest and return its output. Raises CalledProcessError if it fails."""
    return lab.run(WITNESS, [*PGBACKREST, *arguments], user="postgres", timeout=600, check=True).stdout


def backups(lab: Lab) -> list[dict[str, Any]]:
    """Return the backups as `pgbackrest info` describes them, the oldest first."""
    return list(json.loads(pgbackrest(lab, "--output=json", "info"))[0]["backup"])


def restorable_moment(lab: Lab) -> str:
    """Make a backup, and return a second after it that has passed, for `tandem restore --to`."""
    lab.run(WITNESS, ["systemctl", "start", "tandem-backup"], timeout=600, check=True)
    moment = int(time.time()) + 1
    time.sleep(moment + 1 - time.time())
    return time.strftime("%F %T", time.gmtime(moment))


def left_by_restore(lab: Lab, host: str) -> str:
    """Return the folder, processes and unit that a restore of tables has left on a host."""
    left = f"""
      ls -d {SCRATCH}
      pgrep -u postgres -f {SCRATCH}
      systemctl list-units --all --legend=no {RESTORE_UNIT}.service"""
    return lab.run(host, ["sh", "-c", left]).stdout.strip()


def restored_schemas(lab: Lab, host: str, database: str) -> str:
    """Return a line for each schema with restored tables: its name, and whether the service can read it."""
    query = f"""select nspname, has_schema_privilege('{database}', nspname, 'usage') from pg_namespace
      where nspname like 'restored%'"""
    return psql(lab, host, query, database)
