# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Input rules of each host's firewall, from the listeners that the components declare."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable
from typing import NotRequired, TypedDict

from ..component import Listener, Model
from ..model.platform.inventory import Host


class InputRuleView(TypedDict):
    """Ports, and the networks that may connect to them. `only_root` and `tracked`: as in `Listener`."""

    ports: str
    protocol: str
    ipv4: list[str]
    ipv6: list[str]
    comment: str
    only_root: NotRequired[bool]
    tracked: NotRequired[bool]


def firewall_view(host: Host, model: Model) -> list[InputRuleView]:
    """Return the rules of a host."""
    settings = model.platform.firewall
    # Both, so that SSH can move from one port to another.
    ports = dict.fromkeys(port for port in (settings.ssh_port, host.ssh_port) if port)
    rules = [_rule(port, port, "tcp", settings.operators, "SSH") for port in ports]
    for component in model.components:
        for listener in component.listeners_of(host, model):
            if not listener.local:
                comment = f"{component.name}: {listener.name}"
                networks = _sources(listener, model)
                rules.append(
                    _rule(listener.ports[0], listener.ports[-1], listener.protocol, networks, comment)
                    | {"only_root": listener.only_root, "tracked": listener.tracked}
                )
    for extra in settings.allow:
        if any(host.name in model.inventory.groups.get(group, ()) for group in extra.groups):
            rules.append(
                _rule(extra.port, extra.port, extra.protocol, extra.networks, "platform_firewall.allow")
            )
    return [rule for rule in rules if rule["ipv4"] or rule["ipv6"]]


def _sources(listener: Listener, model: Model) -> list[str]:
    if listener.clients == "anyone":
        return ["0.0.0.0/0", "::/0"]
    classes = {name for groups in listener.clients.values() for name in groups}
    hosts = model.inventory.of(*classes) if classes else []
    addresses = [address for host in hosts for address in (host.address, host.address6) if address]
    return [*addresses, *(model.platform.firewall.operators if listener.operators else ())]


def _rule(first: int, last: int, protocol: str, networks: Iterable[str], comment: str) -> InputRuleView:
    parsed = [ipaddress.ip_network(network) for network in networks]
    return {
        "ports": str(first) if first == last else f"{first}-{last}",
        "protocol": protocol,
        # Networks in others would make an nftables set invalid.
        "ipv4": [str(item) for item in ipaddress.collapse_addresses([n for n in parsed if n.version == 4])],
        "ipv6": [str(item) for item in ipaddress.collapse_addresses([n for n in parsed if n.version == 6])],
        "comment": comment,
    }
