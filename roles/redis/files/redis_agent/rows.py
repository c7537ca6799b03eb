"""The rows in Postgres that name the primaries."""

from __future__ import annotations

import select
import socket
import time
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

import psycopg2
from psycopg2 import extensions

from .rules import Row
from .settings import Settings

# In seconds. A hung server keeps its connections, so each wait ends on this side.
ANSWER, TCP_HANDSHAKE = 3.0, 0.6
# No statement_timeout: if it ends the wait for the standby, Postgres reports success.
OPTIONS = (
    "-c statement_timeout=0 -c lock_timeout=2000 -c synchronous_commit=on -c client_min_messages=warning"
)
CREATE = (
    "create table if not exists primaries"
    " (instance text primary key, holder text not null, synced boolean not null, epoch bigint not null)"
)
READ = """
select array(select array[instance, holder, synced::text, epoch::text] from primaries),
       exists (select from pg_stat_activity where application_name = %s and state_change > now() - interval '2 s')"""
INSERT = (
    "insert into primaries (holder, synced, epoch, instance) values (%s, %s, %s, %s) on conflict do nothing"
)
UPDATE = "update primaries set holder = %s, synced = %s, epoch = %s where instance = %s and epoch = %s"


class NoDatabase(Exception):
    """No primary of Postgres has answered. A change may still take effect."""


@dataclass(frozen=True)
class Seen:
    """`rows`: by instance. `preferred`: the host with the primary of Postgres, if its agent works."""

    rows: dict[str, Row]
    preferred: str


class Rows:
    """A session on the primary of Postgres, which is opened again after an error. Its methods raise `NoDatabase`."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._connection: Any = None
        self._leader = ""
        extensions.set_wait_callback(_wait)

    def read(self) -> Seen:
        """Return all rows."""
        found, peer_works = self._run(READ, [_application(self._settings.peer)]).fetchone()
        rows = {name: Row(holder, synced == "true", int(epoch)) for name, holder, synced, epoch in found}
        return Seen(rows, self._leader if peer_works or self._leader == self._settings.host else "")

    def change(self, name: str, old: Row | None, new: Row) -> bool:
        """Replace a row if it is still the old one, and return whether it was."""
        values = [new.holder, new.synced, new.epoch, name]
        cursor = self._run(UPDATE, [*values, old.epoch]) if old else self._run(INSERT, values)
        return bool(cursor.rowcount)

    def delete(self, name: str) -> bool:
        """Delete a row, and return whether there was one."""
        return bool(self._run("delete from primaries where instance = %s", [name]).rowcount)

    def close(self) -> None:
        """End the session."""
        if self._connection:
            self._connection.close()
        self._connection = None

    def _run(self, statement: str, values: Sequence[Any]) -> Any:
        try:
            if self._connection is None:
                self._open()
            cursor = self._connection.cursor()
            cursor.execute(statement, values)
            # Such as "canceling wait for synchronous replication": the standby may lack the commit.
            if self._connection.notices:
                raise psycopg2.OperationalError(self._connection.notices[0])
        except psycopg2.Error as error:
            self.close()
            raise NoDatabase(" ".join(str(error).split())) from None
        return cursor

    def _open(self) -> None:
        settings, errors = self._settings, []
        for host in filter(None, (settings.host, settings.peer)):
            address = settings.addresses[host]
            try:
                # A lost host must not delay the next attempt at the other one.
                socket.create_connection((address, settings.postgres["port"]), TCP_HANDSHAKE).close()
                self._connection = psycopg2.connect(
                    **settings.postgres,
                    host=address,
                    target_session_attrs="read-write",
                    application_name=_application(settings.host),
                    options=OPTIONS,
                )
            except (OSError, psycopg2.Error) as error:
                errors.append(f"{host}: {error}")
                continue
            self._leader, self._connection.autocommit = host, True
            self._connection.cursor().execute(CREATE)
            return
        raise psycopg2.OperationalError("; ".join(errors))


def _application(host: str) -> str:
    return f"redis-agent {host}"[:63]


def _wait(connection: extensions.connection) -> None:
    """Wait until a connection is ready. Raises psycopg2.OperationalError."""
    end = time.monotonic() + ANSWER
    while (state := connection.poll()) != extensions.POLL_OK:
        wanted = [
            [connection.fileno()] * (state == one) for one in (extensions.POLL_READ, extensions.POLL_WRITE)
        ]
        if not any(select.select(wanted[0], wanted[1], [], max(0, end - time.monotonic()))):
            raise psycopg2.OperationalError(f"no answer within {ANSWER:g} s")
