# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The declaration of a component of the platform.

Each file in ``components/`` with a ``COMPONENT`` is a component. Ports, firewall rules, certificates, scrape
configurations, alerts and views are derived from these declarations (docs/contributing/extending.md).
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from importlib import import_module
from pathlib import Path
from typing import Literal, TypedDict

from .model.catalog.entries import Catalog
from .model.catalog.service import Service
from .model.catalog.service_credentials import SecretView
from .model.catalog.spares import spare_ports
from .model.platform.inventory import Host, Inventory
from .model.platform.settings import Platform
from .model.platform.timeout_profiles import Profile
from .problems import Report


@dataclass(frozen=True)
class Model:
    """What users wrote, validated, and the components that exist."""

    platform: Platform
    profile: Profile
    catalog: Catalog
    inventory: Inventory
    components: tuple[Component, ...]
    # Names of optional components that an earlier run has deployed.
    deployed: frozenset[str] = frozenset()
    # Hosts on which earlier runs have deployed Postgres.
    former_hosts: tuple[str, ...] = ()

    @cached_property
    def spare_ports(self) -> Mapping[str, int]:
        """The ports of the spare instances, by service."""
        return spare_ports(self.catalog.services, self.component_ports)

    @cached_property
    def component_ports(self) -> frozenset[int]:
        """The ports of all components, also those that follow from the catalog."""
        own = (listener.port for component in self.components for listener in component.own_listeners(self))
        return frozenset({*reserved_ports(self.components), *own})

    def runs(self, component: str, used: bool) -> bool:
        """Return whether an optional component runs: it is used, or was, and may still have data."""
        return used or component in self.deployed


CA_FILE = "/etc/tandem/tls/ca.pem"


@dataclass(frozen=True)
class Placement:
    """The hosts on which something runs: in words, for the documentation, and as a condition."""

    text: str
    holds: Callable[[Host, Model], bool]

    def __call__(self, host: Host, model: Model) -> bool:
        """Return whether it runs on the host."""
        return self.holds(host, model)


# By client component, the groups of its hosts; or "anyone", also outside the platform.
Clients = Mapping[str, tuple[str, ...]] | Literal["anyone"]


@dataclass(frozen=True)
class Listener:
    """A port that a component listens on.

    ``protocol``: VRRP has no ports; its ``port`` is the number of the protocol.
    ``operators``: the networks in `platform_firewall.operators` may connect, too. ``local``: on loopback only.
    ``on``: the hosts, where it is not on all hosts of the component. ``last_port``: the end of a range.
    ``job``: the name of the scrape job that reads ``/metrics`` here, with ``params``. On a local port, the platform
    exporter forwards the metrics to Prometheus.
    ``by_name``: the component accepts only client certificates whose names `allowed_clients` returns.
    ``only_root``: no other user of a host of the component may connect, because the port has no authentication.
    ``tracked``: whether the kernel remembers its connections, as it has to for those that a host begins itself.
    ``reserved``: nothing listens here; only services can't have the port.
    """

    name: str
    port: int
    clients: Clients = field(default_factory=dict)
    protocol: Literal["tcp", "udp", "vrrp"] = "tcp"
    operators: bool = False
    last_port: int | None = None
    local: bool = False
    on: Placement | None = None
    job: str | None = None
    params: Mapping[str, list[str]] = field(default_factory=dict)
    by_name: bool = False
    only_root: bool = False
    tracked: bool = True
    reserved: bool = False

    @property
    def ports(self) -> range:
        """All ports of the listener."""
        return range(self.port, (self.last_port or self.port) + 1)


@dataclass(frozen=True)
class Certificate:
    """A certificate of the platform's authority, in ``/etc/tandem/tls/NAME``.

    ``user`` reads the key; by default the user has the certificate's name. ``reload``: units that have to be reloaded
    when it changes. ``public``: for the public names instead of the host's. ``full_common_name``: the common name is
    ``COMPONENT.HOST`` instead of the host's name, for servers that compare nothing else. ``loopback``: it is also valid
    for localhost, because clients on other hosts reach the server through a port of their own host.
    """

    name: str
    user: str | None = None
    reload: tuple[str, ...] = ()
    public: bool = False
    full_common_name: bool = False
    loopback: bool = False


class TargetView(TypedDict):
    """A scrape target. `scrape` names the scrape configuration, which may differ from the label `job`."""

    job: str
    scrape: str
    host: str
    site: str
    address: str
    path: str
    scheme: str
    params: dict[str, list[str]]
    labels: dict[str, str]


def nowhere(_host: Host, _model: Model) -> Iterable[TargetView]:
    """Return no further scrape targets."""
    return ()


def no_listeners(_model: Model) -> Iterable[Listener]:
    """Return no further listeners."""
    return ()


def no_checks(_model: Model, _report: Report) -> None:
    """Check nothing."""


