# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Deployments of services as a table for people."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.output.columns import in_columns
from ansible_collections.tandem.platform.plugins.plugin_utils.releases.rollbacks import merged

DOCUMENTATION = r"""
name: release_table
short_description: Deployments of services as a table for people
description:
  - Returns the lines of a table with the last deployments of each service, the latest first.
options:
  _input:
    description: Per host, C(releases) of the result of M(tandem.platform.service_status).
    type: dict
    required: true
  limit:
    description: Number of deployments of each service.
    type: int
    default: 10
author:
  - The Tandem authors
"""

EXAMPLES = r"""
table: "{{ {'app1': status.releases} | tandem.platform.release_table }}"
"""

RETURN = r"""
_value:
  description: Lines of text.
  type: list
  elements: str
"""

COLUMNS = ("SERVICE", "RELEASE", "DEPLOYED (UTC)", "BY", "COMMIT", "STATE")


def release_table(hosts: Mapping[str, Mapping[str, Any]], limit: int = 10) -> list[str]:
    """Return a heading and one line per deployment, in columns."""
    rows: list[tuple[str, ...]] = [COLUMNS]
    for service in sorted({name for releases in hosts.values() for name in releases}):
        rows += _rows(service, {host: found[service] for host, found in hosts.items() if service in found})[
            :limit
        ]
    return in_columns(rows)


def _rows(service: str, hosts: Mapping[str, Mapping[str, Any]]) -> list[tuple[str, ...]]:
    deployments = merged(hosts.values())[::-1]
    rejected = deployments[0]["rejected"] if deployments else []
    # Deployed before deployments were recorded.
    known = {item["release"] for item in deployments}
    older = dict.fromkeys(name for host in hosts.values() for name in host["installed"] if name not in known)
    rows: list[tuple[str, ...]] = []
    seen: set[str] = set()
    for item in [*deployments, *({"release": name} for name in older)]:
        release = item["release"]
        state = "" if release in seen else _state(release, rejected, hosts)
        state = "did not start" if item.get("failed") else state
        seen.add(release)
        moment = time.strftime("%Y-%m-%d %H:%M", time.gmtime(item["time"])) if "time" in item else "-"
        rows.append((service, release, moment, item.get("by", "-"), item.get("commit") or "-", state))
    return rows


def _state(release: str, rejected: list[str], hosts: Mapping[str, Mapping[str, Any]]) -> str:
    deployed = [host for host, found in hosts.items() if found["deployed"] == release]
    if not all(release in found["installed"] for found in hosts.values()) and not deployed:
        return "removed"
    text = "rolled back" if release in rejected else "available"
    if deployed:
        text = "deployed" if len(deployed) == len(hosts) else f"deployed on {', '.join(deployed)}"
    return text + _age(release, hosts)


def _age(release: str, hosts: Mapping[str, Mapping[str, Any]]) -> str:
    """Return how old a release's container image or runtime is; nothing for Debian's, which get updates."""
    found: Mapping[str, Any] = next(
        filter(None, (host["installed"].get(release) for host in hosts.values())), {}
    )
    times = {f"{name} {one['version']}": one["built"] for name, one in found.get("runtimes", {}).items()}
    times["image"] = (found.get("image") or {}).get("created")
    return "".join(
        f", {what} of {time.strftime('%Y-%m-%d', time.gmtime(created))}, {_days(created)} old"
        for what, created in times.items()
        if created
    )


def _days(created: int) -> str:
    days = max(int(time.time() - created) // 86400, 0)
    return "1 day" if days == 1 else f"{days} days"


class FilterModule:
    """The filter, for Ansible."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return filters by name."""
        return {"release_table": release_table}
