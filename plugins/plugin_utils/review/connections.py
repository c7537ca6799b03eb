# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Which connections between hosts and from users must work, and what it means if they don't. Pure functions."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..problems import listing
from .findings import Finding

# By host, `address` and the TCP `ports` to try.
Targets = dict[str, dict[str, Any]]
FIREWALLS = "its own firewall and in that of its provider"


def peers(host: str, others: Iterable[str], platform: Mapping[str, Any]) -> Targets:
    """Return the ports of other hosts that their firewalls open for this one, and not for everybody."""
    own = ipaddress.ip_address(platform["hosts"][host]["address"])
    found: Targets = {}
    for other in others:
        view = platform["views"][other]
        used = {item["port"] for item in view["server"]["ports"] if item["protocol"] == "tcp"}
        opened = {
            int(rule["ports"].partition("-")[0])
            for rule in view["firewall"]
            for network in map(ipaddress.ip_network, rule["ipv4"])
            if network.prefixlen and own in network
        }
        if other != host and used & opened:
            found[other] = {"address": platform["hosts"][other]["address"], "ports": sorted(used & opened)}
    return found


def edge(host: str, platform: Mapping[str, Any]) -> Targets:
    """Return where users connect to a host; nothing if it is no edge."""
    site = platform["views"][host]["nginx"]
    address = platform["hosts"][host]["public_address"]
    return {host: {"address": address, "ports": [site["http_port"], site["https_port"]]}} if site else {}


def between_hosts(host: str, targets: Targets, silent: Mapping[str, Sequence[int]]) -> Iterator[Finding]:
    """Yield the hosts that this one can't reach."""
    cut_off = [other for other, ports in silent.items() if len(ports) == len(targets[other]["ports"]) > 1]
    if cut_off:
        places = listing(f"{other} at {targets[other]['address']}" for other in cut_off)
        yield Finding(
            "danger",
            f"{host} can't reach {places}. Next: connect their networks, correct platform_address, or allow the hosts "
            "in the firewalls of the servers and of their providers (docs/reference/ports.md)",
        )
    for other, ports in silent.items():
        if other not in cut_off:
            place = f"{other} at {targets[other]['address']}, port {_numbers(ports)}"
            yield Finding("notice", f"{host} can't reach {place}. Next: allow that in {FIREWALLS}")


def from_users(host: str, target: Mapping[str, Any], silent: Sequence[int]) -> Iterator[Finding]:
    """Yield a notice if the controller can't reach an edge."""
    if silent:
        yield Finding(
            "notice",
            f"{host}: {target['address']} does not answer this machine on port {_numbers(silent)}, where users "
            f"connect. Next: allow that in {FIREWALLS}, or set platform_public_address",
        )


def of_names(wanted: Mapping[str, Sequence[str]], found: Mapping[str, Sequence[str]]) -> Iterator[Finding]:
    """Yield the public names that do not lead to the edges."""
    names: dict[tuple[str, str], list[str]] = {}
    for name, addresses in found.items():
        others = set(addresses) - set(wanted[name])
        if others or not addresses:
            state = f"leads to {listing(others)}, which is no edge" if others else "does not resolve yet"
            names.setdefault((state, listing(wanted[name])), []).append(name)
    for (state, edges), listed in names.items():
        yield Finding("notice", f"{listing(listed)}: {state}. Next: create A records with {edges}")


def _numbers(ports: Iterable[int]) -> str:
    return ", ".join(map(str, ports))
