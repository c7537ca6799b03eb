# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Connections to Postgres: the sum of all pools, and the reserve."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from ....module_utils.postgres.limits import FEWEST_CONNECTIONS, STEP
from ...problems import Report
from ..catalog.entries import Catalog
from ..catalog.redis_instances import instances
from ..catalog.service import Service
from ..catalog.spares import has_spare
from .inventory import Inventory
from .leases import platform_leases
from .settings import MOST_CONNECTIONS, Platform

SUPERUSER = 3  # superuser_reserved_connections, Postgres' own default
MIGRATIONS = 2  # per service with a database: its migration run and its init command
MONITORING = 5  # exporter, health checks, a person
CHECKS = 2  # per host with a local port for databases: its HAProxy checks which node is the primary
# Replication is not counted: walsenders have a limit of their own (max_wal_senders).


def runtime_connections(service: Service, hosts: int, spare: bool = False) -> int:
    """Return the most connections that an entry's instances open on all its hosts together; `spare`: with one more."""
    return instance_connections(service) * (service.instances + spare) * hosts


def instance_connections(service: Service) -> int:
    """Return the most connections of one instance: a pool for each database, and one for the lease of a timer."""
    database = service.database
    return database.pool * (1 + len(database.others)) + service.takes_lease if database else 0


def exporter_connections(inventory: Inventory) -> int:
    """Return the connections to each database that the platform exporters of the observing hosts keep."""
    return len(inventory.of("obs"))


def connection_limit(service: str, catalog: Catalog, inventory: Inventory) -> int:
    """Return a database's connection limit: the pools of the service and its parts, migrations and exporters.

    The pools of spare instances count only here: they exist for seconds, for one service at a time.
    """
    pools = [
        runtime_connections(process, len(inventory.in_group(process.hosts)), has_spare(process))
        for process in catalog.processes(service).values()
    ]
    return sum(pools) + MIGRATIONS + exporter_connections(inventory)


@dataclass(frozen=True)
class Demand:
    """The most connections that everything can open together. ``pools``: by entry their number, and how it results."""

    pools: Mapping[str, tuple[int, str]]
    reserves: Mapping[str, tuple[int, str]]

    @property
    def total(self) -> int:
        """Return the sum."""
        return sum(count for count, _ in [*self.pools.values(), *self.reserves.values()])

    def largest(self, number: int = 3) -> list[str]:
        """Return the largest pools, as text."""
        pools = sorted(self.pools.items(), key=lambda item: -item[1][0])
        return [f"{name} {figures} = {count}" for name, (count, figures) in pools[:number]]


def demand(catalog: Catalog, inventory: Inventory) -> Demand:
    """Return the connections of all pools, and the reserve."""
    pools: dict[str, tuple[int, str]] = {}
    for name, service in catalog.services.items():
        if service.database:
            hosts = len(inventory.in_group(service.hosts))
            figures = f"{instance_connections(service)} x {service.instances} x {hosts}"
            pools[name] = (runtime_connections(service, hosts), figures)
    databases = len({catalog.service_of(name) for name in pools})
    balancers = {
        host.name
        for service in catalog.services.values()
        if service.database and service.database.local_port
        for host in inventory.in_group(service.hosts)
    }
    exporters = exporter_connections(inventory)
    leases = sum(len(hosts) for hosts in platform_leases(catalog, inventory).values())
    leases += exporters if leases else 0
    agents = len(inventory.of("data")) if instances(catalog) else 0
    reserves = {
        "superuser": (SUPERUSER, f"{SUPERUSER}"),
        "migrations": (MIGRATIONS * databases, f"{MIGRATIONS} x {databases}"),
        "monitoring": (MONITORING, f"{MONITORING}"),
        "exporters": (exporters * databases, f"{exporters} x {databases}"),
        "checks of local ports": (CHECKS * len(balancers), f"{CHECKS} x {len(balancers)}"),
        "leases": (leases, f"{leases}"),
        "agents of Redis": (agents, f"{agents}"),
    }
    always = ("superuser", "migrations", "monitoring")
    return Demand(pools, {name: item for name, item in reserves.items() if item[0] or name in always})


def accepted(needed: int) -> int:
    """Return the lowest `max_connections` that the nodes have chosen, if so many connections are deployed."""
    return max(FEWEST_CONNECTIONS, -(-needed // STEP) * STEP)


def check_pools(catalog: Catalog, inventory: Inventory, platform: Platform, report: Report) -> None:
    """Refuse pools that could together open more connections than Postgres accepts."""
    found, limit = demand(catalog, inventory), platform.postgres.max_connections
    if limit is None:
        # The hosts' memory is compared by the role, before it changes them.
        if found.total > MOST_CONNECTIONS:
            report.refuse(
                "services",
                f"need {found.total} connections to Postgres, more than {MOST_CONNECTIONS}; "
                f"the largest pools (pool x instances x hosts): {', '.join(found.largest())}",
                "lower pools or instances",
            )
        return
    if found.total <= limit:
        return
    parts = " + ".join(found.largest(len(found.pools)))
    reserves = " + ".join(f"{name} {figures}" for name, (_, figures) in found.reserves.items())
    report.refuse(
        "platform_postgres.parameters.max_connections",
        f"{limit} is less than {found.total}: pool x instances x hosts ({parts}) + {reserves}",
        f"raise it to {found.total} or more, or remove it, so that it follows from the catalog",
    )
