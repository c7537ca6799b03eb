# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What the platform needs of a server: free ports, and no other installation of its programs."""

from __future__ import annotations

from typing import TypedDict

from ..component import Model
from ..model.platform.inventory import Host
from ..model.platform.public_names import public_names
from ..model.rules.link_rules import local_services

# `for` names what needs the port, for messages.
PortView = TypedDict("PortView", {"port": int, "protocol": str, "local": bool, "for": str})


class ServerView(TypedDict):
    """`addresses`: by the variable that names them. `takes_over`: patterns of files, by program."""

    addresses: dict[str, str]
    ports: list[PortView]
    takes_over: dict[str, list[str]]


def server_view(host: Host, model: Model) -> ServerView:
    """Return the addresses that a host must have, its ports, and by program the files that a deployment replaces."""
    components = [component for component in model.components if component.runs_on(host, model)]
    ports: list[PortView] = [
        {"port": item.port, "protocol": item.protocol, "local": item.local, "for": component.title}
        for component in components
        for item in component.listeners_of(host, model)
        if not item.reserved and item.protocol != "vrrp"
    ]
    ports += [
        {"port": port, "protocol": "tcp", "local": True, "for": f"the service {name}"}
        for name in local_services(host, model.catalog, model.inventory)
        for port in model.catalog.services[name].ports
    ]
    addresses = {"platform_address": host.address, "platform_public_address": host.public_interface_address}
    return {
        "addresses": {key: address for key, address in addresses.items() if address},
        "ports": ports,
        "takes_over": {item.title: list(item.takes_over) for item in components if item.takes_over},
    }


def public_addresses_view(model: Model) -> dict[str, list[str]]:
    """Return by public name the IPv4 addresses to which it may lead. Behind a CDN, it leads to others."""
    edges = model.inventory.of("edge")
    addresses = {
        "nginx": [
            *(edge.public_address for edge in edges),
            *(virtual.address for virtual in model.platform.virtual_ips.values()),
        ],
        "haproxy": [edge.ingress_address for edge in edges if edge.ingress_address],
    }
    names = {} if model.platform.cdn else public_names(model.catalog, model.platform)
    return {name: addresses[public.ingress] for name, public in names.items()}
