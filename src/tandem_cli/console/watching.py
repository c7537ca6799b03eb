"""The latest status of each host. The hosts are only asked while a page is open."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Collection, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from typing import Any, TypeVar

from tandem_cli.console.hosts import Host, HostError

PAUSE_SECONDS = 10.0  # each status takes a host about a second of processor time
STALE_SECONDS = 40.0
IDLE_SECONDS = 30.0
TICK_SECONDS = 0.2

Result = TypeVar("Result")


@dataclass(frozen=True)
class Seen:
    """The status of a host, or why there is none; neither before its first answer. `at`: of `time.time()`."""

    status: Mapping[str, Any] | None = None
    reason: str = ""
    at: float = field(default_factory=time.time)


class Watcher:
    """Asks each host for its status again and again, in a thread of its own."""

    def __init__(self, described: list[dict[str, Any]], host_type: Callable[[Any], Host] = Host) -> None:
        """`described`: the lines of the playbook `console`."""
        self.hosts = {one["name"]: host_type(one) for one in described}
        self._seen = {one["name"]: Seen(reason=one["reason"]) for one in described}
        self._started = self._asked = time.time()
        self._closed = threading.Event()
        for one in described:
            threading.Thread(
                target=self._watch, args=(self.hosts[one["name"]], one["wanted"]), daemon=True
            ).start()

    def seen(self) -> dict[str, Seen]:
        """Return what is known of each host. A status that is too old counts as no answer."""
        self._asked = now = time.time()
        return {
            name: Seen(reason=f"it has sent nothing for {now - one.at:.0f} s")
            if not one.reason and now - one.at > STALE_SECONDS
            else one
            for name, one in self._seen.items()
        }

    def running(self, services: Collection[str]) -> dict[str, list[str]]:
        """Return the hosts that have some of these services, each with those that it has."""
        found = {name: [one for one in host.services if one in services] for name, host in self.hosts.items()}
        return {name: here for name, here in found.items() if here}

    def on_each(
        self, names: list[str], work: Callable[[Host], Result]
    ) -> tuple[dict[str, Result], list[str]]:
        """Return the results of a function for several hosts at once, and a notice for each host without one."""
        seen, notices = self.seen(), []
        with ThreadPoolExecutor(max(len(names), 1)) as pool:
            started = {name: pool.submit(work, self.hosts[name]) for name in names if not seen[name].reason}
        results = {}
        for name in names:
            try:
                if name not in started:
                    raise HostError(seen[name].reason)
                results[name] = started[name].result()
            except HostError as error:
                notices.append(f"Without {name}: {error}")
        return results, notices

    def close(self) -> None:
        """Stop asking, and end the connections."""
        self._closed.set()
        for host in self.hosts.values():
            host.close()

    def _watch(self, host: Host, wanted: Mapping[str, Any]) -> None:
        due = 0.0
        while not self._closed.is_set():
            if time.time() - self._asked > IDLE_SECONDS:
                host.close()
                self._seen[host.name], due = Seen(), 0.0
            elif host.has_gone():
                self._seen[host.name], due = Seen(reason="the connection has ended"), 0.0
                host.close()
            elif time.monotonic() > due:
                self._seen[host.name] = self._look(host, wanted)
                due = time.monotonic() + PAUSE_SECONDS
            self._closed.wait(TICK_SECONDS)
        host.close()  # a request that was under way has given its connection back

    def _look(self, host: Host, wanted: Mapping[str, Any]) -> Seen:
        try:
            status = host.run("platform_status", **wanted)["status"]
        except (HostError, OSError) as error:
            return Seen(reason=str(error))
        # The fingerprint in `wanted` is that of the start. A later backup is of a later deployment.
        if secrets := status.get("copies", {}).get("secrets"):
            secrets["current"] |= secrets["stop"] > self._started
        return Seen(status)