def no_environment(_owner: str, _entry: Service, _host: Host, _model: Model) -> dict[str, str]:
    """Set no variables for services."""
    return {}


def no_passwords(_model: Model) -> Iterable[str]:
    """Need no passwords."""
    return ()


def no_secrets(_owner: str, _entry: Service, _model: Model) -> list[SecretView]:
    """Return no credentials for services."""
    return []


@dataclass(frozen=True)
class Component:
    """A part of the platform that runs on some of its hosts."""

    name: str
    title: str  # as in "the port of TITLE"
    runs_on: Placement
    # Debian's packages, which a new host installs in one transaction with those of the other components.
    packages: tuple[str, ...] = ()
    listeners: tuple[Listener, ...] = ()
    # Further ones, which follow from the catalog. `check` has to refuse ports that are taken.
    own_listeners: Callable[[Model], Iterable[Listener]] = no_listeners
    certificates: tuple[Certificate, ...] = ()
    # Names that services can't have, because units or Unix users of the component have them, besides its own name.
    reserved_names: tuple[str, ...] = ()
    # Patterns of files that another installation of its program has. A new server with them needs a confirmation.
    takes_over: tuple[str, ...] = ()
    # Alerting rules: a file below `roles/`.
    alerts: str | None = None
    # Data for playbooks: `platform.KEY`, and `platform.views[HOST].KEY`. A TypedDict declares the keys of each.
    views: Mapping[str, Callable[[Model], object]] = field(default_factory=dict)
    host_views: Mapping[str, Callable[[Host, Model], object]] = field(default_factory=dict)
    # Scrape targets besides the listeners that have a job, and the names of their jobs.
    targets: Callable[[Host, Model], Iterable[TargetView]] = nowhere
    jobs: tuple[str, ...] = ()
    # Refuses inventories with which the component can't work.
    check: Callable[[Model, Report], None] = no_checks
    # Of an optional component: whether the catalog uses it, and a file or folder of the secret store that its first
    # deployment creates.
    used: Callable[[Catalog], bool] | None = None
    created: str = ""
    # What a service's process gets. The first argument is the service, or the parent of a part.
    environment: Callable[[str, Service, Host, Model], dict[str, str]] = no_environment
    secrets: Callable[[str, Service, Model], list[SecretView]] = no_secrets
    # Names in the secret store of the component's own passwords, which are created before a deployment.
    passwords: Callable[[Model], Iterable[str]] = no_passwords

    def listeners_of(self, host: Host, model: Model) -> list[Listener]:
        """Return the listeners that the component has on a host."""
        if not self.runs_on(host, model):
            return []
        listeners = (*self.listeners, *self.own_listeners(model))
        return [item for item in listeners if item.on is None or item.on(host, model)]


def on(*classes: str) -> Placement:
    """Return the placement on all hosts of these groups."""
    return Placement(", ".join(classes), lambda host, _model: host.has(*classes))


# Metrics and logs of every host, as soon as there is a host that reads them.
EVERY_OBSERVED_HOST = Placement("every host", lambda _host, model: bool(model.inventory.of("obs")))


def load_components() -> tuple[Component, ...]:
    """Return the components in the order of their names."""
    names = sorted(path.stem for path in (Path(__file__).parent / "components").glob("[a-z]*.py"))
    modules = [import_module(f"{__package__}.components.{name}") for name in names]
    return tuple(module.COMPONENT for module in modules if hasattr(module, "COMPONENT"))


def reserved_ports(components: Iterable[Component]) -> dict[int, str]:
    """Return the title of the component by port."""
    return {
        port: component.title
        for component in components
        for listener in component.listeners
        for port in listener.ports
    }


def reserved_names(components: Iterable[Component]) -> frozenset[str]:
    """Return the names of units and Unix users of the components."""
    return frozenset(name for item in components for name in (item.name, *item.reserved_names))


def target(host: Host, job: str, port: int, path: str = "/metrics", **labels: str) -> TargetView:
    """Return a scrape target with the scrape configuration of its job."""
    address = f"{host.name}:{port}"
    return {
        "job": job,
        "scrape": job,
        "host": host.name,
        "site": host.site,
        "address": address,
        "path": path,
        "scheme": "https",
        "params": {},
        "labels": {"instance": address, **labels},
    }


def certificate_name(component: str, host: str) -> str:
    """Return the alternative name that identifies the certificate of a component on a host."""
    return f"{component}.{host}"


def allowed_clients(listener: Listener, inventory: Inventory) -> list[str]:
    """Return the names of the client certificates that a listener accepts.

    An internal certificate names its host (common name) and its component (organizational unit). Both are also one of
    its alternative names, ``COMPONENT.HOST``, for listeners that compare only those.
    """
    if isinstance(listener.clients, str):
        return []
    return [
        certificate_name(component, host.name)
        for component, classes in listener.clients.items()
        for host in inventory.of(*classes)
    ]
