# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Valkey: a cache for services, one instance in each datacenter.

One instance per site, each on its own: it holds copies only, so nothing is replicated and nothing is lost with it.
"""

from __future__ import annotations

from typing import TypedDict

from ..component import CA_FILE, Certificate, Component, Listener, Model, Placement
from ..model.catalog.entries import Catalog
from ..model.catalog.secret_references import reference
from ..model.catalog.service import Service
from ..model.catalog.service_credentials import SecretView
from ..model.catalog.service_names import valkey_secret
from ..model.platform.inventory import Host, own_site_first
from ..model.platform.parameters import as_text, check_parameters
from ..problems import Report

PORT = 6379
EXPORTER = "valkey/tandem_exporter"  # path of its password in the store
# Valkey's exporter accepts any certificate of the platform, so Prometheus also needs this password.
EXPORTER_CALLER = "metrics/valkey_exporter"
# Parameters that an inventory can't set, and what to do instead.
MANAGED = {
    "port|bind.*|unixsocket.*|protected-mode|tls-.*": "remove it: clients connect with TLS, to one port",
    "user|acl.*|requirepass|rename-command|enable-.*|databases": "remove it: a service can only use its own keys",
    r"(append|aof-|rdb|slave|repl|primary|master|cluster-).*|save|dir|dbfilename|\S+-replica\S*": "remove it: "
    "the cache holds copies only, which are neither stored nor replicated",
    "maxmemory 0|maxmemory-policy (noeviction|volatile-.*)": "write a size, and allkeys-lru or allkeys-lfu: "
    "a full cache must evict keys",
    "include|loadmodule|daemonize|supervised|pidfile|logfile|syslog-.*": "remove it: the role sets up the process",
}


class InstanceView(TypedDict):
    """The instance of a site."""

    host: str
    address: str
    site: str
    port: int


class UserView(TypedDict):
    """A service, and the path of its password in the secret store."""

    name: str
    secret: str


class ValkeyView(TypedDict):
    """All instances and their users."""

    instances: list[InstanceView]
    users: list[UserView]
    exporter: str
    parameters: dict[str, str]


def valkey_view(model: Model) -> ValkeyView:
    """Return the instances, one per site, and the services that use them."""
    catalog, instances = model.catalog, valkey_hosts(model)
    return {
        "instances": [
            {"host": host.name, "address": host.address, "site": host.site, "port": PORT}
            for host in instances
        ],
        "users": [
            {"name": name, "secret": valkey_secret(name)}
            for name in catalog.services
            if catalog.service_of(name) == name
            and any(process.valkey for process in catalog.processes(name).values())
        ],
        # Of the exporter's user, in the secret store; empty where nobody scrapes.
        "exporter": EXPORTER if instances and model.inventory.of("obs") else "",
        "parameters": as_text(model.platform.valkey.parameters, "yes", "no"),
    }


def is_used(catalog: Catalog) -> bool:
    """Return whether an entry of the catalog has ``valkey: true``."""
    return any(entry.valkey for entry in catalog.services.values())


def valkey_hosts(model: Model) -> list[Host]:
    """Return the first data host of each site that has any."""
    return model.inventory.first_of_each_site("data") if model.runs("valkey", is_used(model.catalog)) else []


def valkey_environment(service: str, entry: Service, host: Host, model: Model) -> dict[str, str]:
    """Return the variables of an entry with ``valkey: true``; ``service`` is its parent, or itself."""
    if not entry.valkey:
        return {}
    nearest = own_site_first(valkey_hosts(model), host.site)[0]
    password = reference("valkey_password")
    return {
        "CACHE_URL": f"rediss://{service}:{password}@{nearest.fqdn}:{PORT}/0?ssl_ca_certs={CA_FILE}",
        "VALKEY_HOST": nearest.fqdn,
        "VALKEY_PORT": str(PORT),
        "VALKEY_USER": service,
        "VALKEY_CA": CA_FILE,
    }


def valkey_secrets(service: str, entry: Service, _model: Model) -> list[SecretView]:
    """Return the credential of an entry with ``valkey: true``."""
    if not entry.valkey:
        return []
    return [{"name": "valkey_password", "path": valkey_secret(service), "kind": "random", "public": False}]


def _check(model: Model, report: Report) -> None:
    check_parameters("platform_valkey.parameters", model.platform.valkey.parameters, MANAGED, report)


def _passwords(model: Model) -> list[str]:
    view = valkey_view(model)
    return [
        *(f"valkey/tandem/{instance['host']}" for instance in view["instances"]),
        *(user["secret"] for user in view["users"]),
        *([EXPORTER, EXPORTER_CALLER] if view["exporter"] else []),
    ]


COMPONENT = Component(
    name="valkey",
    title="Valkey",
    packages=("valkey-server", "valkey-tools"),
    runs_on=Placement(
        "the first data host of each datacenter, if a service uses it",
        lambda host, model: host in valkey_hosts(model),
    ),
    listeners=(Listener("clients", PORT, {"services": ("app",)}),),
    certificates=(Certificate("valkey", reload=("tandem-valkey.service",)),),
    reserved_names=("redis", "redis-server", "valkey-server"),
    used=is_used,
    created="valkey/tandem",
    views={"valkey": valkey_view},
    check=_check,
    environment=valkey_environment,
    secrets=valkey_secrets,
    passwords=_passwords,
)
