# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The controller's end of the channel: holds `ssh` to one host, and passes on the requests of tasks, one at a time.

Ansible runs each task in a new process, so this is a program of its own, which tasks reach by a socket. It reads its
settings from its input, and ends with the playbook or with the connection.
"""

from __future__ import annotations

import base64
import contextlib
import hashlib
import io
import json
import os
import select
import socket
import subprocess
import sys
import time
import zipfile
from collections.abc import Mapping
from pathlib import Path
from typing import IO, Any

POLL_SECONDS = 0.2
OPEN_SECONDS = 60
# A host that sends no heartbeat for so long may have booted. The next task connects again.
SILENCE_SECONDS = 5


class Ended(Exception):
    """The playbook or the connection has ended."""


class Connection:
    """`command`: `ssh` with the program for the host. `errors`: a file for its messages."""

    def __init__(self, command: list[str], errors: IO[bytes] | None = None) -> None:
        self.ssh: Any = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors
        )
        self.received = bytearray()
        self.heard = time.monotonic()

    def open(self, files: Mapping[str, str], code_folder: str) -> None:
        """Start the server, and send it the code if the host lacks it. `files`: their paths, by name on the host."""
        contents = {name: Path(path).read_bytes() for name, path in sorted(files.items())}
        version = hashlib.sha256(repr(contents).encode()).hexdigest()[:16]
        server = Path(__file__).with_name("server.py").read_text(encoding="utf-8")
        self.send(json.dumps([server, f"{code_folder}/{version}"]).encode() + b"\n")
        # Before it come the messages of sudo and of the shell.
        while b'{"has_code"' not in (greeting := self.line(OPEN_SECONDS)):
            pass
        if b"false" in greeting:
            self.send(archive(contents) + b"\n")
        self.line(OPEN_SECONDS)

    def send(self, line: bytes) -> None:
        """Send a line to the host."""
        self.ssh.stdin.write(line)
        self.ssh.stdin.flush()

    def line(self, seconds: float) -> bytes:
        """Return the next line of the host that is not empty. Raises `Ended`."""
        while True:
            line, end, rest = self.received.lstrip(b"\n").partition(b"\n")
            if end:
                self.received = rest
                return bytes(line + end)
            self.wait(seconds)

    def wait(self, seconds: float, listener: socket.socket | None = None) -> bool:
        """Wait for output of the host, or for a task (True). Raises `Ended` if the host is silent for `seconds`."""
        while True:
            ready = select.select([self.ssh.stdout, *filter(None, [listener])], [], [], POLL_SECONDS)[0]
            if self.ssh.stdout in ready:
                if not (data := os.read(self.ssh.stdout.fileno(), 2**20)):
                    raise Ended
                self.received += data
                self.heard = time.monotonic()
                return False
            if time.monotonic() - self.heard > seconds or not self.is_needed():
                raise Ended
            if ready:
                return True

    def is_needed(self) -> bool:
        """Return whether somebody still waits for the host."""
        return True

    def close(self) -> None:
        """End the server."""
        with contextlib.suppress(OSError):
            self.ssh.stdin.close()
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.ssh.wait(1)
        self.ssh.kill()


class Relay(Connection):
    """A connection for the tasks of a playbook. `playbook`: its process. `place`: the path of the socket."""

    def __init__(self, command: list[str], playbook: int, place: Path) -> None:
        super().__init__(command)
        self.playbook, self.place = playbook, place

    def serve(self, listener: socket.socket) -> None:
        """Pass requests and answers on, until a task sends an empty request. Raises `Ended`."""
        while True:
            if not self.wait(SILENCE_SECONDS, listener):
                self.received.clear()
                continue
            with listener.accept()[0] as task:
                task.sendall(b"\n")
                request = task.makefile("rb").readline()
                if not request.endswith(b"]\n"):
                    self.close()
                    return
                self.send(request)
                task.sendall(self.line(float("inf")))

    def is_needed(self) -> bool:
        """Return whether the socket exists. Raises `OSError` if the playbook has ended."""
        os.kill(self.playbook, 0)
        return self.place.exists()

    def close(self) -> None:
        """Let no further task connect, and end the server."""
        if not self.ssh.stdin.closed:
            self.place.unlink(missing_ok=True)
            super().close()


def archive(contents: Mapping[str, bytes]) -> bytes:
    """Return files as one line of text."""
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as files:
        for name, content in contents.items():
            files.writestr(name, content)
    return base64.b64encode(packed.getvalue())


def main(given: IO[str]) -> None:
    """Run one channel."""
    settings = json.load(given)
    with socket.socket(fileno=settings["listener"]) as listener:
        relay = Relay(settings["command"], settings["playbook"], Path(settings["place"]))
        try:
            with contextlib.suppress(Ended, OSError):
                relay.open(settings["files"], settings["code_folder"])
                relay.serve(listener)
        finally:
            relay.close()


if __name__ == "__main__":
    main(sys.stdin)
