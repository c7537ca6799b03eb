# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Where the hosts' logs are stored, and what each host sends there."""

from __future__ import annotations

from typing import TypedDict

from ..component import Model
from ..components.logs import LOKI_PORT, VICTORIALOGS_PORT, log_hosts
from ..model.catalog.entries import Catalog
from ..model.platform.inventory import Host, Inventory
from ..model.rules.link_rules import local_services

NGINX_LOGS = ("/var/log/nginx/access.log", "/var/log/nginx/error.log")


class StoreView(TypedDict):
    """The log store of a site."""

    site: str
    host: str
    url: str


class LogFileView(TypedDict):
    """A log file, and the label of its lines."""

    path: str
    service: str


class SourcesView(TypedDict):
    """`journals`: the services with a journal namespace. `paths`: log files, which only Promtail reads."""

    journals: list[str]
    paths: list[LogFileView]


class LogsView(TypedDict):
    """The stores and what is sent to them. Only one of `victorialogs` and `lokis` has entries.

    `releases_url`: where the archives of VictoriaLogs are. `writers`: all hosts by site. `files`: by host.
    """

    victorialogs: list[StoreView]
    lokis: list[StoreView]
    releases_url: str
    writers: dict[str, list[str]]
    files: dict[str, SourcesView]


def logs_view(model: Model) -> LogsView:
    """Return the log stores, one per site that has observing hosts, and what they and the agents need."""
    catalog, inventory, platform = model.catalog, model.inventory, model.platform
    stores = {"victorialogs": VICTORIALOGS_PORT, "loki": LOKI_PORT}
    chosen, hosts = platform.logs.store, log_hosts(inventory)
    found: list[StoreView] = [
        {"site": host.site, "host": host.name, "url": f"https://{host.name}:{stores[chosen]}"}
        for host in hosts
    ]
    loki = chosen == "loki"
    writers: dict[str, list[str]] = {}
    for host in inventory.hosts.values() if found else ():
        writers.setdefault(host.site, []).append(host.name)
    return {
        "victorialogs": [] if loki else found,
        "lokis": found if loki else [],
        "releases_url": platform.logs.releases_url,
        "writers": writers,
        "files": {
            host.name: _sources(host, catalog, inventory) for host in inventory.hosts.values() if found
        },
    }


def _sources(host: Host, catalog: Catalog, inventory: Inventory) -> SourcesView:
    paths: list[LogFileView] = (
        [{"path": path, "service": "nginx"} for path in NGINX_LOGS] if host.has("edge") else []
    )
    return {"journals": sorted(local_services(host, catalog, inventory)), "paths": paths}
