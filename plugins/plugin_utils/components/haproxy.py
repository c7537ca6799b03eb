# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""HAProxy: routes requests from the edges to the services, balances calls between services, and shows their metrics."""

from __future__ import annotations

import struct
from typing import Literal, NotRequired, TypedDict

from ..component import Certificate, Component, Listener, Model, allowed_clients, certificate_name, on
from ..model.catalog.entries import Catalog
from ..model.catalog.service import Service
from ..model.catalog.service_names import health_host, main_hostname, metrics_socket
from ..model.platform.gateway import GatewayView, gateway_view
from ..model.platform.inventory import Host, Inventory, own_site_first
from ..model.platform.parameters import check_lines
from ..model.platform.public_names import checks
from ..model.rules.link_rules import local_services
from ..problems import Report
from .postgres import (
    LOCAL_ADDRESS,
    LOCAL_PORT,
    LOCAL_READ_PORT,
    NODE_PORT,
    PLAIN_ADDRESS,
    has_local_port,
    has_plain_port,
)
from .redis import LocalPortsView, local_ports

BALANCER_PORT = 7443
ROUTER_ADDRESS, ROUTER_PORT = "127.0.0.1", 8080
EDGE_PORT = 80  # of NGINX
METRICS_PORT = STATISTICS_PORT = 8405  # of the host's address, and of loopback
LISTENER_ADDRESS = "127.0.0.2"  # apart from the instances' own 127.0.0.1, which may have the same port

# Without this selection HAProxy returns ten times as many metrics; it takes whole names only.
HAPROXY_METRICS = [
    *(
        f"haproxy_process_{name}"
        for name in (
            *("current_connections", "max_connections", "connections_total", "current_ssl_rate"),
            *("requests_total", "idle_time_percent", "start_time_seconds"),
        )
    ),
    *(
        f"haproxy_frontend_{name}"
        for name in (
            *("current_sessions", "http_requests_total", "http_responses_total", "request_errors_total"),
            *("requests_denied_total", "bytes_in_total", "bytes_out_total"),
        )
    ),
    *(
        f"haproxy_backend_{name}"
        for name in (
            *("active_servers", "backup_servers", "current_queue", "current_sessions", "http_requests_total"),
            *("http_responses_total", "connection_errors_total", "response_errors_total"),
            *("redispatch_warnings_total", "retry_warnings_total"),
            *("queue_time_average_seconds", "response_time_average_seconds"),
        )
    ),
    *(
        f"haproxy_server_{name}"
        for name in ("status", "current_queue", "current_sessions", "http_responses_total")
    ),
]
METRICS = Listener(
    "metrics",
    METRICS_PORT,
    {"metrics": ("obs",)},
    job="haproxy",
    params={"metrics": [",".join(HAPROXY_METRICS)]},
    by_name=True,
)
POSTGRES_ROLE = "tandem_haproxy"  # without any rights; see module_utils/postgres/databases.py
# Keywords that an inventory can't set, and what to do instead.
MANAGED = {
    "global|defaults|frontend|backend|listen|peers|resolvers|userlist|program|ring|cache|http-errors|mailers": "write "
    "only keywords of this section",
    "chroot|user|group|uid|gid|daemon|master-worker|pidfile|stats|server-state-.*|hard-stop-after": "remove it: "
    "the platform manages the process",
    "ssl-.*": "remove it: hosts verify each other with TLS 1.3",
    r"log.*|option \S*log\S*": "remove it: docs/how-to/logs.md says what an entry contains",
    "timeout connect": "set platform_timeouts.haproxy.connect_timeout_ms",
    "mode|retries|retry-on|http-.*|default-server|option (redispatch|abortonclose|http|idle|srvtcpka|clitcpka).*|"
    "(srv|cli)tcpka-.*": "remove it: a write must be sent only once, and a dead host must be noticed",
}


