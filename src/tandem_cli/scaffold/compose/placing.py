"""Give each service its port, host names and routes. A route whose protection is lost stays closed."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import count
from typing import Any

from tandem_cli.scaffold import catalog
from tandem_cli.scaffold.compose.links import Route
from tandem_cli.scaffold.compose.processes import size
from tandem_cli.scaffold.compose.services import Service
from tandem_cli.scaffold.compose.syntax import ITEM

PUBLIC_NAME = re.compile(r"(\*\.)?([a-z0-9-]+\.)+(?!(localhost|local|test|internal|lan)$)[a-z][a-z0-9-]+")
MAX_SIZE = "1G"  # of a request, where there was no limit
Paths = dict[str, dict[str, Route]]  # by host name and path


@dataclass
class Sites:
    """The host names for the sites of a project. `public`: that of the platform. `wanted`: for the first site.

    `used`: the names that are taken. `urls`: the addresses by the names that the project has for them.
    """

    public: str
    wanted: str
    used: set[str]
    names: dict[tuple[str, ...], list[str]] = field(default_factory=dict)
    urls: dict[str, str] = field(default_factory=dict)

    def of(self, route: Route, beside: list[str]) -> list[str]:
        """Return the host names of a route. `beside`: those of other routes of its service."""
        own = [self.wanted] if self.wanted and not self.names else self.names.get(route.site)
        own = own or list(filter(PUBLIC_NAME.fullmatch, route.site)) or beside
        if not own and self.public in self.used:
            own = [f"{catalog.label(route.site[0].partition('.')[0], 'app', 40)}.{self.public}"]
            route.container.todo(f"another service has the public name, so it gets {own[0]}: add that to DNS")
        own = self.names[route.site] = own or [self.public]
        self.used.update(own)
        self.urls.setdefault(route.site[0], f"https://{own[0]}{(route.path or '').rstrip('/')}")
        return own


def place(services: Sequence[Service], platform: catalog.Platform, hostname: str) -> dict[str, str]:
    """Set the keys for requests, and return the addresses of the sites. `hostname`: for the first site."""
    known, public = platform.services, platform.public
    used = {name for service in services for route in service.routes for name in route.site}
    sites = Sites(public, hostname, used | {public} if catalog.has_root(known) else used)
    paths = {service: _paths(service, sites) for service in services}
    free = count(catalog.free_port(known), catalog.PORT_STEP)
    for service in services:
        if service.port:
            service.entry.set("port", next(free), "a free one of the hosts")
            service.entry.set("container_port", *service.port)
            service.main.take("expose", str(service.port[0]))
            for text, given in service.main.items("ports").items():
                if given.target == service.port[0] and given.is_plain and service.routes:
                    service.main.take("ports", text, ITEM)
        others = {name for other in services if other is not service for name in paths[other]}
        others |= {name for entry in known.values() for name in entry.get("hostnames") or ()}
        if paths[service]:
            _open(service, _keys(service, paths[service], public, others), others)
    return sites.urls


def _paths(service: Service, sites: Sites) -> Paths:
    """Return the routes that the catalog can have."""
    found: Paths = {}
    for route in sorted(service.routes, key=lambda route: route.path is None):
        names, one = sites.of(route, list(found)), route.container
        if service.port and route.port not in (None, service.port[0]):
            one.todo(f"users also reached its port {route.port} ({route.source}), but a service has one port")
        elif route.path is not None:
            for name in names:
                found.setdefault(name, {}).setdefault(route.path.rstrip("/") or "/", route)
        elif not any("/" in paths for paths in found.values()):
            one.todo(f"a rule in {route.source} is more than a host and a path: add its paths to `routes`")
    return found


def _keys(service: Service, found: Paths, public: str, others: set[str]) -> dict[str, Any]:
    """Return the keys for the routes of a service. `others`: the host names of other services."""
    one, first = service.main, found.get(public) or next(iter(found.values()))
    same = [name for name, paths in found.items() if paths.keys() == first.keys()]
    names = [public] if public in same else same
    for name in sorted(found.keys() - same):
        one.todo(f"it also had {', '.join(found[name])} at {name}, but `routes` are for all host names")
    stripped = {route.strips for path, route in first.items() if path != "/"}
    if len(stripped) > 1:
        one.todo("the proxy removed only some of its paths from requests, but strip_prefix is for all")
    service.url = f"https://{names[0]}{min(first, key=len).rstrip('/')}"
    is_whole = "/" in first and True not in stripped and not others & set(names)
    keys = {
        "hostnames": [] if names == [public] else names,
        "redirect_from": [name for name in same if name not in names and "/" in first],
        "routes": ["/"] if is_whole else [route.path for route in first.values()],
        "strip_prefix": True in stripped,
    }
    return {key: value for key, value in keys.items() if value}


def _open(service: Service, keys: dict[str, Any], others: set[str]) -> None:
    """Set the keys of a service's routes, as far as that exposes nothing that was protected."""
    routes, source = service.routes, service.routes[0].source
    guards = ", ".join(dict.fromkeys(guard for route in routes for guard in route.guards))
    # The edges apply allow_from to a whole host name, and not to the public one.
    can_limit = "hostnames" in keys and not others & set(keys["hostnames"])
    if can_limit or not guards:
        for key, value in keys.items():
            service.entry.set(key, value, source)
    if can_limit and guards:
        service.entry.set("allow_from", [], "closed")
    if guards:
        said = f"it is closed, because it has lost its protection: {guards}"
        step = "remove allow_from" if can_limit else f"add  {catalog.flow(keys)[1:-1]}"
        routes[0].container.todo(f"{said}. If it may be public, {step}; else name its users in allow_from")
    limits = {size(route.max_size) for route in routes}
    if service.port and limits != {"1M"}:
        why = source if len(limits) == 1 and all(limits) else "it had no limit; the default here is 1M"
        service.entry.set("requests", {"max_size": limits.pop() if why == source else MAX_SIZE}, why)
