# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""NGINX: terminates TLS for users on the edges, caches public answers, serves static files and static sites."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import NotRequired, TypedDict

from ..component import Certificate, Component, Listener, Model, on
from ..model.catalog.changes import interface
from ..model.catalog.entries import Catalog
from ..model.catalog.requests import STREAM_SECONDS
from ..model.catalog.service import Service
from ..model.catalog.service_names import main_hostname, unix_user
from ..model.catalog.service_paths import behind_nginx, is_below, owner
from ..model.names import covers
from ..model.platform.inventory import Host
from ..model.platform.parameters import check_directives, check_lines
from ..model.platform.public_names import preview_wildcard
from ..model.project_files import absolute
from ..model.rules.file_rules import STATIC, served_volume
from ..model.rules.wildcard_rules import check_wildcards
from ..problems import Report
from .acme import acme_view, check_acme
from .haproxy import ROUTER_ADDRESS, ROUTER_PORT, checks_edges
from .vip import virtual_addresses

HTTP_PORT, HTTPS_PORT = 80, 443
# Until all edges respond to challenges, and between the requests of two edges.
FIRST_REQUEST_S, NEXT_REQUEST_S = 15, 60
# Directives that an inventory can't set, and what to do instead.
MANAGED = {
    "listen|server_name|http2|http3|quic_.*|include|load_module": "remove it: the role sets addresses and files",
    "ssl_(?!session|buffer|stapling).*": "remove it; for another certificate, "
    "set platform_edge_certificate or platform_acme",
    r"proxy_(?!buffer|busy|max_temp|temp_file)\S+|error_page|recursive_error_pages": "remove it: "
    "a write must be sent only once, and private answers must not be cached",
    "access_log|error_log": "remove it: docs/how-to/logs.md says where the log entries are",
}


class SiteView(TypedDict):
    """A static site. `has_static`: it also has the path of the services' static files."""

    name: str
    has_static: bool


class LocationView(TypedDict):
    """`match`: as NGINX writes it. `cached`: the service whose answers may be kept. `max_bytes`: of a request."""

    match: str
    cached: str | None
    max_bytes: NotRequired[int | None]
    missing: NotRequired[bool]
    redirect: NotRequired[str]
    site: NotRequired[SiteView]


class FilesView(TypedDict):
    """A path at which files are served: of the release of `service`, or of a `folder` in a `volume`."""

    path: str
    service: NotRequired[str]
    volume: NotRequired[str]
    folder: NotRequired[str]


class RouteView(TypedDict):
    """A route as a regular expression, and the name of its maintenance file."""

    pattern: str
    maintenance: str


class VirtualHostView(TypedDict):
    """A host name. `certificate`: if it has that of another one. `allow_from`: if not all networks reach it."""

    name: str | None
    locations: list[LocationView]
    files: NotRequired[list[FilesView]]
    routes: NotRequired[list[RouteView]]
    certificate: NotRequired[str]
    hidden_static: NotRequired[list[str]]
    allow_from: NotRequired[list[str]]


class UploadsView(TypedDict):
    """A folder of a volume that NGINX reads, and the user who writes it."""

    user: str
    volume: str
    folder: str


class CdnView(TypedDict):
    """The networks of a CDN, and the others that may send requests."""

    networks: list[str]
    client_header: str
    allow: list[str]


class NginxView(TypedDict):
    """The NGINX of an edge. `locations`, `files`, `routes` and `hidden_static` are those of the public names."""

    address: str
    address6: str | None
    public_address: str | None
    virtual_addresses: list[str]
    site_checks: bool
    certificate_delay_s: int
    public_names: list[str]
    http_port: int
    https_port: int
    upstream: str
    certificate: str
    locations: list[LocationView]
    files: list[FilesView]
    routes: list[RouteView]
    hidden_static: NotRequired[list[str]]
    virtual_hosts: list[VirtualHostView]
    sites: dict[str, str]
    uploads: list[UploadsView]
    longest_silence_s: int
    cdn: CdnView | None
    error_pages: dict[str, str]
    directives: dict[str, list[str]]


class MaintenanceView(TypedDict):
    """By service the name of its maintenance file, and for other entries why they have none."""

    files: dict[str, str]
    refused: dict[str, str]


