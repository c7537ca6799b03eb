# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Rules for entries and hosts: ports, routes, groups, variables."""

from __future__ import annotations

import itertools
from collections.abc import Collection, Mapping
from dataclasses import dataclass

from ...problems import Report, did_you_mean, listing, shown
from ..catalog.entries import Catalog
from ..catalog.secret_references import referenced
from ..catalog.service import Service
from ..catalog.service_names import HOST_NAME, PLATFORM_SETS, PYTHON_FLAGS, credentials, is_derived
from ..catalog.service_paths import behind_nginx, claimed, hostnames, is_below, owner
from ..catalog.values import HIGHEST_PORT
from ..environment import database_references
from ..names import SERVICE_NAME, SERVICE_NAME_LENGTH
from ..platform.inventory import Inventory
from .copy_rules import check_allow_from, check_copies
from .file_rules import check_file_paths, check_volumes
from .link_rules import check_links


@dataclass(frozen=True)
class Reserved:
    """What services can't use.

    ``ports``: with the component that has each; ``names``: of units and users; ``hostnames``: with what each is.
    """

    ports: Mapping[int, str]
    names: frozenset[str]
    hostnames: Mapping[str, str]


def check_services(catalog: Catalog, inventory: Inventory, reserved: Reserved, report: Report) -> None:
    """Check everything that concerns entries and hosts."""
    check_names(catalog, reserved.names, report)
    check_first_names(catalog, report)
    check_ports(catalog, reserved.ports, report)
    check_hostnames(catalog, reserved.hostnames, report)
    check_routes(catalog, report)
    check_cache(catalog, report)
    check_file_paths(catalog, inventory, report)
    check_volumes(catalog, inventory, report)
    check_placement(catalog, inventory, report)
    check_ingress(catalog, inventory, report)
    check_links(catalog, report)
    check_environment(catalog, report)
    check_allow_from(catalog, report)
    check_copies(catalog, report)


def check_names(catalog: Catalog, reserved: Collection[str], report: Report) -> None:
    """Refuse names of the platform's components, for services and for packages."""
    for name in catalog.services:
        if name in reserved:
            report.refuse(
                f"services.{name}",
                f"{shown(name)} is the name of a component of the platform",
                "choose another name",
            )
    for name, service in catalog.services.items():
        for number, package in enumerate(service.packages):
            if package in reserved:
                report.refuse(
                    catalog.where(name, "packages", number),
                    f"{shown(package)} belongs to a component of the platform, which installs it where it runs",
                    "remove it; services connect to the platform's component",
                )


def check_first_names(catalog: Catalog, report: Report) -> None:
    """Refuse a `renamed_from` with which two entries would have the same secrets and Unix user."""
    owners = {name: name for name in catalog.names}
    for name, service in catalog.services.items():
        first, where = service.renamed_from, catalog.where(name, "renamed_from")
        if first is None or service.part_of:
            continue
        if not SERVICE_NAME.fullmatch(first) or len(first) > SERVICE_NAME_LENGTH:
            report.refuse(
                where, f"{shown(first)} is no name of a service", "write the name that it had first"
            )
        elif (other := owners.setdefault(first, name)) != name:
            report.refuse(
                where,
                f"{other} would have the same secrets and Unix user",
                f"remove {other}, or give it another name",
            )


def check_ports(catalog: Catalog, reserved: Mapping[int, str], report: Report) -> None:
    """Refuse ports of the platform, ports beyond the highest, and ranges that overlap."""
    listening = [(name, service) for name, service in catalog.services.items() if service.ports]
    for name, service in listening:
        where = catalog.where(name, "port")
        taken = [port for port in service.ports if port in reserved]
        if taken:
            report.refuse(
                where,
                f"{_ports(service)} contains {taken[0]}, the port of {reserved[taken[0]]}",
                "choose another port, as in 5000 to 5099",
            )
        if service.ports[-1] > HIGHEST_PORT:
            report.refuse(
                where,
                f"{_ports(service)} ends above {HIGHEST_PORT}",
                "choose a lower port or fewer instances",
            )
    for (first, one), (second, other) in itertools.combinations(listening, 2):
        if one.ports.start < other.ports.stop and other.ports.start < one.ports.stop:
            report.refuse(
                catalog.where(second, "port"),
                f"{_ports(other)} overlaps {_ports(one)} of service {first}",
                f"choose ports from {max(one.ports.stop, other.ports.stop)} on; "
                "instance i listens on port + i - 1",
            )


