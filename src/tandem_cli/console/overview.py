"""The state of the platform, as `tandem status` finds it, with the components of each host and the backups."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.output import database, status_report

from tandem_cli.console import manual
from tandem_cli.console.watching import Seen

# The components in the picture. The status says nothing of most of them, unless their units fail.
TITLES = {
    "nginx": "NGINX",
    "haproxy": "HAProxy",
    "dns": "Name server",
    "vip": "Virtual IP",
    "valkey": "Valkey",
    "prometheus": "Prometheus",
    "alertmanager": "Alertmanager",
    "victorialogs": "VictoriaLogs",
    "loki": "Loki",
    "backups": "Backups",
}
Json = dict[str, Any]


def overview(platform: Mapping[str, Any], seen: Mapping[str, Seen], now: float) -> Json:
    """Return the document of `tandem status --json`, with more about hosts, alerts, services and backups.

    `pending`: the hosts that have not answered yet, nor failed to. `now`: in seconds since 1970.
    """
    found = {name: one.status for name, one in seen.items() if one.status is not None}
    away = {name: one.reason for name, one in seen.items() if one.reason}
    known = status_report.described(platform, platform["always_firing"])
    document = status_report.report(found, away, known, datetime.fromtimestamp(now, UTC)).document
    for alert in (document["alerts"] or {}).get("firing", ()):
        alert["runbook"] = manual.runbook(alert["name"])
    for host in document["backups"]:
        host["restorable_from"] = _oldest(host["database"])
    hosts = [
        {
            "name": name,
            "site": host["site"],
            "address": host["address"],
            "state": "ok" if name in found else "bad" if name in away else "unknown",
            "reason": away.get(name, ""),
            "age": round(now - seen[name].at),
            "components": list(_components(name, platform, document, found.get(name))),
        }
        for name, host in platform["hosts"].items()
        if name in seen
    ]
    return document | {
        "guarantee": platform["guarantee"],
        "pending": [name for name in seen if name not in found and name not in away],
        "hosts": hosts,
        "repositories": platform["repositories"],
        "sites": [{"name": name, "witness": site["witness"]} for name, site in platform["sites"].items()],
    }


def _oldest(repository: Mapping[str, Any] | None) -> str | None:
    times = [backup["time"] for backup in (repository or {}).get("backups", ()) if not backup["damaged"]]
    return min(times, default=None)


def _components(
    name: str, platform: Mapping[str, Any], document: Mapping[str, Any], status: Mapping[str, Any] | None
) -> Iterator[Json]:
    """Yield what runs on a host. `state`: `ok`, `bad`, `unknown`, or empty where the status does not check it."""
    here = [*platform["host_components"][name], *["backups"] * (name in platform["repositories"])]
    for title, (state, note) in _checked(name, platform, document, status or {}):
        yield {
            "title": title,
            **({"state": state, "note": note} if status else {"state": "unknown", "note": ""}),
        }
    for component, title in TITLES.items():
        if component in here:
            yield {"title": title, "state": "" if status else "unknown", "note": ""}
    for unit in (status or {}).get("failed_units", ()):
        yield {"title": unit, "state": "bad", "note": "failed"}


def _checked(
    name: str, platform: Mapping[str, Any], document: Mapping[str, Any], status: Mapping[str, Any]
) -> Iterator[tuple[str, tuple[str, str]]]:
    if "data" in platform["hosts"][name]["classes"]:
        yield (
            "Postgres",
            _postgres(next((one for one in document["database"]["nodes"] if one["name"] == name), None)),
        )
    if name == platform["monitor"]:
        yield "Failover monitor", ("ok", "") if "monitor" in status else ("bad", "not available")
    for node in (one["name"] for one in platform["rabbitmq"]["nodes"] if one["host"] == name):
        runs = node in status.get("broker", {}).get("running", ()) and document["broker"]["quorum"]
        yield "RabbitMQ", ("ok", "") if runs else ("bad", "not available")
    for redis in document["redis"] if "redis" in platform["host_components"][name] else ():
        role = "primary" if name == redis["primary"] else "replica" if name in redis["replicas"] else ""
        if role:
            yield f"Redis of {redis['service']}", ("ok", role)
    if services := status.get("services", {}).values():
        running, wanted = (
            sum(min(one[key], one["wanted"]) for one in services) for key in ("running", "wanted")
        )
        yield "Instances", ("ok" if running == wanted else "bad", f"{running} of {wanted}")


def _postgres(node: Mapping[str, str] | None) -> tuple[str, str]:
    if node is None:
        return "unknown", "role not known"
    if node["state"] == "ok":
        return "ok", node["role"]
    return "bad", f"{node['role']}, {database.STATES[node['state']][0]}"
