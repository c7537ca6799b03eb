# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""keepalived: a virtual IP for each site that has one, on one of its edges (docs/how-to/dns.md)."""

from __future__ import annotations

import ipaddress
from typing import TypedDict

from ..component import Component, Listener, Model, Placement
from ..model.platform.dns import VirtualIp
from ..model.platform.inventory import Host
from ..problems import Report, did_you_mean, listing, shown


class VipView(TypedDict):
    """A virtual IP, and the addresses of the edges that share it."""

    address: str
    address6: str | None
    router_id: int
    own_address: str
    peers: list[str]


def vip_view(host: Host, model: Model) -> VipView | None:
    """Return the virtual IP that an edge can take over; null without one."""
    virtual = model.platform.virtual_ips.get(host.site)
    if virtual is None or not host.has("edge"):
        return None
    edges = [edge for edge in model.inventory.of("edge") if edge.site == host.site]
    return {
        "address": virtual.address,
        "address6": virtual.address6,
        "router_id": virtual.router_id,
        "own_address": host.address,
        "peers": [edge.address for edge in edges if edge.name != host.name],
    }


def virtual_addresses(host: Host, model: Model) -> list[str]:
    """Return the addresses that an edge has only sometimes."""
    virtual = model.platform.virtual_ips.get(host.site)
    return [address for address in (virtual.address, virtual.address6) if address] if virtual else []


def _check(model: Model, report: Report) -> None:
    virtual_ips, sites = model.platform.virtual_ips, model.platform.datacenters
    addresses = {
        address: f"an address of host {host.name}"
        for host in model.inventory.hosts.values()
        for address in (host.address, host.address6, host.public, host.ingress_address)
        if address
    }
    router_ids: dict[int, str] = {}
    for site, virtual in virtual_ips.items():
        where = f"platform_virtual_ips.{site}"
        if site not in sites:
            fix = did_you_mean(site, sites, f"write one of {listing(sites)}")
            report.refuse("platform_virtual_ips", f"{shown(site)} is no datacenter", fix)
            continue
        edges = [edge.name for edge in model.inventory.of("edge") if edge.site == site]
        if len(edges) < 2:
            fix = "remove it, or add an edge to the site; a virtual IP needs a second one to move to"
            report.refuse(where, f"site {site} has no two edges ({listing(edges)})", fix)
        _check_addresses(where, site, virtual, addresses, model, report)
        other = router_ids.setdefault(virtual.router_id, site)
        if other != site:
            report.refuse(
                f"{where}.router_id",
                f"{virtual.router_id} is in use at site {other}",
                "choose another number",
            )


def _check_addresses(
    where: str, site: str, virtual: VirtualIp, taken: dict[str, str], model: Model, report: Report
) -> None:
    networks = model.platform.sites[site].parsed
    for key in ("address", "address6"):
        text = getattr(virtual, key)
        if text is None:
            continue
        address = ipaddress.ip_address(text)
        if not any(address in network for network in networks if network.version == address.version):
            fix = f"choose an unused address of {', '.join(map(str, networks))}"
            report.refuse(f"{where}.{key}", f"{text} is in no network of site {site}", fix)
        if text in taken:
            report.refuse(f"{where}.{key}", f"{text} is {taken[text]}", "choose an unused address")
        taken[text] = f"the virtual IP of site {site}"


COMPONENT = Component(
    name="vip",
    title="the virtual IP",
    runs_on=Placement(
        "edge, if the site has a virtual IP", lambda host, model: vip_view(host, model) is not None
    ),
    listeners=(Listener("advertisements", 112, {"vip": ("edge",)}, protocol="vrrp"),),
    reserved_names=("keepalived",),
    host_views={"vip": vip_view},
    check=_check,
)
