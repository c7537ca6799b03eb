# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What each service may connect to, from what its catalog entry needs.

A target is something that services connect to, with the catalog key that allows it. The firewall enforces the rules
for the Unix user of each entry, or counts the other connections (docs/how-to/firewall.md).
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import NotRequired, TypedDict

from ...module_utils.socket_hooks.rules import OWN_ADDRESSES, own_address
from ..component import Component, Listener, Model
from ..components.postgres import LOCAL_PORT, LOCAL_READ_PORT, NODE_PORT, PLAIN_ADDRESS
from ..components.vip import virtual_addresses
from ..model.catalog.networks import (
    INTERNET,
    LOOPBACK,
    METADATA,
    PRIVATE,
    Network,
    destination,
    is_metadata,
    parsed,
)
from ..model.catalog.redis_instances import instances
from ..model.catalog.service import Service
from ..model.catalog.service_names import build_user, unix_user
from ..model.platform.inventory import Host
from ..model.platform.leases import takes_platform_lease
from ..model.rules.copy_rules import is_isolated
from ..model.rules.link_rules import local_services

# Ports that the kernel gives to listeners without a number, such as those between a program's own processes.
FIRST_FREE_PORT, LAST_FREE_PORT = 32768, 60999
ANYWHERE = ("0.0.0.0/0", "::/0")


class RuleView(TypedDict):
    """A `Rule`, with the name of its target."""

    to: str
    ipv4: list[str]
    ipv6: list[str]
    ports: str
    protocols: list[str]
    local: bool
    outside: str


class UserView(TypedDict):
    """What a Unix user may connect to. `isolated`: whatever the platform's setting is."""

    user: str
    isolated: bool
    rules: list[RuleView]


class IsolationView(TypedDict):
    """The rules for the services of a host. `guarded` and `private`: networks by IP version."""

    enforced: bool
    guarded: dict[str, list[str]]
    private: dict[str, list[str]]
    free_ports: str
    taken_ports: list[str]
    own_addresses: NotRequired[str]
    services: list[UserView]


class DestinationView(TypedDict):
    """A `Target`, for messages."""

    key: str
    addresses: list[str]
    ports: str


class NetworkView(TypedDict):
    """`isolated`: Unix users. `connections`: by entry, the names of its `targets`."""

    isolation: bool
    isolated: list[str]
    connections: dict[str, str]
    targets: dict[str, DestinationView]


@dataclass(frozen=True)
class Rule:
    """Connections that are allowed.

    ``local``: to any address of the own host; else to the networks ``ipv4`` and ``ipv6``. ``outside``: except to the
    own host and the addresses of this name, `guarded` or `private`. ``ports``: one or a range; empty for all.
    """

    ipv4: tuple[str, ...] = ()
    ipv6: tuple[str, ...] = ()
    ports: str = ""
    protocols: tuple[str, ...] = ("tcp",)
    local: bool = False
    outside: str = ""

    def view(self, to: str) -> RuleView:
        """Return it as plain data; `to` is the name of its target."""
        return {
            "to": to,
            "ipv4": list(self.ipv4),
            "ipv6": list(self.ipv6),
            "ports": self.ports,
            "protocols": list(self.protocols),
            "local": self.local,
            "outside": self.outside,
        }


@dataclass(frozen=True)
class Target:
    """Something that services connect to, and the key of a catalog entry that allows it."""

    name: str
    key: str
    rules: tuple[Rule, ...]


def network_view(model: Model) -> NetworkView:
    """Return what each entry may connect to, in words, and the platform's own targets.

    Targets without addresses are on the own host.
    """
    targets = _targets(model)
    return {
        "isolation": model.platform.firewall.isolation,
        "isolated": _isolated_users(model),
        "connections": {
            name: ", ".join(dict.fromkeys(target.name for target in _allowed(name, service, targets, model)))
            for name, service in model.catalog.services.items()
            if not service.static
        },
        "targets": {
            target.name: {"key": target.key, "addresses": [*rule.ipv4, *rule.ipv6], "ports": rule.ports}
            for target in targets.values()
            for rule in target.rules
        },
    }


