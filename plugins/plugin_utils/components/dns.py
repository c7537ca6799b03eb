# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""gdnsd: name servers on the edges, which send users to the nearest site that can serve them (docs/how-to/dns.md)."""

from __future__ import annotations

import ipaddress
import itertools
from collections.abc import Iterable
from typing import TypedDict

from ..component import Component, Listener, Model, Placement
from ..model.names import WILDCARD
from ..model.platform.dns import Dns
from ..model.platform.inventory import Host, own_site_first
from ..model.platform.public_names import Check, checks, public_names
from ..problems import Report, did_you_mean, listing, shown

# Without authentication: who can connect gets a public certificate for every name in the zones.
CHALLENGES = Listener("challenges", 885, {"dns": ("edge",)}, only_root=True)
# Queries have forged senders at times: the kernel's table of connections would soon be full.
QUERIES = Listener("queries", 53, "anyone", protocol="udp", tracked=False)
# Not names of sites, which have no underscore. The last resort of a server: if no site seems usable, its own can't
# serve, and may be unable to see the others.
ALL_SITES, OTHER_SITES = "all_sites", "other_sites"
FIX_ZONE = "add a zone to platform_dns.zones, or the name to platform_dns.external_names"


Addresses = dict[str, list[str]]  # by IP version: ipv4, ipv6


class NameView(TypedDict):
    """A public name, the check that decides whether a site can serve it, and the addresses by site."""

    name: str
    check: str
    answer: str
    sites: dict[str, Addresses]


class NameServerView(TypedDict):
    """A name server of a zone."""

    name: str
    address: str
    address6: str | None


class ZoneView(TypedDict):
    """A zone with its public names."""

    name: str
    servers: list[NameServerView]
    names: list[str]


class DnsView(TypedDict):
    """The name server of an edge. `sites`: in the order in which it prefers them; `networks`: the same by network."""

    address: str
    address6: str | None
    public_address: str | None
    control_port: int | None
    ttl: int
    sites: list[str]
    networks: dict[str, list[str]]
    checks: list[str]
    names: list[NameView]
    zones: list[ZoneView]


def name_servers(model: Model) -> list[Host]:
    """Return the hosts with a name server: all edges, if the platform answers for its names."""
    return model.inventory.of("edge") if model.platform.dns else []


def zone_of(name: str, zones: Iterable[str]) -> str | None:
    """Return the zone that contains a name."""
    return next((zone for zone in zones if name == zone or name.endswith(f".{zone}")), None)


def dns_view(host: Host, model: Model) -> DnsView | None:
    """Return the settings of an edge's name server; null without `platform_dns` and on other hosts."""
    dns = model.platform.dns
    if dns is None or not host.has("edge"):
        return None
    sites = list(dict.fromkeys(edge.site for edge in own_site_first(model.inventory.of("edge"), host.site)))
    last = [OTHER_SITES] if len(sites) > 1 else []
    names = checks(model.catalog, model.platform)
    return {
        "address": host.address,
        "address6": host.address6,
        "public_address": host.public_interface_address,
        "control_port": CHALLENGES.port if _accepts_challenges(model) else None,
        "ttl": dns.ttl,
        # Users outside the listed networks get the site of the name server that their resolver has asked.
        "sites": [*sites, *last],
        "networks": {
            network: [near, *(site for site in sites if site != near), *last]
            for near, networks in dns.networks.items()
            for network in networks
        },
        "checks": sorted({check.name for check in names.values()}),
        "names": [
            {
                "name": name,
                "check": check.name,
                "answer": answer,
                "sites": _sites(sites, answer, check, model),
            }
            for name, check in names.items()
            for answer in [dns.names[name].answer if name in dns.names else "nearest"]
        ],
        "zones": [
            {
                "name": zone,
                "servers": [
                    {
                        "name": f"ns-{server.name}",
                        "address": server.public_address,
                        "address6": server.address6,
                    }
                    for server in name_servers(model)
                ],
                "names": [name for name in names if zone_of(name, dns.zones) == zone],
            }
            for zone in dns.zones
        ],
    }


def _accepts_challenges(model: Model) -> bool:
    """Return whether a certificate may need responses to DNS challenges: the edges', or one of the user's programs."""
    acme = model.platform.acme
    wanted = acme.challenge == "dns-01" if acme else model.platform.edge_certificate is not None
    # Without the firewall, anyone could connect.
    return wanted and model.platform.firewall.enabled


def _sites(sites: list[str], answer: str, check: Check, model: Model) -> dict[str, Addresses]:
    """Return the addresses of the edges by site, the server's own first; with the answer "all", as one site."""
    groups = {site: [site] for site in sites} if answer == "nearest" else {ALL_SITES: sites}
    if len(sites) > 1:
        groups[OTHER_SITES] = sites[1:]
    return {name: _addresses(group, check, model) for name, group in groups.items()}


