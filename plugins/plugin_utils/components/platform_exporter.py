# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The platform exporter: metrics of the platform that no other exporter has, on every host."""

from __future__ import annotations

from typing import TypedDict

from ..component import (
    EVERY_OBSERVED_HOST,
    Certificate,
    Component,
    Listener,
    Model,
    TargetView,
    allowed_clients,
    target,
)
from ..model.catalog.entries import Catalog
from ..model.platform.inventory import Host, Inventory, own_site_first
from ..model.platform.leases import DATABASE as LEASES
from ..model.platform.leases import platform_leases
from ..model.platform.timeout_profiles import ClientTimeouts
from .haproxy import STATISTICS_PORT
from .postgres import MONITOR_PORT, dsn

METRICS = Listener("metrics", 9170, {"metrics": ("obs",)}, job="platform", by_name=True)
METRICS_ROLE = "tandem_metrics"
OWN_WORDS = ("user", "sslmode", "sslrootcert")


class ExporterView(TypedDict):
    """The exporter of a host. A port is 0 if the host lacks it. `forwards`: ports of metrics, by component."""

    address: str
    scrapers: list[str]
    balancer_port: int
    monitor_port: int
    postgres_node: bool
    rabbitmq_node: bool
    forwards: dict[str, int]
    databases: dict[str, str]


def forwarded_target(host: Host, component: str, listener: Listener, path: str = "/metrics") -> TargetView:
    """Return the scrape target of metrics on a loopback port, which the exporter forwards."""
    instance = f"{host.name}:{listener.port}" + ("" if path == "/metrics" else path)
    return target(host, listener.job or component, METRICS.port, f"/{component}{path}", instance=instance)


def exporter_view(host: Host, model: Model) -> ExporterView | None:
    """Return the platform exporter's settings of a host; null when nobody scrapes."""
    catalog, inventory, client = model.catalog, model.inventory, model.profile.client
    scrapers = allowed_clients(METRICS, inventory)
    if not scrapers:
        return None
    forwards = {
        component.name: listener.port
        for component in model.components
        for listener in component.listeners_of(host, model)
        if listener.local and listener.job
    }
    return {
        "address": host.address,
        "scrapers": scrapers,
        "balancer_port": STATISTICS_PORT if host.has("edge", "app") else 0,
        "monitor_port": MONITOR_PORT if inventory.of("witness")[:1] == [host] else 0,
        "postgres_node": host.has("data"),
        "rabbitmq_node": "rabbitmq" in forwards,
        "forwards": forwards,
        "databases": _databases(host, catalog, inventory, client) if host.has("obs") else {},
    }


def _databases(host: Host, catalog: Catalog, inventory: Inventory, client: ClientTimeouts) -> dict[str, str]:
    """Return connection strings by service; user and TLS are the exporter's own."""
    nodes = own_site_first(inventory.of("data"), host.site)
    names = {
        name: service.database.name
        for name, service in catalog.services.items()
        if service.database and service.database.name and not service.part_of
    }
    if platform_leases(catalog, inventory):
        names[LEASES] = LEASES
    return {
        name: " ".join(
            word
            for word in dsn(nodes, client, database, METRICS_ROLE, "any", "").split()
            if word.partition("=")[0] not in (*OWN_WORDS, "application_name")
        )
        for name, database in names.items()
    }


COMPONENT = Component(
    name="platform-exporter",
    title="the platform exporter",
    runs_on=EVERY_OBSERVED_HOST,
    packages=("python3-cryptography", "python3-prometheus-client", "python3-psycopg2"),
    listeners=(METRICS,),
    certificates=(Certificate("platform-exporter", reload=("tandem-platform-exporter.service",)),),
    host_views={"exporter": exporter_view},
)
