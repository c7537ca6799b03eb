"""The connections to a host, through which the console runs modules that only read."""

from __future__ import annotations

import json
import os
import re
import tempfile
import threading
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.channel.client import (
    CODE_FOLDER,
    PACKAGE,
    code_files,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.channel.relay import Connection, Ended

# `ssh` takes the first value of an option. With a connection of its own, it ends 8 s after its host.
SSH_OPTIONS = ("-S", "none", "-oServerAliveInterval=2", "-oServerAliveCountMax=3")
AT_ONCE = 3
CALL_SECONDS = 40
# Further attempts could lock the account.
REFUSED = re.compile(r"Permission denied \(|sudo: .*password")


class HostError(Exception):
    """A module has failed; the message contains the reason."""


class Unreachable(HostError):
    """The host does not answer."""


class Host:
    """A host with up to `AT_ONCE` connections, which are opened when they are needed."""

    def __init__(self, described: Mapping[str, Any]) -> None:
        """`described`: a line of the playbook `console`."""
        self.name: str = described["name"]
        self.services: list[str] = described["services"]
        program, *words = described["command"]
        self._command, self._password = [program, *SSH_OPTIONS, *words], described["password"]
        self._idle: list[Connection] = []
        self._lock, self._turns = threading.Lock(), threading.Semaphore(AT_ONCE)
        self._refusal = ""

    def run(self, module: str, **arguments: Any) -> dict[str, Any]:
        """Run a module of the collection in check mode, and return its result. Raises `HostError`."""
        # Without `no_log`, each call would leave an entry in the host's journal.
        arguments |= {"_ansible_check_mode": True, "_ansible_no_log": True}
        call = {"module": f"{PACKAGE}.modules.{module}", "arguments": arguments}
        with self._turns:
            connection = self._take() or self._connect()
            try:
                connection.send(json.dumps([call]).encode() + b"\n")
                (answer,) = json.loads(connection.line(CALL_SECONDS))
            except (Ended, OSError):
                connection.close()
                raise Unreachable("the connection has ended, or the answer takes too long") from None
            with self._lock:
                self._idle.append(connection)
        try:
            result: dict[str, Any] = json.loads(answer["stdout"])
        except ValueError:
            raise HostError(last_line(answer["stderr"]) or f"{module} has no result") from None
        if result.get("failed"):
            raise HostError(result["msg"])
        return result

    def has_gone(self) -> bool:
        """Return whether a connection has ended by itself."""
        with self._lock:
            return any(connection.ssh.poll() is not None for connection in self._idle)

    def close(self) -> None:
        """End the connections that wait, and their processes on the host."""
        while connection := self._take():
            connection.close()

    def _take(self) -> Connection | None:
        with self._lock:
            return self._idle.pop() if self._idle else None

    def _connect(self) -> Connection:
        if self._refusal:
            raise Unreachable(self._refusal)
        with tempfile.TemporaryFile() as errors:
            connection = Connection(self._command, errors)
            with suppress(Ended, OSError):
                connection.send(f"{self._password}\n\n".encode() if self._password else b"\n")
                connection.open(code_files(), os.environ.get("TANDEM_CODE_FOLDER", CODE_FOLDER))
                return connection
            connection.close()
            errors.seek(0)
            said = last_line(errors.read().decode(errors="replace")) or "the connection has ended"
        if REFUSED.search(said):
            self._refusal = said = (
                f"{said.rstrip('.')}. Next: start the console again; -K asks for sudo's password"
            )
        raise Unreachable(said)


def last_line(text: str) -> str:
    """Return the last line that is not empty."""
    return text.strip().rpartition("\n")[2]
