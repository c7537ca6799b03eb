# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Run the migration units of services and return their results. Knows nothing of Ansible.

The record of the migrations is in each database. The marker on the host is only for runs while the database can't be
asked.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

from ..host.systemd import run as systemctl
from . import host
from .environment_files import variable
from .instances import Systemd, SystemdError

RUNTIME = Path("/run")
TEMPORARY_FAILURE = 75
# The unit itself has no limit: a migration takes as long as it takes.
WAIT_SECONDS = 4 * 3600
ASK_SECONDS = 3
# The tables are those of migrate_service.py.
RECORDED = """select
    exists (select from tandem_releases.migrated where service = %(service)s and release = %(release)s),
    exists (select from tandem_releases.initialised where service = %(service)s)"""


@dataclass(frozen=True)
class Migration:
    """A service's migrations for one release."""

    service: str
    release: str

    @property
    def unit(self) -> str:
        """The unit that runs them."""
        return f"{self.service}-migrate.service"

    @property
    def marker(self) -> Path:
        """The file that names the release that was last migrated from this host."""
        return host.SETTINGS / self.service / "migrated"

    @property
    def result(self) -> Path:
        """The file with the unit's result."""
        return RUNTIME / f"tandem-{self.service}-migrate" / "result.json"

    @property
    def marked(self) -> bool:
        """Whether this host has seen this release's migrations done."""
        try:
            return self.marker.read_text(encoding="utf-8").strip() == self.release
        except FileNotFoundError:
            return False

    def recorded(self) -> bool | None:
        """Return whether the database records that nothing is left to do; None if it can't be asked."""
        try:
            import psycopg2
        except ImportError:
            return None
        folder = host.SETTINGS / self.service / "migration"
        try:
            plan = json.loads((folder / "plan.json").read_text(encoding="utf-8"))
            dsn = variable((folder / "environment").read_text(encoding="utf-8"), "DATABASE_DSN")
            password = (folder / "credentials/database_password").read_text(encoding="utf-8").strip()
            with closing(psycopg2.connect(dsn, password=password, connect_timeout=ASK_SECONDS)) as connection:
                cursor = connection.cursor()
                cursor.execute(RECORDED, {"service": self.service, "release": self.release})
                ((migrated, initialised),) = cursor.fetchall()
        except psycopg2.errors.UndefinedTable:
            return False
        except (OSError, ValueError, psycopg2.Error):
            return None
        return bool((migrated or not plan["migrate"]) and (initialised or not plan["init_command"]))

    @property
    def is_done(self) -> bool:
        """Whether nothing is left to do, as far as this can be known without its unit."""
        recorded = self.recorded()
        return self.marked if recorded is None else recorded


@dataclass(frozen=True)
class Outcome:
    """What became of a migration: what was done, a problem that stops the release, or a remark that does not."""

    migration: Migration
    done: tuple[str, ...] = ()
    problem: str = ""
    remark: str = ""


def run(migrations: Sequence[Migration], systemd: Systemd) -> list[Outcome]:
    """Run the units of all services with something to do, at once, and wait for them."""
    migrations = [one for one in migrations if not (one.marked and one.recorded())]
    if not migrations:
        return []
    for migration in migrations:
        migration.result.unlink(missing_ok=True)
    systemd.reload()
    systemctl(["restart", "--", *(migration.unit for migration in migrations)], timeout=WAIT_SECONDS)
    return [_outcome(migration, systemd) for migration in migrations]


def _outcome(migration: Migration, systemd: Systemd) -> Outcome:
    try:
        done = tuple(json.loads(migration.result.read_text(encoding="utf-8")))
    except (FileNotFoundError, ValueError):
        return _failure(migration, systemd)
    if not migration.marked:
        migration.marker.write_text(migration.release + "\n", encoding="utf-8")
    return Outcome(migration, done)


def _failure(migration: Migration, systemd: Systemd) -> Outcome:
    status = _exit_status(migration, systemd)
    if status == TEMPORARY_FAILURE and migration.marked:
        text = f"{migration.service}: the database can't be reached; this release was migrated before"
        return Outcome(migration, remark=text)
    reason = (
        "the database can't be reached" if status == TEMPORARY_FAILURE else f"it ended with status {status}"
    )
    return Outcome(
        migration,
        problem=f"{migration.service}: the migrations of release {migration.release} failed: {reason}. All "
        f"instances continue to run their present revision.\nThe end of the journal:\n"
        f"{systemd.journal(migration.unit, migration.service)}\nNext: correct the cause and run the playbook "
        f"again; more with: journalctl --namespace=+{migration.service} -u {migration.unit}",
    )


def _exit_status(migration: Migration, systemd: Systemd) -> int | str:
    try:
        said = systemd.call("show", "--value", "--property=ExecMainStatus", "--", migration.unit).strip()
    except SystemdError as error:
        return str(error)
    return int(said) if said.isdecimal() else said
