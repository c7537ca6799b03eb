# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The host's load balancer: HAProxy's runtime interface, which drains and enables instances and services.

In HAProxy, service x is the backend svc_x, and its instances are the servers i0 (the spare one), i1, i2, ….
A service in the drain map answers 503 to the health checks of edges and other hosts, so that they send its requests
elsewhere.

Streams are WebSockets and the connections of EventSource, whose clients connect again by themselves. They have the
backend streams_x, which follows svc_x. If instances have threads, streams are in svc_x, and the table open_streams
counts them.
"""

from __future__ import annotations

import csv
import re
import socket
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

SOCKET = Path("/run/haproxy/admin.sock")
DRAIN_MAP = "/etc/haproxy/drain.map"
REQUESTS, STREAMS = "svc_", "streams_"  # prefixes of backends
OPEN_STREAMS = re.compile(r"key=i(\d+)/(\S+) .*conn_cur=(\d+)")
CALL_SECONDS = 10.0
MAX_ANSWER = 16 * 1024 * 1024


class HaproxyError(Exception):
    """HAProxy does not respond or rejects the command; the message contains the command and the response."""


@dataclass(frozen=True)
class Server:
    """The state of an instance in the load balancer. `sessions`: its requests, without streams."""

    status: str
    sessions: int
    port: int = 0

    @property
    def usable(self) -> bool:
        """Whether it gets new requests."""
        return self.status.startswith(("UP", "no check"))

    @property
    def drained(self) -> bool:
        """Whether it is drained or in maintenance."""
        return self.status.startswith(("DRAIN", "MAINT")) or "(agent)" in self.status


@dataclass(frozen=True)
class Counters:
    """What an instance has done since HAProxy started.

    `failed`: responses with a status from 500 on, and requests without a response. `milliseconds`: the average until a
    response starts, over about the last 512 requests.
    """

    requests: int
    failed: int
    milliseconds: float


def _counters(row: Mapping[str, str]) -> Counters:
    statuses = {name: int(value or 0) for name, value in row.items() if name.startswith("hrsp_")}
    unanswered = int(row["econ"] or 0) + int(row["eresp"] or 0)
    return Counters(
        requests=sum(statuses.values()) + unanswered,
        failed=statuses["hrsp_5xx"] + unanswered,
        milliseconds=float(row["rtime"] or 0),
    )


class Haproxy:
    """Commands to HAProxy on its runtime socket. `may_be_stopped`: one that does not answer counts as absent."""

    def __init__(self, path: Path = SOCKET, may_be_stopped: bool = False) -> None:
        self.path = path
        self.may_be_stopped = may_be_stopped

    @property
    def present(self) -> bool:
        """Whether HAProxy runs here."""
        if self.may_be_stopped:
            try:
                self._talk("show version")
            except OSError:
                return False
        return self.path.exists()

    def servers(self, service: str) -> dict[int, Server]:
        """Return a service's instances by number; {} without a load balancer or if it does not have the service."""
        if not self.present:
            return {}
        return self.all_servers().get(service, {})

    def all_servers(self) -> dict[str, dict[int, Server]]:
        """Return the instances of all services in the load balancer."""
        if not self.present:
            return {}
        found: dict[str, dict[int, Server]] = {}
        rows, streams = list(self._rows(REQUESTS)), self._open_streams()
        for service, number, row in rows:
            sessions = int(row["scur"] or 0) + int(row["qcur"] or 0) - streams.get((service, number), 0)
            port = int(row.get("addr", "").rpartition(":")[2] or 0)
            found.setdefault(service, {})[number] = Server(row["status"], max(sessions, 0), port)
        return found

    def _open_streams(self) -> dict[tuple[str, int], int]:
        """Return the number of streams of each instance with threads; {} if the configuration has no such table."""
        lines = self.ask("show table open_streams").splitlines()
        found = [OPEN_STREAMS.search(line) for line in lines]
        return {(match[2], int(match[1])): int(match[3]) for match in found if match}

    def counters(self) -> dict[str, Counters]:
        """Return the counters of all instances by name, as in `users@1`."""
        found = {f"{service}@{number}": _counters(row) for service, number, row in self._rows(REQUESTS)}
        for service, number, row in self._rows(STREAMS):
            name, streams = f"{service}@{number}", _counters(row)
            if name in found:
                total = found[name].requests + streams.requests, found[name].failed + streams.failed
                found[name] = Counters(*total, found[name].milliseconds)
        return found

    def _rows(self, prefix: str) -> Iterator[tuple[str, int, dict[str, str]]]:
        """Return service, number and statistics of each instance."""
        for row in csv.DictReader(self.ask("show stat -1 4 -1").lstrip("# ").splitlines()):
            backend, name = row["pxname"], row["svname"]
            if backend.startswith(prefix) and name[:1] == "i" and name[1:].isdecimal():
                yield backend.removeprefix(prefix), int(name[1:]), row

    def take_out(self, service: str, number: int) -> None:
        """Send an instance no new requests; running requests continue."""
        self.ask(f"set server svc_{service}/i{number} state drain", answer="")

    def close_idle(self, service: str, number: int) -> None:
        """Close the kept connections to a drained instance; it would wait two seconds for them before it stops."""
        # Maintenance closes them, draining does not.
        self.ask(f"set server svc_{service}/i{number} state maint", answer="")
        self.ask(f"set server svc_{service}/i{number} state drain", answer="")

    def close_streams(self, service: str, number: int) -> None:
        """Close the streams of a drained instance, which could wait for them before it stops."""
        separate = any(row[:2] == (service, number) for row in self._rows(STREAMS))
        if separate or not self.servers(service)[number].sessions:
            backend = f"{STREAMS if separate else REQUESTS}{service}"
            self.ask(f"shutdown sessions server {backend}/i{number}", answer="")

    def put_back(self, service: str, number: int, healthy: bool) -> None:
        """Let an instance have requests again, at once when it is known to be healthy."""
        if healthy:
            self.ask(f"set server svc_{service}/i{number} health up", answer="")
        self.ask(f"set server svc_{service}/i{number} state ready", answer="")

    def close(self, service: str, number: int) -> None:
        """Disable an instance that does not run, until it is enabled again."""
        self.ask(f"set server svc_{service}/i{number} state maint", answer="")

    def requests(self) -> dict[str, int]:
        """Return the number of requests that this HAProxy process has sent to each service, {} without a
        load balancer."""
        if not self.present:
            return {}
        rows = csv.DictReader(self.ask("show stat -1 2 -1").lstrip("# ").splitlines())
        totals = {row["pxname"]: int(row["stot"] or 0) for row in rows if row["svname"] == "BACKEND"}
        services = [name.removeprefix(REQUESTS) for name in totals if name.startswith(REQUESTS)]
        return {name: totals[REQUESTS + name] + totals.get(STREAMS + name, 0) for name in services}

    def process(self) -> str:
        """Return the id of the HAProxy process; a reload starts another one, whose counters start at 0."""
        lines = self.ask("show info").splitlines()
        return next((line.partition(":")[2].strip() for line in lines if line.startswith("Pid:")), "")

    def drained_services(self) -> set[str]:
        """Return the services in the drain map."""
        if not self.present:
            return set()
        lines = self.ask(f"show map {DRAIN_MAP}").splitlines()
        return {line.split()[1] for line in lines if len(line.split()) >= 2}

    def drain(self, service: str) -> None:
        """Let the checks of edges and other hosts fail for a service on this host."""
        if service not in self.drained_services():
            self.ask(f"add map {DRAIN_MAP} {service} 1", answer="")

    def undrain(self, service: str) -> None:
        """Let the checks succeed again."""
        if service in self.drained_services():
            self.ask(f"del map {DRAIN_MAP} {service}", answer="")

    def ask(self, command: str, answer: str | None = None) -> str:
        """Send a command and return the answer. Raises `HaproxyError` when it is not the expected one."""
        try:
            said = self._talk(command)
        except OSError as error:
            raise HaproxyError(f"HAProxy does not answer on {self.path}: {error}") from None
        if answer is not None and said.strip() != answer:
            raise HaproxyError(f"HAProxy refused '{command}': {said.strip()}")
        return said

    def _talk(self, command: str) -> str:
        with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as connection:
            connection.settimeout(CALL_SECONDS)
            connection.connect(str(self.path))
            connection.sendall(command.encode() + b"\n")
            chunks: list[bytes] = []
            while sum(map(len, chunks)) < MAX_ANSWER:
                chunk = connection.recv(65536)
                if not chunk:
                    break
                chunks.append(chunk)
        return b"".join(chunks).decode("utf-8", "replace")
