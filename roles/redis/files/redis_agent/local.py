"""The Valkey of an instance on this host: what it does, and how that is changed. Methods raise OSError."""

from __future__ import annotations

import shlex
import time
from collections import deque
from collections.abc import Mapping
from pathlib import Path
from typing import Literal

from . import storage, valkey
from .rules import Notes, Server
from .settings import Instance

NOBODY = ("127.0.0.1", 1)
# In seconds; the first one as min-replicas-max-lag in valkey.conf.
MOST_LAG, CATCHING_UP = 2, 2.0


class Local:
    """One instance. `primaries`: address and port of this instance on the other host, by the name of that."""

    def __init__(self, instance: Instance, primaries: Mapping[str, tuple[str, int]]) -> None:
        self.instance, self._primaries = instance, primaries
        self.info: dict[str, str] = {}
        self._connection: valkey.Connection | None = None
        self._started = self._heard = 0.0
        self._run = ""
        self._loaded: dict[Path, int] = {}
        # Offsets of the primary that its replica has not acknowledged, and when each was seen.
        self._unacknowledged: deque[tuple[int, float]] = deque()

    def close(self) -> None:
        """End the connection; the next command opens another one."""
        if self._connection:
            self._connection.close()
        self._connection = None

    @property
    def connection(self) -> valkey.Connection:
        """The connection to it."""
        self._connection = self._connection or valkey.connect(self.instance)
        return self._connection

    @property
    def notes(self) -> Notes:
        """The notes beside its data."""
        return storage.read_notes(self.instance.data / storage.PRESENT)

    def note(self, notes: Notes) -> None:
        """Store notes."""
        storage.write_notes(self.instance.data / storage.PRESENT, notes)

    def look(self) -> Server:
        """Return its state."""
        self.info = info = self.connection.info("server", "memory", "persistence", "replication")
        if info["loading"] == "1":
            raise valkey.ValkeyError("it loads its data")
        now, link = time.monotonic(), link_of(info)
        if info["run_id"] != self._run:
            self._run, self._started, self._heard, self._loaded = info["run_id"], now, now, {}
        if link == "up":
            self._heard = max(self._heard, now - int(info["master_last_io_seconds_ago"]))
        elif link == "copying" or info["role"] == "master":
            self._heard = now
        followed = (info.get("master_host"), int(info.get("master_port", 0)))
        return Server(
            is_primary=info["role"] == "master",
            follows=next((host for host, place in self._primaries.items() if place == followed), ""),
            works_alone="min_slaves_good_slaves" not in info,
            has_replica=replica_offset(info) is not None,
            link=link,
            rewrites="1" in (info["aof_rewrite_in_progress"], info["aof_rewrite_scheduled"]),
            running=now - self._started,
            silence=now - self._heard,
            behind=self._behind(now),
        )

    def _behind(self, now: float) -> float:
        """Return how long the replica has lacked a write, in seconds. Valkey's `lag` only tells when it answered."""
        acknowledged, offsets = replica_offset(self.info), self._unacknowledged
        offsets.append((int(self.info["master_repl_offset"]), now))
        while offsets and (acknowledged is None or offsets[0][0] <= acknowledged):
            offsets.popleft()
        return now - offsets[0][1] if offsets else 0.0

    def reload(self) -> None:
        """Apply its configuration, users and certificate, if their files have changed."""
        if self._loaded and self._loaded == _times(list(self._loaded)):
            return
        file = self.instance.configuration / "valkey.conf"
        times = _times([file, file.with_name("users.acl")])
        parameters = read_parameters(file)
        times |= _times([Path(value) for name, value in parameters.items() if name.endswith("-file")])
        storage.write_users(self.instance)
        self.connection.call("ACL", "LOAD")
        self.connection.call("CONFIG", "SET", *(word for pair in parameters.items() for word in pair))
        self._loaded = times

    def lead(self) -> None:
        """Take writes, also without a replica."""
        self.connection.call("CONFIG", "SET", "min-replicas-to-write", 0)
        self.connection.call("REPLICAOF", "NO", "ONE")

    def follow(self, host: str) -> None:
        """Become a replica of a host, and disconnect the clients."""
        self.connection.call("CONFIG", "SET", "min-replicas-to-write", 1)
        self.connection.call("REPLICAOF", *self._primaries.get(host, NOBODY))
        self.connection.call("CLIENT", "KILL", "TYPE", "normal")
        self.connection.call("CLIENT", "KILL", "TYPE", "pubsub")
        self.connection.call("CLIENT", "UNPAUSE")

    def require_replica(self) -> bool:
        """Take writes only with a replica, and return whether that has all earlier ones on its disk."""
        self.connection.call("CONFIG", "SET", "min-replicas-to-write", 1)
        # WAITAOF waits for what this connection has sent to replicas.
        self.connection.call("PUBLISH", "__tandem__", "")
        return bool(self.connection.call("WAITAOF", 0, 1, int(CATCHING_UP * 1000))[1])

    def pause(self) -> bool:
        """Delay writes, and return whether the replica has got all earlier ones; if not, they continue."""
        self.connection.call("CLIENT", "PAUSE", int((CATCHING_UP + valkey.TIMEOUT) * 1000), "WRITE")
        end = time.monotonic() + CATCHING_UP
        while time.monotonic() < end:
            info = self.connection.info("replication")
            if replica_offset(info) == int(info["master_repl_offset"]):
                return True
            time.sleep(0.02)
        self.connection.call("CLIENT", "UNPAUSE")
        return False


def read_parameters(file: Path) -> dict[str, str]:
    """Return the parameters of a valkey.conf."""
    lines = (shlex.split(line, comments=True) for line in file.read_text(encoding="utf-8").splitlines())
    return {words[0]: " ".join(words[1:]) for words in lines if words}


def link_of(info: Mapping[str, str]) -> Literal["up", "copying", "down"]:
    """Return the state of a replica's link; `down` for a primary."""
    if info.get("master_link_status") != "up":
        return "copying" if info.get("master_sync_in_progress") == "1" else "down"
    return "up"


def replica_offset(info: Mapping[str, str]) -> int | None:
    """Return what a primary's replica has acknowledged, in bytes; None without one that answers."""
    lines = [info[f"slave{number}"] for number in range(2) if f"slave{number}" in info]
    for replica in (dict(item.split("=") for item in line.split(",")) for line in lines):
        if replica["state"] == "online" and int(replica["lag"]) <= MOST_LAG:
            return int(replica["offset"])
    return None


def _times(paths: list[Path]) -> dict[Path, int]:
    return {path: path.stat().st_ctime_ns for path in paths}
