# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Connections of services that no catalog entry allows, as text with the key that allows each of them."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ..model.catalog.networks import INTERNET, METADATA, PRIVATE, Destination, parsed

MOST_LINES = 20
REFUSED, ALLOWED = "refused", "platform_firewall.isolation would refuse"
Connection = Mapping[str, Any]


def sections(found: Mapping[str, Iterable[Connection]], network: Mapping[str, Any]) -> dict[str, list[str]]:
    """Return the lines by what happens to the connections. `found`: by host; `network`: the derived view."""
    groups: dict[str, list[Connection]] = {REFUSED: [], ALLOWED: []}
    for item in (item for connections in found.values() for item in connections):
        is_refused = network["isolation"] or item["user"] in network["isolated"]
        groups[REFUSED if is_refused else ALLOWED].append(item)
    return {heading: list(_lines(items, network)) for heading, items in groups.items() if items}


def _lines(found: Iterable[Connection], network: Mapping[str, Any]) -> Iterator[str]:
    """Return a line for each kind of connection, the most frequent first."""
    numbers: dict[tuple[str, str, int], int] = {}
    for item in found:
        kind = (str(item["user"]).removeprefix("svc-"), item["address"], item["port"])
        numbers[kind] = numbers.get(kind, 0) + item["number"]
    most = sorted(numbers.items(), key=lambda item: (-item[1], item[0]))[:MOST_LINES]
    for (service, address, port), number in most:
        target = Destination(ipaddress.ip_network(address), port)
        key = allowing_key(address, port, network)
        yield f"{service} to {target} ({number} times); to allow it: {key}"
    if len(numbers) > MOST_LINES:
        yield f"and {len(numbers) - MOST_LINES} more"


def allowing_key(address: str, port: int, network: Mapping[str, Any]) -> str:
    """Return what a catalog entry needs for connections to an address and a port."""
    place = ipaddress.ip_address(address)
    targets = list(network["targets"].values())  # Ansible returns a generator
    platform = {item for target in targets for item in target["addresses"]}
    own = place.is_loopback or str(ipaddress.ip_network(address)) in platform
    for target in targets:
        first, _, last = target["ports"].partition("-")
        here = str(ipaddress.ip_network(address)) in target["addresses"] if target["addresses"] else own
        if here and int(first) <= port <= int(last or first):
            return str(target["key"])
    inside = any(place in item for item in parsed([*METADATA, *PRIVATE]) if item.version == place.version)
    if inside or str(ipaddress.ip_network(address)) in platform:
        return f'connects: ["{Destination(ipaddress.ip_network(address), port)}"]'
    return f"connects: [{INTERNET}]"