def _ports(service: Service) -> str:
    first, last = service.ports[0], service.ports[-1]
    return str(first) if first == last else f"{first}..{last}"


def check_hostnames(catalog: Catalog, reserved: Mapping[str, str], report: Report) -> None:
    """Refuse the platform's public names, whose paths services without ``hostnames`` share, and names of hosts."""
    for name, service in catalog.services.items():
        for number, hostname in enumerate(service.hostnames):
            if hostname in reserved:
                report.refuse(
                    catalog.where(name, "hostnames", number),
                    f"{shown(hostname)} is {reserved[hostname]}",
                    "write a name that only this platform's services have; "
                    "without hostnames, a service has the platform's public names",
                )
    _check_redirects(catalog, reserved, report)


def _check_redirects(catalog: Catalog, reserved: Mapping[str, str], report: Report) -> None:
    """Refuse redirects from names that are in use."""
    used = dict(reserved) | {
        hostname: f"a host name of service {name}"
        for name, service in catalog.services.items()
        for hostname in service.hostnames
    }
    for name, service in catalog.services.items():
        for number, hostname in enumerate(service.redirect_from):
            if hostname in used:
                report.refuse(
                    catalog.where(name, "redirect_from", number),
                    f"{shown(hostname)} is {used[hostname]}",
                    "remove it from one of the two places",
                )
            used.setdefault(hostname, f"already redirected to service {name}")


def check_routes(catalog: Catalog, report: Report) -> None:
    """Refuse a path that is claimed twice at one ingress and host name.

    ``/cart`` and ``/cart/`` claim the same paths.
    """
    owners: dict[tuple[str | None, str | None, str], tuple[str, str]] = {}
    for name, service in catalog.services.items():
        for number, route in enumerate(service.routes):
            claims = [(hostname, service.ingress, claimed(route)) for hostname in hostnames(service)]
            taken = next((claim for claim in claims if claim in owners), None)
            if taken is None:
                owners |= dict.fromkeys(claims, (name, route))
                continue
            other, same = owners[taken]
            who = f"service {other}" if other != name else "this service"
            place = f" on {taken[0]}" if taken[0] else ""
            report.refuse(
                catalog.where(name, "routes", number),
                f"{shown(route)} is already a route of {who}, as {shown(same)}{place}",
                "keep one of the two, choose a longer path (the longest match wins), "
                "or give one service hostnames of its own",
            )


def check_cache(catalog: Catalog, report: Report) -> None:
    """Refuse cached paths that are named twice, or by which requests do not reach the service through NGINX."""
    for name, service in catalog.services.items():
        if service.cache and service.ingress == "haproxy":
            report.refuse(
                catalog.where(name, "cache"),
                "needs NGINX, which caches the responses",
                "write ingress: nginx, or remove cache",
            )
            continue
        seen: dict[str, str] = {}
        for number, path in enumerate(service.cache):
            where = catalog.where(name, "cache", number)
            same = seen.get(claimed(path))
            seen[claimed(path)] = path
            if same is not None:
                report.refuse(
                    where, f"{shown(path)} is already listed, as {shown(same)}", "keep one of the two"
                )
            else:
                _check_owner(name, path, where, catalog, report)


