# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""To which releases of a service rollbacks return. Pure functions, for the rollback and for all that removes releases.

A `Host` is what one host has of the service: `deployed` (an id), `installed` (ids, the newest first) and `deployments`
(its history). One host does not know enough: it may have missed a deployment or a rollback.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

Host = Mapping[str, Any]


def merged(hosts: Iterable[Host]) -> list[dict[str, Any]]:
    """Return the deployments on all hosts, each once, the oldest first; failed if it did on any host."""
    found: dict[tuple[int, str], dict[str, Any]] = {}
    places: dict[tuple[int, str], tuple[int, int]] = {}
    for host in hosts:
        place = (0, 0)
        for item in host["deployments"]:
            # A deployment has the same time on all hosts. The order on a host counts more: controllers' clocks differ.
            key = (item["time"], item["release"])
            place = max((item["time"], 0), (place[0], place[1] + 1))
            found[key] = found.get(key, {}) | item
            places[key] = max(places.get(key, place), place)
    return [found[key] for key in sorted(found, key=lambda key: (places[key], key))]


def rejected(deployments: Iterable[Mapping[str, Any]]) -> set[str]:
    """Return the releases that a rollback has replaced, and that nobody has deployed since."""
    found: set[str] = set()
    for item in deployments:
        found = (found | set(item["rejected"])) - {item["release"]}
    return found


def available(hosts: Sequence[Host]) -> list[str]:
    """Return the releases that all hosts have, the last deployed one first."""
    names = [item["release"] for item in reversed(merged(hosts))]
    names += [name for host in hosts for name in host["installed"]]
    return [name for name in dict.fromkeys(names) if all(name in host["installed"] for host in hosts)]


def targets(hosts: Sequence[Host], coming: str = "") -> list[str]:
    """Return the releases to which rollbacks return, in their order; after `coming` is deployed, if that is given."""
    deployments = merged(hosts)
    last = {item["release"]: item for item in deployments}
    bad = rejected(deployments) | {name for name, item in last.items() if item.get("failed")}
    # A release that is in no history has not run, as after a failed migration; unless the histories are lost.
    good = [name for name in available(hosts) if name not in bad and (name in last or not last)]
    present = {coming} if coming else {host["deployed"] for host in hosts}
    # If hosts run several releases, as after an interrupted rollback, they return to one of these if they can.
    left = next((name for name in good if name in present), None) if present <= set(good) else None
    return [name for name in good if name != left]


def needed(hosts: Sequence[Host], count: int, coming: str = "") -> set[str]:
    """Return the releases for the next `count` rollbacks, at least for one; also if only one of the hosts answers."""
    views = [hosts, *([host] for host in hosts)]
    return {name for view in views for name in targets(view, coming)[: max(count, 1)]}
