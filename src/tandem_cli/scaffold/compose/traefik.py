"""The routes in labels for Traefik (https://doc.traefik.io/traefik/providers/docker/)."""

from __future__ import annotations

import re
from collections.abc import Iterator

from tandem_cli.scaffold.compose.containers import Container, Containers
from tandem_cli.scaffold.compose.links import Route, port_number

SOURCE = "Traefik's labels"
LABELS = (("labels",), ("deploy", "labels"))
MATCHER = re.compile(r"""(\w+)\(((?:`[^`]*`|"[^"]*"|[^()`"])*)\)""")
OF_EDGES = re.compile(r"compress|gzip|redirectscheme|redirect-?(to-)?https|https-?redirect")  # they do that
# These kinds of middleware change requests or responses, but keep nobody out.
CHANGING = re.compile(r"\w*prefix\w*|buffering|errors|headers|inflightreq|ratelimit|re(direct|place|try).*")
PRIVATE = re.compile(r"admin|intern|lan\b|local|priv|tail|vpn")  # in the name of an entrypoint


def _labels(one: Container, pattern: str, take: bool = True) -> Iterator[tuple[re.Match[str], str]]:
    """Yield the labels whose names match after `traefik.`, with their values."""
    for place in LABELS:
        for name in one.names(*place):
            if match := re.fullmatch(rf"traefik\.{pattern}", name.lower()):
                yield match, (one.take if take else one.get)(*place, name) or ""


def _values(one: Container, pattern: str) -> list[str]:
    return [item.strip() for _, value in _labels(one, pattern) for item in value.split(",") if item.strip()]


def routes(one: Container, found: Containers) -> Iterator[Route]:
    """Yield the routes in the labels of a container."""
    if "false" in (enabled := "".join(_values(one, "enable")).lower()):
        return
    balancers = _labels(one, r"(?:http\.services\.([^.]+)\.loadbalancer\.server\.)?port")
    ports = {match[1]: port_number(value) for match, value in balancers}
    routers = dict.fromkeys(match[1] for match, _ in _labels(one, r"http\.routers\.([^.]+)\..+", take=False))
    has_default = (enabled or ports) and not any(_labels(one, r"(tcp|udp)\..+", take=False))
    options = " ".join(f"{it.command} {it.variables}" for it in found.values() if it.program == "traefik")
    of_all = ",".join(re.findall(r"(?i)http[._]middlewares\W+([\w@,.-]+)", options)).split(",")
    for router in routers or ([""] if has_default else []):
        start = rf"http\.routers\.{re.escape(router)}\."
        service = "".join(_values(one, f"{start}service")).lower().partition("@")[0]
        guards = [f"the entrypoint {it}" for it in _values(one, f"{start}entrypoints") if PRIVATE.search(it)]
        guards += [f"the TLS options {it}" for it in _values(one, f"{start}tls.options") if it != "default"]
        port = ports.get(service) or next(iter(ports.values()), None)
        rule = "".join(value for _, value in _labels(one, f"{start}rule"))
        for route in _matched(Route(one, SOURCE, (one.name,), port, guards=tuple(guards)), rule):
            for name in filter(None, (*of_all, *_values(one, f"{start}middlewares"))):
                route = _through(route, name, found)
            if service != "noop":
                yield route


def _matched(route: Route, rule: str) -> Iterator[Route]:
    """Yield a route for each path of each alternative of a rule."""
    for part in re.split(r"\|\|(?!(?:[^()]|\([^()]*\))*+\))", rule):  # outside of parentheses
        hosts, paths, is_plain = list[str](), list[str](), "!" not in part
        for matcher, arguments in MATCHER.findall(part):
            is_plain &= matcher in ("Host", "Path", "PathPrefix")
            listed = [text.strip(" `\"'") for text in arguments.split(",")]
            (hosts if matcher == "Host" else paths).extend(listed)
        site = tuple(name.lower() for name in hosts) or route.site
        yield from (route._replace(site=site, path=path if is_plain else None) for path in paths or ["/"])


def _through(route: Route, reference: str, found: Containers) -> Route:
    """Return a route with the effect of a middleware. One that is not known counts as a protection."""
    name = reference.lower().partition("@")[0]
    start = rf"http\.middlewares\.{re.escape(name)}\."
    defined = [(it[1], one) for one in found.values() for it, _ in _labels(one, rf"{start}(\w+).*", False)]
    kind, owner = defined[0] if defined else ("", route.container)
    prefixes = [text.rstrip("/") for text in _values(owner, f"{start}stripprefix.prefixes")]
    if (route.path or "").rstrip("/") in prefixes:
        return route._replace(strips=route.path != "/")
    if CHANGING.fullmatch(kind) and not OF_EDGES.fullmatch(kind):
        route.container.todo(f"the edges do not apply the middleware {name} ({kind}): let the program do so")
    elif not OF_EDGES.fullmatch(kind or name):
        return route._replace(guards=(*route.guards, f"the middleware {name} ({kind or 'not in labels'})"))
    return route
