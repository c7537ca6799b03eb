"""How users reached each application: through labels, Coolify's variables, a proxy, or published ports."""

from __future__ import annotations

import re
from collections.abc import Iterator

from tandem_cli.scaffold.compose import coolify, proxies, traefik
from tandem_cli.scaffold.compose.containers import APP, PROXY, SITE, Container, Containers
from tandem_cli.scaffold.compose.links import PROTECTS, Route, links, port_number
from tandem_cli.scaffold.images import http_port

# Mail, DNS, LDAP, MQTT, databases, and debuggers.
NOT_HTTP = (21, 25, 53, 143, 389, 465, 587, 636, 993, 1883, 2222, 3306, 5005, 5432, 6379, 9229, 25565, 27017)
PUBLISHED = "ports"
URL = re.compile(r"(?:\w+://)?([\w.-]*)(?::\d+)?([\w./-]*)")  # a host and a path, which can be empty


def routes(found: Containers) -> list[Route]:
    """Return all routes. Published ports count only for a container to which nothing else leads."""
    fronts = [one for one in found.values() if one.kind in (APP, PROXY, SITE)]
    declared: list[Route] = []
    for route in (route for one in fronts if one.program != "traefik" for route in _declared(one, found)):
        # Workers repeat the variables of their service.
        if route.source == traefik.SOURCE or route[1:] not in (other[1:] for other in declared):
            declared.append(route)
    result, starts = [route for route in declared if route.container.kind == APP], []
    for proxy in (one for one in fronts if one.kind != APP):
        outer = [route for route in declared if route.container is proxy] or list(_published(proxy))
        guards = tuple(guard for route in outer for guard in route.guards)
        start = outer[0] if outer else Route(proxy, "its pages", (proxy.name,))
        starts.append(start._replace(guards=guards))
        result += proxies.routes(proxy, starts[-1], found)
    if not any(route.container.kind == APP for route in result):
        result += {route.container: route for start in starts for route in _guessed(start, found)}.values()
    served = {route.container for route in result}
    result += [route for one in fronts if one.kind == APP and one not in served for route in _published(one)]
    return [route._replace(guards=(*route.guards, *_other_guards(route, found))) for route in result]


def _declared(one: Container, found: Containers) -> Iterator[Route]:
    """Yield the routes that a container asks a proxy for."""
    of_traefik = list(traefik.routes(one, found))
    yield from of_traefik
    for name in one.names("environment"):
        if not of_traefik and (address := coolify.ADDRESS.fullmatch(name)):
            host, path = URL.findall(one.variables.get(name, ""))[0]
            yield Route(one, name, (host or coolify.site(name),), port_number(address["port"]), path or "/")
    if hosts := re.findall(r"[\w.*-]+", one.variables.get("VIRTUAL_HOST", "").lower()):
        port, path, to = (one.variables.get(f"VIRTUAL_{key}") for key in ("PORT", "PATH", "DEST"))
        yield Route(one, "VIRTUAL_HOST", tuple(hosts), port_number(port), path or "/", to == "/" != path)
        if one.variables.get("VIRTUAL_PROTO", "http") != "http":
            one.todo("the proxy spoke no plain HTTP with it (VIRTUAL_PROTO): let it serve HTTP")


def _published(one: Container) -> Iterator[Route]:
    ports = [port for port in one.items("ports").values() if port.is_plain and port.target not in NOT_HTTP]
    public = [port for port in ports if not port.address] or ports
    on_80 = [port.target for port in public if port.published == "80"]
    if target := http_port(on_80 or [port.target for port in public]):
        guards = tuple(f"a port that was open only at {port.address}" for port in public[:1] if port.address)
        yield Route(one, PUBLISHED, (one.name,), target, guards=guards)


def _guessed(outer: Route, found: Containers) -> Iterator[Route]:
    """Yield routes to the applications that a proxy names, whose rules are not understood."""
    proxy = outer.container
    needed = [(other, None) for other in proxy.needs if proxy.program != "traefik"]
    for server, port in (*needed, *(link[1:] for link in links(proxy, found))):
        if server.kind == APP:
            server.todo(f"its route is a guess: compare it with the rules of {proxy.name}")
            yield Route(server, "a guess", (server.name,), port, guards=(*outer.guards, *_in_files(proxy)))


def _in_files(proxy: Container) -> list[str]:
    texts = [*proxy.mounts, *proxy.variables, *(re.sub(r"#.*", "", text) for _, text in proxy.settings())]
    return [f"`{word[0]}` in {proxy.name}" for text in texts if (word := PROTECTS.search(text))]


def _other_guards(route: Route, found: Containers) -> Iterator[str]:
    """Yield the protections that are not part of a route's own rules."""
    one = route.container
    for name in (name for place in traefik.LABELS for name in one.names(*place)):
        if PROTECTS.search(name) and not (route.source == traefik.SOURCE and name.startswith("traefik.http")):
            yield f"the label {name}"
    if route.source == "VIRTUAL_HOST":
        if one.variables.get("NETWORK_ACCESS") == "internal":
            yield "NETWORK_ACCESS"
        yield from (guard for proxy in found.values() if proxy.kind == PROXY for guard in _in_files(proxy))
