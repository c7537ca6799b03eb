"""Commands to a Valkey on this host, through its socket."""

from __future__ import annotations

import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import Any

from .settings import Instance

ADMINISTRATOR = "tandem"
# In seconds. Longer than any command that waits.
TIMEOUT = 3.0


class ValkeyError(OSError):
    """Valkey has refused a command, or has ended."""


class Connection:
    """A connection. Its methods raise OSError; after one, close it."""

    def __init__(self, path: Path, timeout: float | None = TIMEOUT) -> None:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(timeout)
            connection.connect(str(path))
            self._stream = connection.makefile("rwb")

    def close(self) -> None:
        """End the connection."""
        with suppress(OSError):
            self._stream.close()

    def call(self, *words: str | int) -> Any:
        """Send a command, and return its reply: a text, a number, a list or None."""
        parts = [str(word).encode() for word in words]
        self._stream.write(b"*%d\r\n" % len(parts))
        self._stream.writelines(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts)
        self._stream.flush()
        return self._reply()

    def _reply(self) -> Any:
        line = self._stream.readline().decode().rstrip()
        kind, rest = line[:1], line[1:]
        if kind in ("", "-"):
            raise ValkeyError(rest or "Valkey has closed the connection")
        if kind == "+":
            return rest
        if kind == ":":
            return int(rest)
        if int(rest) < 0:
            return None
        if kind == "$":
            return self._stream.read(int(rest) + 2)[:-2].decode()
        return [self._reply() for _ in range(int(rest))]

    def info(self, *sections: str) -> dict[str, str]:
        """Return the fields of INFO."""
        lines = self.call("INFO", *sections).splitlines()
        return dict(line.split(":", 1) for line in lines if ":" in line)


def connect(instance: Instance) -> Connection:
    """Return a connection of the administrator. Raises OSError."""
    connection = Connection(instance.runtime / "socket")
    try:
        connection.call("AUTH", ADMINISTRATOR, (instance.runtime / "password").read_text(encoding="utf-8"))
    except OSError:
        connection.close()
        raise
    return connection


@contextmanager
def trial(*arguments: str) -> Iterator[Connection]:
    """Run a Valkey without a port, until the block ends. Raises ValkeyError with its log if it does not start."""
    with tempfile.TemporaryDirectory() as folder, Path(folder, "log").open("w+") as log:
        path = Path(folder, "socket")
        own = (
            "--port",
            "0",
            "--tls-port",
            "0",
            "--unixsocket",
            str(path),
            "--save",
            "",
            "--loglevel",
            "warning",
        )
        with subprocess.Popen(
            ["valkey-server", *arguments, *own], cwd=folder, stdout=log, stderr=log
        ) as process:
            try:
                while process.poll() is None and not _has_loaded(path):
                    time.sleep(0.02)
                if process.poll() is not None:
                    log.seek(0)
                    raise ValkeyError(
                        "".join(line for line in log if "overcommit" not in line)[:1000].strip()
                    )
                with closing(Connection(path, timeout=None)) as connection:
                    yield connection
            finally:
                process.kill()


def _has_loaded(path: Path) -> bool:
    try:
        with closing(Connection(path)) as connection:
            connection.call("PING")
    except OSError as error:
        return str(error).startswith("NOAUTH")
    return True
