# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Send all journals of this host to one log store. Exits if the store fails; systemd starts it again.

Each journal has its own position. `systemd-journal-upload` has only one, and skips the entries of a namespace that are
written after newer ones of another.
"""

from __future__ import annotations

import argparse
import http.client
import ssl
import sys
import time
from contextlib import suppress
from pathlib import Path

import journal_reader

BATCH_BYTES = 1024**2
POLL_S = 1.0
# After this time, a journal is read although its files seem unchanged, or although it has failed.
RETRY_S = 30.0
CONNECT_S = 10
RESPONSE_S = 60
# The store's proxy closes a connection after 10 s without a request.
IDLE_S = 5.0
STATE_KEY = "LAST_CURSOR="


class StoreError(Exception):
    """The store accepts no entries of any journal."""


class Refused(Exception):
    """The store can't read these entries."""


class Store:
    """VictoriaLogs, behind its proxy."""

    def __init__(self, url: str, ca: str, certificate: str, key: str) -> None:
        self.url, self.ca, self.identity = url, ca, (certificate, key)
        self.connection: http.client.HTTPConnection | None = None
        self.used_at = 0.0

    def send(self, entries: bytes) -> None:
        """Return when the store has accepted entries in the export format; raises `StoreError` or `Refused`."""
        try:
            connection = self._connection()
            headers = {"Content-Type": "application/vnd.fdo.journal"}
            connection.request("POST", "/insert/journald/upload", entries, headers)
            response = connection.getresponse()
            text = response.read().decode(errors="replace").strip()[:300]
        except (OSError, http.client.HTTPException) as error:
            raise StoreError(f"{self.url}: {error}") from error
        self.used_at = time.monotonic()
        if response.status != http.client.OK:
            kind = Refused if response.status == http.client.BAD_REQUEST else StoreError
            raise kind(f"{self.url} responds with code {response.status}: {text}")

    def _connection(self) -> http.client.HTTPConnection:
        if self.connection and self.connection.sock and time.monotonic() - self.used_at < IDLE_S:
            return self.connection
        if self.connection:
            self.connection.close()
        # For each connection, because certificates are renewed.
        context = ssl.create_default_context(cafile=self.ca)
        context.load_cert_chain(*self.identity)
        address = self.url.removeprefix("https://")
        self.connection = http.client.HTTPSConnection(address, timeout=CONNECT_S, context=context)
        self.connection.connect()
        self.connection.sock.settimeout(RESPONSE_S)
        return self.connection


class Upload:
    """One journal, and the position up to which the store has accepted it."""

    def __init__(self, name: str, states: Path, rewind_s: int) -> None:
        self.name, self.state, self.rewind_s = name, states / name / "state", rewind_s
        self.cursor: str | None = None
        self.seen: list[int] | None = None
        self.due_at = 0.0
        self.failed = False

    def step(self, store: Store) -> bool:
        """Send one batch, and return whether more is waiting; raises `StoreError`."""
        modified = journal_reader.modified(self.name)
        if time.monotonic() < self.due_at and (self.failed or modified == self.seen):
            return False
        self.due_at, self.failed = time.monotonic() + RETRY_S, False
        try:
            if self.cursor is None:
                self.cursor = journal_reader.rewind(self.name, self._saved(), self.rewind_s)
            entries, cursor = journal_reader.read(self.name, self.cursor, BATCH_BYTES)
            if entries:
                store.send(entries)
                self._save(cursor)
        except (OSError, Refused) as error:
            print(f"<3>The journal {self.name} is not delivered: {error}", file=sys.stderr)
            self.failed = True
            return False
        more = len(entries) >= BATCH_BYTES
        self.seen = None if more else modified
        return more

    def _saved(self) -> str:
        with suppress(FileNotFoundError):
            return self.state.read_text(encoding="ascii", errors="replace").partition(STATE_KEY)[2].strip()
        return ""

    def _save(self, cursor: str) -> None:
        self.cursor = cursor
        # With a full disk, the upload continues. A restart then sends entries twice.
        with suppress(OSError):
            self.state.parent.mkdir(exist_ok=True)
            new = self.state.with_suffix(".new")
            new.write_text(f"{STATE_KEY}{cursor}\n", encoding="ascii")
            new.replace(self.state)


def run(store: Store, journals: Path, states: Path, rewind_s: int) -> None:
    """Send a batch of each journal in turn, so that none delays the others; ends with `StoreError`."""
    uploads: dict[str, Upload] = {}
    while True:
        names = journals.read_text(encoding="ascii").split()
        uploads = {name: uploads.get(name) or Upload(name, states, rewind_s) for name in names}
        waiting = [upload.step(store) for upload in uploads.values()]
        if not any(waiting):
            time.sleep(POLL_S)


def main() -> None:
    """Entry point."""
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("--url", "--ca", "--certificate", "--key"):
        parser.add_argument(name, required=True)
    parser.add_argument("--journals", type=Path, required=True, help="file with their names; it may change")
    parser.add_argument("--states", type=Path, required=True, help="folder for the positions")
    parser.add_argument("--rewind", type=int, required=True, help="seconds that are sent again at the start")
    options = parser.parse_args()
    store = Store(options.url, options.ca, options.certificate, options.key)
    try:
        run(store, options.journals, options.states, options.rewind)
    except StoreError as error:
        sys.exit(f"<3>{error}")


if __name__ == "__main__":
    main()
