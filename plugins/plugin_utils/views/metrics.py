# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What Prometheus scrapes: every component's targets, every instance of every service, and probes of every edge."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import TypedDict

from ..component import Component, Model, TargetView, target
from ..components.alertmanager import PORT as ALERTMANAGER_PORT
from ..components.dns import QUERIES, name_servers
from ..components.platform_exporter import forwarded_target
from ..components.valkey import EXPORTER_CALLER, valkey_hosts
from ..model.catalog.entries import Catalog
from ..model.platform.inventory import Host
from ..model.platform.settings import Platform

EDGE_PAGE = "/.well-known/tandem/edge"


class ProbeView(TypedDict):
    """A request of the blackbox exporter: to `url`, with the host name `name`."""

    job: str
    module: str
    probe: str
    host: str
    site: str
    url: str
    name: str
    labels: dict[str, str]


class LoginView(TypedDict):
    """A user, and the path of its password in the secret store."""

    username: str
    secret: str


class MetricsView(TypedDict):
    """What the hosts `scrapers` read.

    `credentials`: by scrape configuration, where a certificate is not enough. `probe_zone`: what the probes of name
    servers ask for; empty if there are none.
    """

    scrapers: list[str]
    targets: list[TargetView]
    alertmanagers: list[str]
    probes: list[ProbeView]
    probe_zone: str
    credentials: dict[str, LoginView]


def scrape_jobs(components: Iterable[Component]) -> frozenset[str]:
    """Return the names of all scrape jobs of the components."""
    return frozenset(
        job
        for component in components
        for job in (*component.jobs, *(listener.job for listener in component.listeners))
        if job
    )


def metrics_view(model: Model) -> MetricsView:
    """Return scrapers, targets, Alertmanagers and probes, all empty without observing hosts."""
    scrapers = model.inventory.of("obs")
    hosts = list(model.inventory.hosts.values()) if scrapers else []
    servers = name_servers(model) if scrapers else []
    return {
        "scrapers": [host.name for host in scrapers],
        "targets": [item for host in hosts for item in _targets(host, model)],
        "alertmanagers": [f"{host.name}:{ALERTMANAGER_PORT}" for host in scrapers],
        "probes": [
            probe
            for host in hosts
            if host.has("edge")
            for probe in _probes(host, model.catalog, model.platform)
        ]
        + [_name_server_probe(host) for host in servers],
        "probe_zone": model.platform.dns.zones[0] if model.platform.dns and servers else "",
        "credentials": {"valkey": {"username": "prometheus", "secret": EXPORTER_CALLER}}
        if valkey_hosts(model)
        else {},
    }


def _targets(host: Host, model: Model) -> Iterator[TargetView]:
    for component in model.components:
        for listener in component.listeners_of(host, model):
            if listener.job:
                found = (
                    forwarded_target(host, component.name, listener)
                    if listener.local
                    else target(host, listener.job, listener.port)
                )
                yield found | {"params": dict(listener.params)}
        if component.runs_on(host, model):
            yield from component.targets(host, model)


def _probes(host: Host, catalog: Catalog, platform: Platform) -> Iterator[ProbeView]:
    """Pages asked for through one edge, as a user would: its address, the public name."""
    name = platform.public_names[0]
    for path in probe_paths(catalog, platform):
        yield {
            "job": "blackbox",
            "module": "page",
            "probe": "edge",
            "host": host.name,
            "site": host.site,
            "url": f"https://{host.address}{path}",
            "name": name,
            "labels": {"instance": f"{host.name}{path}", "probe": "edge"},
        }


def _name_server_probe(host: Host) -> ProbeView:
    """A query to one name server, as a resolver sends it."""
    return {
        "job": "dns",
        "module": "dns",
        "probe": "dns",
        "host": host.name,
        "site": host.site,
        "url": f"{host.address}:{QUERIES.port}",
        "name": "",
        "labels": {"instance": host.name},
    }


def probe_paths(catalog: Catalog, platform: Platform) -> list[str]:
    """Return the pages that probes ask for.

    What is not said is derived: the catalog's public pages under the platform's public names, which are the cheap
    ones, or the edges' own page where there is none.
    """
    if platform.prometheus.probes is not None:
        return list(platform.prometheus.probes)
    services = [service for service in catalog.services.values() if not service.hostnames]
    routes = {route for service in services for route in service.routes}
    public = [path for service in services for path in service.cache if path in routes]
    return public or [EDGE_PAGE]