class ServerView(TypedDict):
    """The load balancer of a host. `local`: in the caller's site. `own`: on the caller's host."""

    name: str
    address: str
    port: int
    local: bool
    own: bool


class RoutedView(TypedDict):
    """A service with routes."""

    name: str
    routes: list[str]
    hostnames: list[str]
    redirect_from: list[str]
    redirect_to: str
    strip_prefix: bool
    ingress: str | None
    servers: list[ServerView]
    health: str | None
    max_bytes: int | None
    idle_timeout_s: int | None


class CheckView(TypedDict):
    """A `Check` of public names."""

    name: str
    ingress: str
    services: list[str]
    writes: str | None


class WriterView(TypedDict):
    """A service that must be able to write."""

    name: str
    health_host: str
    servers: list[ServerView]


class SiteChecksView(TypedDict):
    """What an edge must be able to do. `uplinks` and `edge`: addresses with ports."""

    names: list[CheckView]
    writers: list[WriterView]
    uplinks: list[str]
    edge: str


class RouterView(TypedDict):
    """The router of an edge. `public_names`: empty if it accepts any name."""

    address: str
    port: int
    ingress_address: str | None
    public_names: list[str]
    services: list[RoutedView]
    gateway: GatewayView
    site_checks: SiteChecksView | None


class BalancedView(TypedDict):
    """A service of the host. `always`: the instances that run without load. `callers`: hosts."""

    name: str
    port: int | None
    instances: int
    always: int
    spare_port: int | None
    threads: int | None
    concurrency: int | None
    idle_timeout_s: int | None
    health: str | None
    health_host: str
    callers: list[str]


class BalancerView(TypedDict):
    """The load balancer for the instances of a host."""

    name: str
    address: str
    port: int
    edges: list[str]
    services: list[BalancedView]


class CallListenerView(TypedDict):
    """Where the services of a host call another one."""

    service: str
    address: str
    port: int | None
    servers: list[ServerView]
    idle_timeout_s: int | None


class PostgresNodeView(TypedDict):
    """A node of Postgres."""

    name: str
    address: str
    port: int
    certificate_name: str


class PostgresPortsView(TypedDict):
    """The ports that lead to the databases. `startup`: the first message of a check, in hexadecimal."""

    address: str
    port: int
    read_port: int
    plain_address: NotRequired[str]
    nodes: list[PostgresNodeView]
    startup: str


class InstanceView(TypedDict):
    """The metrics of an instance, which has them at a port or a socket."""

    name: str
    path: str
    instance_port: int | None
    socket: str | None


class MetricsView(TypedDict):
    """Where scrapers read metrics."""

    address: str
    port: int
    scrapers: list[str]
    instances: list[InstanceView]


class HaproxyView(TypedDict):
    """The HAProxy of a host. `parameters`: further lines, by section."""

    router: RouterView | None
    balancer: BalancerView | None
    listeners: list[CallListenerView]
    postgres: PostgresPortsView | None
    redis: LocalPortsView | None
    metrics: MetricsView | None
    parameters: dict[Literal["global", "defaults"], list[str]]


def haproxy_view(host: Host, model: Model) -> HaproxyView:
    """Return a host's router (edges), load balancer and call listeners (app hosts); null or empty if it has none."""
    catalog, inventory = model.catalog, model.inventory
    return {
        "router": _router(host, model) if host.has("edge") else None,
        "balancer": _balancer(host, model) if host.has("app") else None,
        "listeners": _listeners(host, catalog, inventory) if host.has("app") else [],
        "postgres": _postgres(host, model) if host.has("app") and has_local_port(host, model) else None,
        "redis": local_ports(host, model) if host.has("app") else None,
        "metrics": _metrics(host, catalog, inventory) if host.has("edge", "app") else None,
        "parameters": model.platform.haproxy,
    }


