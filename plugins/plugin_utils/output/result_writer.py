# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""A process that sees how a playbook ends, also if it is killed, and then writes down the result."""

from __future__ import annotations

import json
import socket
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial

from ..controller import background

INTERRUPTED = "interrupted"
WRITE_SECONDS = 10  # for each host
WAIT_SECONDS = 3

# Writes a result on a host. An exception means that this was not possible.
Write = Callable[[str, str], None]


class ResultWriter:
    """The playbook's connection with this process, which remembers the last hosts that it was told."""

    def __init__(self, write: Write) -> None:
        """Start the process."""
        self._socket, other = socket.socketpair()

        def work() -> None:
            self._socket.close()
            _wait_and_write(other, write)

        background.start(work)
        other.close()

    def tell(self, hosts: Sequence[str], result: str = "") -> None:
        """Name the hosts that can take the result, the best one first, and the result when it is known."""
        with suppress(OSError):
            self._socket.sendall(f"{json.dumps([hosts, result])}\n".encode())

    def has_written(self) -> bool:
        """Wait until the result is written, but not for a host that hangs; return False if no host has taken it."""
        self._socket.settimeout(WAIT_SECONDS)
        try:
            return self._socket.recv(1) != b""
        except TimeoutError:
            return True
        finally:
            self._socket.close()


def _wait_and_write(playbook: socket.socket, write: Write) -> None:
    """Wait for the result or the end of the playbook, and write on the first host where this is possible."""
    hosts, result = list[str](), ""
    with playbook.makefile(encoding="utf-8") as messages:
        while not result and (message := messages.readline()):
            hosts, result = json.loads(message)
    if any(background.succeeds(partial(write, host, result or INTERRUPTED), WRITE_SECONDS) for host in hosts):
        playbook.send(b"1")
