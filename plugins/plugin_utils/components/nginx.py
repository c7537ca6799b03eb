# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""NGINX: terminates TLS for users on the edges, caches public answers, serves static files and static sites."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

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


def nginx_view(host: Host, model: Model) -> dict[str, Any] | None:
    """Return the settings of an edge's NGINX; null on other hosts."""
    if not host.has("edge"):
        return None
    services = behind_nginx(model.catalog)
    public = services.pop(None)
    return {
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
        **_copies(public, model.catalog),
        "virtual_hosts": [
            {
                "name": hostname,
                "locations": locations(own),
                "files": files(own),
                "routes": routes(own),
                **_certificate(hostname, model),
                **_copies(own, model.catalog),
                **_allowed(own),
            }
            for hostname, own in services.items()
        ]
        + [
            {"name": hostname, "locations": _redirected(service, model), **_copies({}, model.catalog)}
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


def maintenance_view(model: Model) -> dict[str, dict[str, str]]:
    """Return by service the name of its maintenance file (``files``), and for other entries why they have none."""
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


def routes(services: Mapping[str, Service]) -> list[dict[str, str]]:
    """Return the routes of one host name as regular expressions, each with its maintenance file; the longest last."""
    owners = {route: name for name, service in services.items() for route in service.routes}
    return [
        {
            "pattern": f"^{re.escape(route)}{'' if route.endswith('/') else '(/|$)'}",
            "maintenance": _maintenance_file(owners[route], services),
        }
        for route in sorted(owners, key=len)
    ]


def _certificate(hostname: str | None, model: Model) -> dict[str, str]:
    """Return whose certificate a name has, if it is that of another one: all previews share one."""
    wildcard = preview_wildcard(model.platform)
    return {"certificate": wildcard} if hostname and covers(wildcard, hostname) else {}


def _copies(services: Mapping[str, Service], catalog: Catalog) -> dict[str, list[str]]:
    """Return the copies and previews whose static files a host name with these services does not serve, if any."""
    own = {catalog.service_of(name) for name in services}
    others = [name for name, service in catalog.services.items() if service.copy_of and name not in own]
    return {"hidden_static": others} if others else {}


def _allowed(services: Mapping[str, Service]) -> dict[str, list[str]]:
    """Return the networks that reach a host name with these services, if not all do."""
    given = [service.allow_from for service in services.values() if service.allow_from is not None]
    return {"allow_from": sorted(set(given[0]))} if given else {}


def _redirected(service: Service, model: Model) -> list[dict[str, Any]]:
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


def _cdn(model: Model) -> dict[str, Any] | None:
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
    return {**cdn.model_dump(include={"networks", "client_header"}), "allow": [*cdn.allow, *hosts]}


def locations(services: Mapping[str, Service]) -> list[dict[str, Any]]:
    """Return NGINX's locations for the services of one host name.

    ``match`` is as NGINX writes it, ``cached`` the service whose answers may be kept, ``max_bytes`` the largest request
    if the service sets it. There is one location for every cached path, for every route of a service that sets a size
    and of a static site, for every route of another service below them, and one for all else.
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
        {"match": match, **_settings(path, match, services)}
        for path in sorted({*special, *kept_out, "/"})
        for match in _matches(path)
    ]


def files(services: Mapping[str, Service]) -> list[dict[str, str]]:
    """Return the paths of one host name at which files are served: of a release (``service``), or of a volume."""
    static = [
        {"path": path, "service": name} for name, service in services.items() for path in service.static_files
    ]
    return static + [
        {"path": path, "volume": found[0].source, "folder": found[1]}
        for service in services.values()
        for path, folder in service.uploads.items()
        if (found := served_volume(service, folder))
    ]


def _settings(path: str, match: str, services: Mapping[str, Service]) -> dict[str, Any]:
    name = owner(path, services)
    if name is None:
        # The router does not know a host name that only static sites have.
        only_sites = services and all(service.static for service in services.values())
        return {"cached": None, "max_bytes": None, **({"missing": True} if only_sites else {})}
    if services[name].static:
        if match.startswith("="):
            return {"cached": None, "redirect": f"{path}/$is_args$args"}
        has_static = owner(STATIC, services) == name and is_below(STATIC, path)
        return {"cached": None, "site": {"name": name, "has_static": has_static}}
    cached = any(is_below(path, kept) for kept in services[name].cache)
    return {"cached": name if cached else None, "max_bytes": _max_bytes(services[name])}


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