def _metrics(host: Host, catalog: Catalog, inventory: Inventory) -> MetricsView | None:
    """Return where scrapers read metrics of HAProxy and of a host's instances; null when nobody scrapes."""
    scrapers = allowed_clients(METRICS, inventory)
    if not scrapers:
        return None
    local = local_services(host, catalog, inventory) if host.has("app") else []
    return {
        "address": host.address,
        "port": METRICS_PORT,
        "scrapers": scrapers,
        "instances": [
            {
                "name": f"{name}-{number}",
                "path": f"/service/{name}/{number}",
                "instance_port": service.port + number - 1 if service.port is not None else None,
                "socket": metrics_socket(name, str(number)) if service.port is None else None,
            }
            for name in local
            if (service := catalog.services[name]).schedule is None
            for number in range(1, service.instances + 1)
        ],
    }


def _servers(host: Host, service: str, catalog: Catalog, inventory: Inventory) -> list[ServerView]:
    """Return the load balancers of the hosts that run a service, those of the caller's site first."""
    balancers = own_site_first(inventory.in_group(catalog.services[service].hosts), host.site)
    return [
        {
            "name": balancer.name,
            "address": balancer.address,
            "port": BALANCER_PORT,
            "local": balancer.site == host.site,
            "own": balancer == host,
        }
        for balancer in balancers
    ]


def _router(host: Host, model: Model) -> RouterView:
    catalog, inventory, platform = model.catalog, model.inventory, model.platform
    return {
        "address": ROUTER_ADDRESS,
        "port": ROUTER_PORT,
        "ingress_address": host.ingress_address,
        "public_names": list(platform.public_names) if platform.gateway.known_names else [],
        "services": [
            {
                "name": name,
                "routes": service.routes,
                "hostnames": service.hostnames,
                "redirect_from": service.redirect_from,
                "redirect_to": main_hostname(service, platform.public_names),
                "strip_prefix": service.strip_prefix,
                "ingress": service.ingress,
                "servers": _servers(host, name, catalog, inventory),
                "health": service.health,
                "max_bytes": service.requests.max_bytes if service.requests else None,
                "idle_timeout_s": _idle_timeout(service),
            }
            for name, service in catalog.services.items()
            if service.routes and not service.static
        ],
        "gateway": gateway_view(platform.gateway, model.catalog.secret_path),
        "site_checks": _site_checks(host, model),
    }


def checks_edges(model: Model) -> bool:
    """Return whether name servers or virtual IPs check the edges."""
    return model.platform.dns is not None or bool(model.platform.virtual_ips)


def _site_checks(host: Host, model: Model) -> SiteChecksView | None:
    """Return what an edge must be able to do for users, by name; null if nobody asks."""
    if not checks_edges(model):
        return None
    catalog, dns = model.catalog, model.platform.dns
    found = checks(catalog, model.platform).values()
    return {
        "names": [
            {
                "name": check.name,
                "ingress": check.ingress,
                "services": list(check.services),
                "writes": check.writes,
            }
            for check in {check.name: check for check in found}.values()
        ],
        "writers": [
            {
                "name": name,
                "health_host": health_host(name, catalog.services[name], model.platform.public_names),
                "servers": _servers(host, name, catalog, model.inventory),
            }
            for name in sorted({check.writes for check in found if check.writes})
        ],
        "uplinks": dns.uplink_checks if dns else [],
        "edge": f"{host.address}:{EDGE_PORT}",
    }


def _balancer(host: Host, model: Model) -> BalancerView:
    catalog, inventory = model.catalog, model.inventory
    local = [
        name for name in local_services(host, catalog, inventory) if catalog.services[name].port is not None
    ]
    return {
        "name": host.name,
        "address": host.address,
        "port": BALANCER_PORT,
        "edges": [edge.name for edge in inventory.of("edge")],
        "services": [
            {
                "name": name,
                "port": catalog.services[name].port,
                "instances": catalog.services[name].instances,
                "always": catalog.services[name].always,
                "spare_port": model.spare_ports.get(name),
                "threads": catalog.services[name].threads,
                "concurrency": _concurrency(catalog.services[name]),
                "idle_timeout_s": _idle_timeout(catalog.services[name]),
                "health": catalog.services[name].health,
                "health_host": health_host(name, catalog.services[name], model.platform.public_names),
                "callers": callers(name, catalog, inventory),
            }
            for name in local
        ],
    }