def nginx_view(host: Host, model: Model) -> NginxView | None:
    """Return the settings of an edge's NGINX; null on other hosts."""
    if not host.has("edge"):
        return None
    services = behind_nginx(model.catalog)
    public = services.pop(None)
    view: NginxView = {
        "address": host.address,
        "address6": host.address6,
        "public_address": host.public_interface_address,
        "virtual_addresses": virtual_addresses(host, model),
        "site_checks": checks_edges(model),
        "certificate_delay_s": FIRST_REQUEST_S + NEXT_REQUEST_S * model.inventory.of("edge").index(host),
        "public_names": list(model.platform.public_names),
        "http_port": HTTP_PORT,
        "https_port": HTTPS_PORT,
        "upstream": f"{ROUTER_ADDRESS}:{ROUTER_PORT}",
        "certificate": "edge",
        "locations": locations(public),
        "files": files(public),
        "routes": routes(public),
        "virtual_hosts": [_virtual_host(hostname, own, model) for hostname, own in services.items()]
        + [
            _redirecting_host(hostname, service, model)
            for service in model.catalog.services.values()
            if service.ingress == "nginx"
            for hostname in service.redirect_from
        ],
        "sites": {
            name: interface(service) for name, service in model.catalog.services.items() if service.static
        },
        "uploads": [
            {"user": unix_user(name, service), "volume": found[0].source, "folder": found[1]}
            for name, service in model.catalog.services.items()
            for folder in service.uploads.values()
            if (found := served_volume(service, folder))
        ],
        "longest_silence_s": longest_silence(model.catalog),
        "cdn": _cdn(model),
        "error_pages": {
            name: absolute(model.platform.project_dir, path)
            for name, path in model.platform.error_pages.items()
        },
        "directives": {
            context: [f"{line.strip().removesuffix(';')};" for line in lines]
            for context, lines in model.platform.nginx.items()
        },
    }
    if hidden := _copies(public, model.catalog):
        view["hidden_static"] = hidden
    return view


def maintenance_view(model: Model) -> MaintenanceView:
    """Return which services can have a maintenance page."""
    services = model.catalog.services
    refused = {name: reason for name, service in services.items() if (reason := _no_maintenance(service))}
    return {
        "files": {name: _maintenance_file(name, services) for name in services if name not in refused},
        "refused": refused,
    }


def _no_maintenance(service: Service) -> str:
    if service.part_of:
        return f"is a part of {service.part_of}, and has no routes of its own"
    if not service.routes:
        return "has no routes, so the edges send it no requests"
    if service.ingress == "haproxy":
        return "has `ingress: haproxy`, so its requests bypass NGINX and its maintenance page"
    return ""


def _maintenance_file(name: str, services: Mapping[str, Service]) -> str:
    """Return the first name of a service, so that it stays in maintenance when it is renamed."""
    return services[name].renamed_from or name


def routes(services: Mapping[str, Service]) -> list[RouteView]:
    """Return the routes of one host name as regular expressions, each with its maintenance file; the longest last."""
    owners = {route: name for name, service in services.items() for route in service.routes}
    return [
        {
            "pattern": f"^{re.escape(route)}{'' if route.endswith('/') else '(/|$)'}",
            "maintenance": _maintenance_file(owners[route], services),
        }
        for route in sorted(owners, key=len)
    ]


def _virtual_host(hostname: str | None, services: Mapping[str, Service], model: Model) -> VirtualHostView:
    """Return a host name with its services."""
    view: VirtualHostView = {
        "name": hostname,
        "locations": locations(services),
        "files": files(services),
        "routes": routes(services),
    }
    # All previews share one certificate.
    if hostname and covers(wildcard := preview_wildcard(model.platform), hostname):
        view["certificate"] = wildcard
    if hidden := _copies(services, model.catalog):
        view["hidden_static"] = hidden
    if given := [service.allow_from for service in services.values() if service.allow_from is not None]:
        view["allow_from"] = sorted(set(given[0]))
    return view


def _redirecting_host(hostname: str, service: Service, model: Model) -> VirtualHostView:
    """Return a name in `redirect_from` of a service."""
    view: VirtualHostView = {"name": hostname, "locations": _redirected(service, model)}
    if hidden := _copies({}, model.catalog):
        view["hidden_static"] = hidden
    return view


def _copies(services: Mapping[str, Service], catalog: Catalog) -> list[str]:
    """Return the copies and previews whose static files a host name with these services does not serve."""
    own = {catalog.service_of(name) for name in services}
    return [name for name, service in catalog.services.items() if service.copy_of and name not in own]


def _redirected(service: Service, model: Model) -> list[LocationView]:
    """Return the locations of a name that leads to another one. The router redirects it, if it has the service."""
    if not service.static:
        return locations({})
    name = main_hostname(service, model.platform.public_names)
    return [{"match": "/", "cached": None, "redirect": f"https://{name}$request_uri"}]


