"""Queries to Prometheus and the log store, in the first datacenter that answers."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from tandem_cli.console.hosts import HostError
from tandem_cli.console.watching import Watcher

TITLES = {"prometheus": "Prometheus", "victorialogs": "VictoriaLogs", "loki": "Loki"}


class NoData(Exception):
    """A query has no answer; the message says why."""


@dataclass(frozen=True)
class Request:
    """A query to a store, which is a key of `TITLES`."""

    store: str
    path: str
    parameters: Mapping[str, Any]


@dataclass(frozen=True)
class Reply:
    """What a store has answered. The status is 0 if it has not; the body is then the reason."""

    status: int
    body: str

    def text(self) -> str:
        """Return the body. Raises `NoData` for an error."""
        if self.status == 200:
            return self.body
        try:
            raise NoData(json.loads(self.body)["error"])
        except (ValueError, KeyError, TypeError):
            raise NoData(self.body.strip()[:500] or f"status {self.status}") from None

    def data(self) -> Any:
        """Return `data` of an answer in the format of Prometheus. Raises `NoData`."""
        return json.loads(self.text()).get("data") or []


class Stores:
    """The stores of a platform, for one page. `notices` says which of them did not answer, and which did instead."""

    def __init__(self, platform: Mapping[str, Any], watcher: Watcher) -> None:
        self._platform, self._watcher = platform, watcher
        self._failed: dict[tuple[str, str], str] = {}
        self.notices: list[str] = []
        self.log_store = next((name for name in ("victorialogs", "loki") if platform["stores"][name]), "")

    def ask(self, requests: Sequence[Request]) -> list[Reply]:
        """Return a reply for each request. Each store gets its requests in one call."""
        stores = dict.fromkeys(request.store for request in requests)
        replies = {
            name: iter(self._ask(name, [one for one in requests if one.store == name])) for name in stores
        }
        return [next(replies[request.store]) for request in requests]

    def _ask(self, store: str, requests: Sequence[Request]) -> list[Reply]:
        queries = [{"path": one.path, "parameters": one.parameters} for one in requests]
        seen, lost = self._watcher.seen(), []
        for place in (one for one in self._platform["stores"][store] if one["host"] in seen):
            name = place["host"]
            where = f"{name} ({self._platform['hosts'][name]['site']})"
            try:
                if reason := seen[name].reason or self._failed.get((store, name)):
                    raise HostError(reason)
                found = self._watcher.hosts[name].run(
                    "store_queries", store=store, url=place["url"], queries=queries
                )
            except HostError as error:
                self._failed[store, name] = str(error)
                lost.append(f"{TITLES[store]} on {where} does not answer: {str(error).rstrip('.')}.")
                continue
            if lost:
                self._say(f"{' '.join(lost)} This data is from {where}.")
            return [Reply(**answer) for answer in found["answers"]]
        self._say(
            " ".join(lost)
            or "This platform has no metrics and no log store: `platform_observability` is false."
        )
        return [Reply(0, f"no {TITLES[store]} answers")] * len(requests)

    def _say(self, notice: str) -> None:
        if notice not in self.notices:
            self.notices.append(notice)
