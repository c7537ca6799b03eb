# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Whether hosts belong to the platform of a secret store. Pure functions of what the hosts know of their platform."""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping
from typing import Any

from ..controller.version import is_older
from .store import SecretError

# By host what the module `secret_copy` read there.
Seen = Mapping[str, Mapping[str, Any]]
UNCHANGED = "Nothing was changed. Next:"


def check_version(seen: Seen, version: str) -> None:
    """Raise `SecretError` if a newer version of Tandem has deployed to one of the hosts."""
    for host, found in seen.items():
        for deployment in (found["record"], found["last"]):
            if deployment and is_older(version, deployment["tandem"]):
                raise SecretError(
                    f"{host} was deployed with Tandem {deployment['tandem']}, and this is {version}. {UNCHANGED} "
                    "install that version or a later one (docs/how-to/upgrading.md)"
                )


def newest(seen: Seen, known: str = "") -> Mapping[str, Any] | None:
    """Return what the host with the newest copy knows, or None if no host has a copy.

    Of several copies with the same version, not the one with the fingerprint `known`.
    """

    def age(found: Mapping[str, Any]) -> tuple[int, bool, str]:
        record = found["record"]
        return record["version"], record["fingerprint"] != known, record["fingerprint"]

    return max((found for found in seen.values() if found["record"]), key=age, default=None)


def disagree(seen: Seen) -> bool:
    """Return whether hosts have different copies of the same version: two controllers reached different hosts."""
    found = {
        (item["record"]["version"], item["record"]["fingerprint"]) for item in seen.values() if item["record"]
    }
    return len(found) > len({version for version, _ in found})


def check_platform(seen: Seen, platform: str | None) -> None:
    """Raise `SecretError` if hosts belong to another platform than this one, or to several."""
    hosts: dict[str, list[str]] = {}
    for host, found in seen.items():
        if found["record"]:
            hosts.setdefault(found["record"]["platform"], []).append(host)
    strangers = {found: names for found, names in hosts.items() if found != platform}
    if platform is None and len(hosts) == 1:
        return
    if strangers:
        names = next(iter(strangers.values()))
        raise SecretError(
            f"{', '.join(names)} {'belongs' if len(names) == 1 else 'belong'} to another platform, "
            f"{deployment(seen, names)}. {UNCHANGED} correct ansible_host of these hosts, or deploy from that folder. "
            "To use them for this platform, install them anew"
        )


def deployment(seen: Seen, hosts: Iterable[str] = ()) -> str:
    """Return who deployed last, when, and from where."""
    known = [found for host, found in seen.items() if host in set(hosts or seen)]
    told = [item for found in known for item in (found["last"], found["record"]) if item]
    if told:
        last = max(told, key=lambda item: item["at"])
        return f"last deployed by {last['by']} on {_when(last['at'])} from {last['place']}"
    return f"deployed on {_when(max(found['since'] for found in known))} with an earlier version of Tandem"


def _when(seconds: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(seconds))
