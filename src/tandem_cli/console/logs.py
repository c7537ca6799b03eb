"""Log entries: searched in the log store, or read from the journals of the hosts."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime
from operator import itemgetter
from typing import Any

from tandem_cli.console.hosts import Host
from tandem_cli.console.queries import BadRequest, Span, literal, pattern
from tandem_cli.console.stores import NoData, Reply, Request, Stores
from tandem_cli.console.watching import Watcher

LINES = 200
LONGEST_MESSAGE = 10_000
LEVELS = ("debug", "info", "notice", "warning", "error", "critical", "alert", "emerg")
Json = dict[str, Any]


@dataclass(frozen=True)
class Search:
    """What entries must have; empty is any. `level`: the lowest one. In `text`, case does not matter."""

    service: str = ""
    host: str = ""
    level: str = ""
    text: str = ""
    request_id: str = ""

    def levels(self) -> Sequence[str]:
        """Return the levels that match. Raises `BadRequest`."""
        if self.level not in LEVELS:
            raise BadRequest(f"{self.level!r} is not a level. Next: choose one of {', '.join(LEVELS)}")
        return LEVELS[LEVELS.index(self.level) :]

    def logsql(self) -> str:
        """Return the query for VictoriaLogs."""
        service = literal(self.service)
        parts = [
            self.service and f'({{_NAMESPACE={service}}} or {{_NAMESPACE="",SYSLOG_IDENTIFIER={service}}})',
            self.host and f"{{host={literal(self.host)}}}",
            self.level and f"level:in({', '.join(self.levels())})",
            self.text and f"_msg:~{literal('(?i)' + pattern(self.text))}",
            self.request_id and f"_msg:{literal(self.request_id)}",
        ]
        return " ".join(filter(None, parts)) or "*"

    def logql(self) -> str:
        """Return the query for Loki."""
        labels = [
            f"host={literal(self.host)}" if self.host else 'host=~".+"',
            self.service and f"service={literal(self.service)}",
            self.level and f"level=~{literal('|'.join(self.levels()))}",
        ]
        filters = [
            self.text and f" |~ {literal('(?i)' + pattern(self.text))}",
            self.request_id and f" |= {literal(self.request_id)}",
        ]
        return f"{{{','.join(filter(None, labels))}}}{''.join(filters)}"


def search(wanted: Search, span: Span, stores: Stores, watcher: Watcher) -> Json:
    """Return the newest entries that match, and notices. Without a store that answers, they are from the journals."""
    store, notices = stores.log_store, []
    if store:
        query = wanted.logql() if store == "loki" else wanted.logsql()
        (reply,) = stores.ask([request(store, query, span)])
        try:
            return {"entries": entries(store, reply), "query": query, "notices": stores.notices}
        except NoData as error:
            notices = [*stores.notices, f"The search has failed: {error}."]
    hosts = [name for name in watcher.hosts if wanted.host in ("", name)]
    names = (
        [wanted.service]
        if wanted.service
        else [name for host in watcher.hosts.values() for name in host.services]
    )
    since = datetime.fromtimestamp(span.start, UTC).strftime("%Y-%m-%d %H:%M:%S")
    found = from_journals(watcher, hosts, names, {}, since=since, grep=wanted.request_id or wanted.text)
    matching = [
        one for one in found["entries"] if wanted.text in one["message"] and one["time"] <= span.end + 1
    ]
    limits = (
        "These entries are from the journals of the catalog's services. They have no level, and case matters."
    )
    return {"entries": matching, "query": "", "notices": [*notices, limits, *found["notices"]]}


def from_journals(
    watcher: Watcher, hosts: Sequence[str], names: Sequence[str], after: Mapping[str, str], **filters: str
) -> Json:
    """Return the last entries of services, or those since the position in `after` of each host, and new positions."""
    running = watcher.running(names)

    def read(host: Host) -> Json:
        here = ",".join(running[host.name])
        return host.run("service_logs", name=here, lines=LINES, after=after.get(host.name, ""), **filters)

    results, notices = watcher.on_each([one for one in hosts if one in running], read)
    found = [
        _entry(one["time"], host, one["service"], "", one["message"])
        for host, result in results.items()
        for one in result["entries"]
    ]
    positions = {**after, **{host: result["after"] for host, result in results.items()}}
    return {"entries": _newest(found), "after": positions, "notices": notices}


def request(store: str, query: str, span: Span) -> Request:
    """Return the request for the newest entries of a query."""
    path = "/loki/api/v1/query_range" if store == "loki" else "/select/logsql/query"
    return Request(store, path, {"query": query, "start": span.start, "end": span.end + 1, "limit": LINES})


def entries(store: str, reply: Reply) -> list[Json]:
    """Return the entries in an answer to `request`, the newest first. Raises `NoData`."""
    found = []
    if store == "loki":
        for stream in reply.data()["result"]:
            host, service, level = (
                stream.get("stream", {}).get(name, "") for name in ("host", "service", "level")
            )
            found += [
                _entry(int(time) / 1e9, host, service, level, text) for time, text, *_ in stream["values"]
            ]
        return _newest(found)
    for one in map(json.loads, filter(None, reply.text().split("\n"))):
        time = datetime.fromisoformat(one["_time"]).timestamp() if "_time" in one else 0
        service = one.get("_NAMESPACE") or one.get("SYSLOG_IDENTIFIER", "")
        found.append(_entry(time, one.get("host", ""), service, one.get("level", ""), one.get("_msg", "")))
    return _newest(found)


def _entry(time: float, host: str, service: str, level: str, message: str) -> Json:
    request_id = ""
    with suppress(ValueError, AttributeError, RecursionError):
        request_id = str(json.loads(message).get("request_id") or "")
    if len(message) > LONGEST_MESSAGE:
        message = f"{message[:LONGEST_MESSAGE]}… ({len(message)} characters)"
    return {
        "time": time,
        "host": host,
        "service": service,
        "level": level,
        "message": message,
        "request_id": request_id,
    }


def _newest(found: list[Json]) -> list[Json]:
    return sorted(found, key=itemgetter("time"), reverse=True)[:LINES]