def _idle_timeout(service: Service) -> int | None:
    return service.requests.idle_timeout if service.requests else None


def _concurrency(service: Service) -> int | None:
    return service.requests.concurrency if service.requests else None


def callers(service: str, catalog: Catalog, inventory: Inventory) -> list[str]:
    """Return the hosts that may call a service: edges when it has a route, hosts of services that call it."""
    allowed = {host.name for host in inventory.of("edge")} if catalog.services[service].routes else set()
    for other in catalog.services.values():
        if service in other.calls:
            allowed |= {host.name for host in inventory.in_group(other.hosts)}
    return [name for name in inventory.hosts if name in allowed]


def _listeners(host: Host, catalog: Catalog, inventory: Inventory) -> list[CallListenerView]:
    local = local_services(host, catalog, inventory)
    called = {name for caller in local for name in catalog.services[caller].calls}
    return [
        {
            "service": name,
            "address": LISTENER_ADDRESS,
            "port": service.port,
            "servers": _servers(host, name, catalog, inventory),
            "idle_timeout_s": _idle_timeout(service),
        }
        for name, service in catalog.services.items()
        if name in called
    ]


def _postgres(host: Host, model: Model) -> PostgresPortsView:
    """Return the ports that lead to the databases, and the messages with which HAProxy finds the primary."""
    view: PostgresPortsView = {
        "address": LOCAL_ADDRESS,
        "port": LOCAL_PORT,
        "read_port": LOCAL_READ_PORT,
        "nodes": [
            {
                "name": node.name,
                "address": node.address,
                "port": NODE_PORT,
                "certificate_name": certificate_name("postgres", node.name),
            }
            for node in own_site_first(model.inventory.of("data"), host.site)
        ],
        "startup": startup_message(user=POSTGRES_ROLE, database="postgres", application_name="haproxy").hex(),
    }
    if has_plain_port(host, model):
        view["plain_address"] = PLAIN_ADDRESS
    return view


def startup_message(**parameters: str) -> bytes:
    """Return the message with which a client of Postgres starts a session (protocol 3.0)."""
    words = "".join(f"{name}\0{value}\0" for name, value in parameters.items())
    body = struct.pack("!HH", 3, 0) + words.encode() + b"\0"
    return struct.pack("!I", len(body) + 4) + body


def _check(model: Model, report: Report) -> None:
    for section, lines in model.platform.haproxy.items():
        check_lines(f"platform_haproxy.{section}", lines, MANAGED, report)
    for name, service in model.catalog.services.items():
        if service.serves_wsgi and _concurrency(service) is not None:
            where = f"services.{name}.requests.concurrency"
            report.refuse(where, "is the number of gunicorn's threads", "remove it, and set threads")


COMPONENT = Component(
    name="haproxy",
    title="HAProxy",
    runs_on=on("edge", "app"),
    packages=("haproxy",),
    listeners=(
        Listener("services", BALANCER_PORT, {"haproxy": ("edge", "app")}, on=on("app")),
        METRICS,
        Listener("router", ROUTER_PORT, local=True),
        Listener("statistics", 8404, local=True, reserved=True),
        Listener("databases", LOCAL_PORT, local=True, last_port=LOCAL_READ_PORT, on=on("app")),
    ),
    takes_over=("/etc/haproxy/haproxy.cfg",),
    certificates=(Certificate("haproxy", reload=("haproxy.service",)),),
    host_views={"haproxy": haproxy_view},
    check=_check,
)
