# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Rollbacks: which release is deployed again, and how long it stays. Pure functions.

A rollback rejects the releases that it replaces. While the code still gives a rejected release, deployments of the
whole platform keep the earlier one.
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ...module_utils.services import rollback_order

Deployment = Mapping[str, Any]


class RollbackError(Exception):
    """There is no release to return to; the message contains the releases that there are."""


def batch(service: Mapping[str, Any]) -> str:
    """Return how many hosts restart a service's instances at the same time, as `serial` of a play.

    All, if an instance continues to serve requests on each of them. `service`: its entry in `platform.services`.
    """
    autoscale = service["autoscale"]
    always = autoscale["min"] if autoscale else service["instances"]
    return "100%" if service["port"] is None or always > 1 else "1"


@dataclass(frozen=True)
class Target:
    """The release to deploy again, with its description; `rejected`: the releases that it replaces."""

    release: str
    description: Mapping[str, Any]
    commit: str
    rejected: list[str]


def select(service: str, wanted: str, hosts: Mapping[str, Mapping[str, Any]]) -> Target:
    """Return the release `wanted` (its first characters are enough), or the one that ran before the present one.

    `hosts`: by host, `releases` of `tandem.platform.service_status` for this service. Raises `RollbackError`.
    """
    found = list(hosts.values())
    deployments = rollback_order.merged(found)
    last = {item["release"]: item for item in deployments}
    present = {host["deployed"] for host in found}
    available = rollback_order.available(found)
    earlier = rollback_order.targets(found)
    matching = [name for name in available if name.startswith(wanted)] if wanted else earlier[:1]
    if len(matching) != 1:
        what = (
            f"{wanted} is not a release that all its hosts have" if wanted else "there is no earlier release"
        )
        names = ", ".join(name for name in available if name not in present) or "none"
        raise RollbackError(
            f"{service}: {what}. Releases to return to: {names}. Next: choose one of them, or deploy the earlier code"
        )
    release = matching[0]
    replaced = {*present, *(deployments[-1]["rejected"] if deployments else [])}
    return Target(
        release,
        found[0]["installed"][release],
        str(last[release]["commit"]) if release in last else "",
        sorted(replaced - {release}),
    )


def active(hosts: Iterable[Mapping[str, Deployment]]) -> dict[str, Deployment]:
    """Return the rollbacks after which nothing else was deployed, by service.

    `hosts`: for each host its last deployments by service. A host that missed the latest one does not count.
    """
    latest: dict[str, Deployment] = {}
    for host in hosts:
        for service, deployment in host.items():
            if service not in latest or deployment["time"] > latest[service]["time"]:
                latest[service] = deployment
    return {service: item for service, item in latest.items() if item.get("description")}


def notice(service: str, rollback: Deployment) -> str:
    """Return why a service keeps its earlier release."""
    day = time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(rollback["time"]))
    return (
        f"{service} keeps release {rollback['release']}, because {rollback['by']} rolled it back on {day} and its code "
        f"has not changed since. Next: correct the code; or deploy it as it is: tandem deploy {service}"
    )
