# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Instances and releases, as tables and as documents. Pure functions of what the module service_status found."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils.services import rollback_order
from ...module_utils.times import iso
from .columns import in_columns

INSTANCE_COLUMNS = ("host", "instance", "state", "revision", "release", "since", "memory", "note")
RELEASE_COLUMNS = ("SERVICE", "RELEASE", "DEPLOYED (UTC)", "BY", "COMMIT", "STATE")
RELEASES_SHOWN = 10
STATES = {"failed": "did not start", "rolled_back": "rolled back"}

Found = Mapping[str, Any]  # `hosts`: the module's results by host; `static_sites`; `unreachable`
Instances = Mapping[str, Sequence[Mapping[str, Any]]]  # by host
Releases = Mapping[str, Mapping[str, Any]]  # by host


def instances_text(found: Found) -> str:
    """Return the table of `tandem ps`."""
    hosts = _by_host(found, "instances")
    return "\n".join([*_static_sites(found), *(instance_table(hosts) if hosts else [])])


def instances_document(found: Found) -> dict[str, Any]:
    """Return the document of `tandem ps`."""
    instances = [
        {
            "service": row["service"],
            "host": host,
            "instance": row["instance"],
            "timer": row["instance"] is None,
            "state": row["state"].partition(" ")[0],
            "running": row["running"],
            "release": None if row["release"] == "-" else row["release"],
            "revision": None if row["revision"] == "-" else row["revision"],
            "started": iso(row["started"]),
            "memory_bytes": row["memory_bytes"],
            "note": row["note"],
        }
        for host, rows in _by_host(found, "instances").items()
        for row in rows
    ]
    return {"instances": instances, **_not_listed(found)}


def instance_table(instances: Instances) -> list[str]:
    """Return a heading and one line per instance, in columns."""
    rows = [tuple(column.upper() for column in INSTANCE_COLUMNS)]
    for host, listed in instances.items():
        for row in listed:
            kind = ".timer" if row["instance"] is None else f"@{row['instance']}"
            cells = {**row, "host": host, "instance": f"{row['service']}{kind}"}
            rows.append(tuple(str(cells[column]) for column in INSTANCE_COLUMNS))
    return in_columns(rows)


def _by_host(found: Found, key: str) -> dict[str, Any]:
    return {host: result[key] for host, result in found["hosts"].items() if key in result}


def _static_sites(found: Found) -> list[str]:
    sites = ", ".join(found["static_sites"])
    text = (
        f"Static sites, which have no instances: {sites}. The edges serve the files of their last deployment."
    )
    return [text] if sites else []


def _not_listed(found: Found) -> dict[str, list[str]]:
    return {key: list(found[key]) for key in ("static_sites", "unreachable")}


@dataclass(frozen=True)
class Deployment:
    """A deployment of a release. Only the last one of each release has a `state`, unless it has failed.

    `hosts`: where it is deployed now. `built`: when its container image or its runtimes were built.
    """

    service: str
    release: str
    time: int | None
    by: str | None
    commit: str | None
    state: str | None
    hosts: list[str]
    everywhere: bool
    built: dict[str, int]


def releases_text(found: Found) -> str:
    """Return the table of `tandem releases`."""
    hosts = _by_host(found, "releases")
    return "\n".join([*_static_sites(found), *(release_table(hosts) if hosts else [])])


def releases_document(found: Found) -> dict[str, Any]:
    """Return the document of `tandem releases`."""
    releases = [
        {
            "service": one.service,
            "release": one.release,
            "time": iso(one.time),
            "by": one.by,
            "commit": one.commit,
            "state": one.state,
            "hosts": one.hosts,
            "built": {what: iso(created) for what, created in one.built.items()},
        }
        for one in _deployments(_by_host(found, "releases"), RELEASES_SHOWN)
    ]
    return {"releases": releases, **_not_listed(found)}


def release_table(hosts: Releases, limit: int = RELEASES_SHOWN) -> list[str]:
    """Return a heading and one line per deployment, in columns."""
    rows: list[tuple[str, ...]] = [RELEASE_COLUMNS]
    for one in _deployments(hosts, limit):
        moment = "-" if one.time is None else time.strftime("%Y-%m-%d %H:%M", time.gmtime(one.time))
        rows.append((one.service, one.release, moment, one.by or "-", one.commit or "-", _state_text(one)))
    return in_columns(rows)


def _deployments(hosts: Releases, limit: int) -> list[Deployment]:
    """Return the last deployments of each service, the latest first."""
    found: list[Deployment] = []
    for service in sorted({name for releases in hosts.values() for name in releases}):
        having = {host: releases[service] for host, releases in hosts.items() if service in releases}
        found += _of_service(service, having)[:limit]
    return found


def _of_service(service: str, hosts: Releases) -> list[Deployment]:
    deployments = rollback_order.merged(hosts.values())[::-1]
    rejected = rollback_order.rejected(reversed(deployments))
    # Deployed before deployments were recorded.
    known = {item["release"] for item in deployments}
    older = dict.fromkeys(name for host in hosts.values() for name in host["installed"] if name not in known)
    found = []
    seen: set[str] = set()
    for item in [*deployments, *({"release": name} for name in older)]:
        release = item["release"]
        deployed = [host for host, one in hosts.items() if one["deployed"] == release]
        state = None if release in seen else "deployed" if deployed else _state(release, rejected, hosts)
        state = "failed" if item.get("failed") else state
        seen.add(release)
        found.append(
            Deployment(
                service,
                release,
                item.get("time"),
                item.get("by"),
                item.get("commit") or None,
                state,
                deployed if state else [],
                len(deployed) == len(hosts),
                {} if state in (None, "failed", "removed") else _built(release, hosts),
            )
        )
    return found


def _state(release: str, rejected: set[str], hosts: Releases) -> str:
    """Return the state of a release that is not deployed."""
    if not all(release in found["installed"] for found in hosts.values()):
        return "removed"
    return "rolled_back" if release in rejected else "available"


def _built(release: str, hosts: Releases) -> dict[str, int]:
    """Return when a release's container image or runtimes were built; nothing for Debian's, which get updates."""
    found: Mapping[str, Any] = next(
        filter(None, (host["installed"].get(release) for host in hosts.values())), {}
    )
    times = {f"{name} {one['version']}": one["built"] for name, one in found.get("runtimes", {}).items()}
    times["image"] = (found.get("image") or {}).get("created")
    return {what: created for what, created in times.items() if created}


def _state_text(one: Deployment) -> str:
    text = STATES.get(one.state or "", one.state or "")
    if one.state == "deployed" and not one.everywhere:
        text = f"deployed on {', '.join(one.hosts)}"
    return text + "".join(
        f", {what} of {time.strftime('%Y-%m-%d', time.gmtime(created))}, {_days(created)} old"
        for what, created in one.built.items()
    )


def _days(created: int) -> str:
    days = max(int(time.time() - created) // 86400, 0)
    return "1 day" if days == 1 else f"{days} days"