def isolation_view(host: Host, model: Model) -> IsolationView:
    """Return the rules for the services of a host."""
    targets = _targets(model)
    platform = [
        f"{address}" for other in model.inventory.hosts.values() for address in _addresses(other, model)
    ]
    guarded = parsed([*METADATA, *LOOPBACK, *platform])
    isolated = _isolated_users(model)
    services = [model.catalog.services[name] for name in local_services(host, model.catalog, model.inventory)]
    view: IsolationView = {
        "enforced": model.platform.firewall.isolation,
        "guarded": _by_version(guarded),
        "private": _by_version([*guarded, *parsed(PRIVATE)]),
        "free_ports": f"{FIRST_FREE_PORT}-{LAST_FREE_PORT}",
        "taken_ports": _taken(model),
        "services": [
            {
                "user": user,
                "isolated": user in isolated,
                "rules": [rule.view(one.name) for one in allowed for rule in one.rules],
            }
            for user, allowed in _by_user(host, targets, model).items()
        ],
    }
    if any(one.container_port for one in services):
        view["own_addresses"] = str(OWN_ADDRESSES)
    return view


def _isolated_users(model: Model) -> list[str]:
    """Return the Unix users that are isolated whatever the platform's setting is."""
    return [
        user
        for name, service in model.catalog.services.items()
        if is_isolated(name, model.catalog)
        for user in (unix_user(name, service), build_user(name))
    ]


def _by_user(host: Host, targets: dict[str, Target], model: Model) -> dict[str, list[Target]]:
    """Return what the Unix users of a host's services, and those of their builds, may connect to."""
    found: dict[str, list[Target]] = {}
    for name in local_services(host, model.catalog, model.inventory):
        service = model.catalog.services[name]
        allowed = {
            unix_user(name, service): [
                *_own(name, service, model),
                *_allowed(name, service, targets, model, host),
            ]
        }
        if service.build and service.build.network:
            declared = [_declared(text) for text in service.connects if text != INTERNET]
            allowed[build_user(name)] = [_internet(model, host), *declared]
        for user, listed in allowed.items():
            known = found.setdefault(user, [])
            known += [target for target in listed if target not in known]
    return found


def _addresses(host: Host, model: Model) -> list[str]:
    """Return all addresses of a host, also those that it has only sometimes."""
    known = (host.address, host.address6, host.public, host.ingress_address)
    virtual = virtual_addresses(host, model) if host.has("edge") else []
    return [*(address for address in known if address), *virtual]


def _by_version(networks: Iterable[Network]) -> dict[str, list[str]]:
    """Return networks by IP version; those in others would make an nftables set invalid."""
    found = list(networks)
    return {
        "ipv4": [str(item) for item in ipaddress.collapse_addresses([n for n in found if n.version == 4])],
        "ipv6": [str(item) for item in ipaddress.collapse_addresses([n for n in found if n.version == 6])],
    }


def _to(
    networks: Iterable[str], ports: str = "", protocols: tuple[str, ...] = ("tcp",), outside: str = ""
) -> Rule:
    found = _by_version(ipaddress.ip_network(network) for network in networks)
    return Rule(tuple(found["ipv4"]), tuple(found["ipv6"]), ports, protocols, outside=outside)


def _range(ports: range) -> str:
    return str(ports[0]) if len(ports) == 1 else f"{ports[0]}-{ports[-1]}"


def _own(name: str, service: Service, model: Model) -> Iterator[Target]:
    if service.port is not None:
        yield Target(name, "", (Rule(ports=_range(service.ports), local=True),))
    if name in model.spare_ports:
        yield Target(name, "", (Rule(ports=str(model.spare_ports[name]), local=True),))
    if service.container_port:
        ports = [*service.ports, *filter(None, [model.spare_ports.get(name)])]
        yield Target(name, "", (_to(map(own_address, ports)),))