def longest_silence(catalog: Catalog) -> int:
    """Return for how many seconds HAProxy waits at most for data of a service."""
    timeouts = [
        service.requests.idle_timeout or 0 for service in catalog.services.values() if service.requests
    ]
    return max([STREAM_SECONDS, *timeouts])


def _cdn(model: Model) -> CdnView | None:
    """Return the CDN's networks, and the others that may send requests: the platform's hosts probe the edges."""
    cdn = model.platform.cdn
    if cdn is None:
        return None
    hosts = [
        address
        for host in model.inventory.hosts.values()
        for address in (host.address, host.address6, host.public)
        if address is not None
    ]
    return {"networks": list(cdn.networks), "client_header": cdn.client_header, "allow": [*cdn.allow, *hosts]}


def locations(services: Mapping[str, Service]) -> list[LocationView]:
    """Return NGINX's locations for the services of one host name.

    There is one for every cached path, for every route of a service that sets a size and of a static site, for every
    route of another service below them, and one for all else.
    """
    cached = {path: name for name, service in services.items() for path in service.cache}
    owners = {route: name for name, service in services.items() for route in service.routes}
    own = {
        route: name for route, name in owners.items() if services[name].static or _max_bytes(services[name])
    }
    special = {**cached, **own}
    kept_out = [
        route
        for route, name in owners.items()
        if any(is_below(route, path) and other != name for path, other in special.items())
    ]
    return [
        _location(path, match, services)
        for path in sorted({*special, *kept_out, "/"})
        for match in _matches(path)
    ]


def files(services: Mapping[str, Service]) -> list[FilesView]:
    """Return the paths of one host name at which files are served: of a release (``service``), or of a volume."""
    static: list[FilesView] = [
        {"path": path, "service": name} for name, service in services.items() for path in service.static_files
    ]
    return static + [
        {"path": path, "volume": found[0].source, "folder": found[1]}
        for service in services.values()
        for path, folder in service.uploads.items()
        if (found := served_volume(service, folder))
    ]


def _location(path: str, match: str, services: Mapping[str, Service]) -> LocationView:
    name = owner(path, services)
    if name is None:
        # The router does not know a host name that only static sites have.
        if services and all(service.static for service in services.values()):
            return {"match": match, "cached": None, "max_bytes": None, "missing": True}
        return {"match": match, "cached": None, "max_bytes": None}
    if services[name].static:
        if match.startswith("="):
            return {"match": match, "cached": None, "redirect": f"{path}/$is_args$args"}
        has_static = owner(STATIC, services) == name and is_below(STATIC, path)
        return {"match": match, "cached": None, "site": {"name": name, "has_static": has_static}}
    cached = any(is_below(path, kept) for kept in services[name].cache)
    return {"match": match, "cached": name if cached else None, "max_bytes": _max_bytes(services[name])}


def _max_bytes(service: Service) -> int | None:
    return service.requests.max_bytes if service.requests else None


def _matches(path: str) -> list[str]:
    """Return a path as NGINX's locations: ``/cart`` is that path and all below it, but not ``/cartoons``."""
    return [path] if path.endswith("/") else [f"= {path}", f"{path}/"]


def _check(model: Model, report: Report) -> None:
    check_wildcards(model.catalog, model.platform.public_names, report)
    if model.platform.acme is not None:
        check_acme(model.platform.acme, model, report)
    for context, lines in model.platform.nginx.items():
        check_lines(f"platform_nginx.{context}", lines, MANAGED, report)
        check_directives(f"platform_nginx.{context}", lines, report)


COMPONENT = Component(
    name="nginx",
    title="NGINX",
    runs_on=on("edge"),
    packages=("nginx", "libnginx-mod-http-brotli-filter", "libnginx-mod-http-brotli-static", "logrotate"),
    listeners=(Listener("http", HTTP_PORT, "anyone"), Listener("https", HTTPS_PORT, "anyone")),
    takes_over=("/etc/nginx/nginx.conf", "/etc/nginx/conf.d/*.conf", "/etc/nginx/sites-enabled/*"),
    certificates=(
        Certificate("edge", user="root", reload=("nginx.service", "haproxy.service"), public=True),
    ),
    views={
        "acme": acme_view,
        "cdn_purge": lambda model: model.platform.cdn.purge if model.platform.cdn else [],
        "maintenance": maintenance_view,
    },
    host_views={"nginx": nginx_view},
    check=_check,
)