def _check_owner(name: str, path: str, where: str, catalog: Catalog, report: Report) -> None:
    routes = catalog.services[name].routes
    if not any(is_below(path, route) for route in routes):
        report.refuse(
            where,
            f"{shown(path)} is below none of the service's routes ({listing(routes)})",
            "write a path below one of them",
        )
        return
    behind = behind_nginx(catalog)
    for hostname in hostnames(catalog.services[name]):
        other = owner(path, behind[hostname])
        if other != name:
            report.refuse(
                where,
                f"{shown(path)} is served by {other}",
                f"name it in cache of {other}, or choose another path",
            )
            return


def check_placement(catalog: Catalog, inventory: Inventory, report: Report) -> None:
    """Refuse groups that do not exist, are empty, or have hosts without a load balancer."""
    for name, service in catalog.entries.items():
        where, group = catalog.where(name, "hosts"), service.hosts
        if not group:
            continue
        known = [key for key in inventory.groups if inventory.names_of(key)]
        if group not in inventory.groups:
            fix = did_you_mean(group, known, f"write an inventory group: {listing(known)}")
            report.refuse(where, f"{shown(group)} is not an inventory group", fix)
            continue
        members = inventory.names_of(group)
        if not members:
            report.refuse(
                where,
                f"group {group} has no host of the platform",
                f"add hosts to it, or write {listing(known)}",
            )
        without_balancer = sorted(set(members) - set(inventory.names_of("app")))
        if without_balancer:
            report.refuse(
                where,
                f"hosts {listing(without_balancer)} of group {group} are not in group app",
                f"make {group} a child of group app: services need the load balancer of an app host",
            )
        sites = {host.site for host in inventory.in_group(group)}
        taken = catalog.service_of(name) != name and where == catalog.where(catalog.service_of(name), "hosts")
        if len(sites) == 1 and not taken and len({host.site for host in inventory.of("app")}) > 1:
            report.warn(
                f"{where}: every host of group {group} is in site {sites.pop()}; its loss stops {name}"
            )


def check_ingress(catalog: Catalog, inventory: Inventory, report: Report) -> None:
    """Refuse HAProxy as an ingress where an edge has no address for it."""
    users = [name for name, service in catalog.services.items() if service.ingress == "haproxy"]
    if not users:
        return
    missing = [host.name for host in inventory.of("edge") if host.ingress_address is None]
    if missing:
        report.refuse(
            catalog.where(users[0], "ingress"),
            f"haproxy needs an address of its own on every edge host; {listing(missing)} has none",
            "set platform_ingress_haproxy_address for these hosts, or write ingress: nginx",
        )


def check_environment(catalog: Catalog, report: Report) -> None:
    """Refuse references to secrets that the service does not get; name variables that the platform sets itself."""
    for name, service in catalog.entries.items():
        known = credentials(name, service)
        for variable, value in sorted(service.environment.items()):
            for secret in sorted(set(referenced(str(value))) - known):
                report.refuse(
                    catalog.where(name, "environment", variable),
                    f"refers to the secret {secret!r}, which the service does not get",
                    f"add it to the service's secrets, or write one of: {', '.join(sorted(known)) or 'none'}",
                )
            _check_database_references(catalog.where(name, "environment", variable), value, service, report)
        for variable in sorted(service.environment.keys() - PYTHON_FLAGS - {HOST_NAME}):
            if is_derived(variable, service):
                report.warn(f"{catalog.where(name, 'environment', variable)}: {PLATFORM_SETS}")


def _check_database_references(where: str, value: str, service: Service, report: Report) -> None:
    for part in database_references.REFERENCE.findall(value):
        if part not in database_references.PARTS:
            fix = did_you_mean(
                part, database_references.PARTS, f"write one of {listing(database_references.PARTS)}"
            )
            report.refuse(where, f"refers to {shown(part)} of the database, which is not known", fix)
        elif not (service.database and service.database.local_port):
            report.refuse(
                where,
                "refers to the database, which has no single address",
                "add  database: {local_port: true}",
            )