def _targets(model: Model) -> dict[str, Target]:
    """Return what the platform has for services: components, and services with a port.

    Callers reach the call listener of HAProxy and the instances, which have the same ports on other loopback addresses.
    """
    found = {
        name: Target(name, f"calls: [{name}]", (Rule(ports=_range(service.ports), local=True),))
        for name, service in model.catalog.services.items()
        if service.port is not None
    }
    keys = {"postgres": "database: {}", "rabbitmq": "broker: own", "valkey": "valkey: true"}
    for component in model.components:
        if component.name in keys:
            rules = [
                _to(_hosts_with(component, listener, model), _range(listener.ports))
                for listener in component.listeners
                if not isinstance(listener.clients, str) and "services" in listener.clients
            ]
            # A service can't have these names.
            found[component.name] = Target(component.name, keys[component.name], tuple(rules))
    for service, instance in instances(model.catalog).items():
        name = f"redis of {service}"
        found[name] = Target(name, f"part_of: {service}", (Rule(ports=str(instance.port), local=True),))
    local = Rule(ports=f"{LOCAL_PORT}-{LOCAL_READ_PORT}", local=True)
    found["postgres (local port)"] = Target("postgres (local port)", "database: {local_port: true}", (local,))
    return found


def _hosts_with(component: Component, listener: Listener, model: Model) -> list[str]:
    """Return the addresses of the hosts where a component listens."""
    return [
        address
        for host in model.inventory.hosts.values()
        if listener in component.listeners_of(host, model)
        for address in _addresses(host, model)
    ]


def _allowed(
    name: str, service: Service, targets: dict[str, Target], model: Model, host: Host | None = None
) -> Iterator[Target]:
    """Return what an entry may connect to, besides its own port."""
    yield from (targets[called] for called in service.calls if called in targets)
    if service.database or takes_platform_lease(name, model.catalog, model.inventory):
        yield targets["postgres"]
    if service.database and service.database.local_port:
        yield targets["postgres (local port)"]
    if service.database and not service.database.tls:
        yield Target("postgres (local port)", "", (_to([PLAIN_ADDRESS], str(NODE_PORT)),))
    if service.uses_broker:
        yield targets["rabbitmq"]
    if service.valkey:
        yield targets["valkey"]
    if service.redis:
        yield targets[f"redis of {model.catalog.service_of(name)}"]
    if service.bucket:
        yield _store(service.bucket, model)
    for text in service.connects:
        yield _internet(model, host) if text == INTERNET else _declared(text)


def _store(bucket: str, model: Model) -> Target:
    """Return the store of a bucket. If it has a name, its port is allowed everywhere outside the platform."""
    place, _, port = model.platform.buckets[bucket].endpoint.removeprefix("https://").partition(":")
    try:
        rule = _to([str(ipaddress.IPv4Address(place))], port or "443")
    except ValueError:
        rule = _to(ANYWHERE, port or "443", outside="guarded")
    return Target(f"bucket {bucket}", f"bucket: {bucket}", (rule,))


def _declared(text: str) -> Target:
    """Return a destination of `connects`.

    A network does not contain the platform's hosts and metadata services, which have to be named themselves.
    """
    found = destination(text)
    port, protocols = (str(found.port), ("tcp", "udp")) if found.port else ("", ())
    named = found.network.num_addresses == 1 or is_metadata(found.network)
    outside = "" if named else "guarded"
    return Target(text, f'connects: ["{text}"]', (_to([str(found.network)], port, protocols, outside),))


def _internet(model: Model, host: Host | None) -> Target:
    """Return all public addresses, and what users reach on the platform's hosts."""
    rules = [_to(ANYWHERE, protocols=(), outside="private")]
    for component in model.components:
        for listener in component.listeners:
            if listener.clients == "anyone":
                rule = _to(
                    _hosts_with(component, listener, model),
                    _range(listener.ports),
                    (listener.protocol,),
                )
                rules += [rule] if rule.ipv4 else []
                # The public address of an edge can be another one than the inventory has.
                if host and listener in component.listeners_of(host, model):
                    rules.append(Rule(ports=rule.ports, protocols=rule.protocols, local=True))
    return Target(INTERNET, f"connects: [{INTERNET}]", tuple(rules))


def _taken(model: Model) -> list[str]:
    """Return the ports of services and components among the free ones."""
    used = [
        *(service.ports for service in model.catalog.services.values() if service.port is not None),
        model.component_ports,
        model.spare_ports.values(),
    ]
    numbers = sorted({port for ports in used for port in ports if FIRST_FREE_PORT <= port <= LAST_FREE_PORT})
    return [str(port) for port in numbers]