def _addresses(sites: list[str], check: Check, model: Model) -> Addresses:
    """Return the addresses at which the edges of some sites receive requests, by IP version.

    IPv6 only if each of them has it: gdnsd leaves sites out if all their addresses of one version fail.
    """
    found: dict[str, list[str | None]] = {"ipv4": [], "ipv6": []}
    for site in sites:
        edges = [edge for edge in model.inventory.of("edge") if edge.site == site]
        virtual = model.platform.virtual_ips.get(site)
        if check.ingress == "haproxy":
            found["ipv4"] += [edge.ingress_address for edge in edges]
            found["ipv6"] += [None]
            continue
        found["ipv4"] += [virtual.address] if virtual else [edge.public_address for edge in edges]
        found["ipv6"] += [virtual.address6] if virtual else [edge.address6 for edge in edges]
    return {
        version: [address for address in addresses if address] if all(addresses) else []
        for version, addresses in found.items()
    }


def delegation_view(model: Model) -> list[str]:
    """Return the records that other name servers need: those of the parent zones, and of domains with wildcards."""
    dns = model.platform.dns
    delegated = [
        record
        for zone in (dns.zones if dns else ())
        for server in name_servers(model)
        for record in (
            f"{zone}. NS ns-{server.name}.{zone}.",
            f"ns-{server.name}.{zone}. A {server.public_address}",
            *([f"ns-{server.name}.{zone}. AAAA {server.address6}"] if server.address6 else []),
        )
    ]
    wildcards = [name for name in (dns.external_names if dns else ()) if name.startswith(WILDCARD)]
    if dns is None or not _accepts_challenges(model):
        return delegated
    # publish_challenge.sh does the same.
    challenges = [f"_acme-challenge.{name.removeprefix(WILDCARD)}" for name in wildcards]
    return delegated + [f"{name}. CNAME {name}.{dns.zones[0]}." for name in challenges]


def _check(model: Model, report: Report) -> None:
    dns = model.platform.dns
    if dns is None:
        return
    _check_names(dns, model, report)
    _check_networks(dns, model, report)
    for one, other in itertools.permutations(dns.zones, 2):
        if zone_of(one, [other]):
            report.refuse("platform_dns.zones", f"{one} is in zone {other}", f"remove {one}")


def _check_names(dns: Dns, model: Model, report: Report) -> None:
    known = public_names(model.catalog, model.platform)
    for name, public in known.items():
        if name not in dns.external_names and zone_of(name, dns.zones) is None:
            report.refuse(
                public.where, f"{name} is in no zone of platform_dns ({listing(dns.zones)})", FIX_ZONE
            )
    for key, listed in (("names", dns.names), ("external_names", dns.external_names)):
        for name in listed:
            if name not in known:
                fix = did_you_mean(name, known, f"write one of {listing(known)}")
                report.refuse(f"platform_dns.{key}", f"{shown(name)} is no name of the platform", fix)
    for name, answer in dns.names.items():
        services = known[name].services if name in known else ()
        if answer.writes is not None and name in known and answer.writes not in services:
            fix = did_you_mean(answer.writes, services, f"write one of {listing(services)}")
            where = f"platform_dns.names.{name}.writes"
            report.refuse(where, f"{shown(answer.writes)} is no service with a route at this name", fix)


def _check_networks(dns: Dns, model: Model, report: Report) -> None:
    sites = {edge.site for edge in model.inventory.of("edge")}
    for site in dns.networks:
        if site not in sites:
            fix = did_you_mean(site, sites, f"write one of {listing(sites)}")
            report.refuse("platform_dns.networks", f"{shown(site)} is no site with an edge", fix)
    networks = [
        (site, ipaddress.ip_network(network)) for site, listed in dns.networks.items() for network in listed
    ]
    for (first, one), (second, other) in itertools.combinations(networks, 2):
        if one.version == other.version and one.overlaps(other):
            report.refuse(
                f"platform_dns.networks.{second}",
                f"{other} overlaps {one} of {first}",
                "list each network once; split the larger one",
            )


NAME_SERVERS = Placement(
    "edge, if `platform_dns` is set",
    lambda host, model: host.name in {edge.name for edge in name_servers(model)},
)

COMPONENT = Component(
    name="dns",
    title="the name server",
    runs_on=NAME_SERVERS,
    listeners=(
        QUERIES,
        Listener("long queries", 53, "anyone"),
        CHALLENGES,
    ),
    reserved_names=("gdnsd",),
    jobs=("dns",),
    views={"dns_delegation": delegation_view},
    host_views={"dns": dns_view},
    check=_check,
)
