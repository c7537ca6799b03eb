"""The routes in the configuration of NGINX and Caddy."""

from __future__ import annotations

import re
from collections.abc import Iterator

from tandem_cli.scaffold.compose import links
from tandem_cli.scaffold.compose.containers import APP, SITE, Container, Containers
from tandem_cli.scaffold.compose.links import PROTECTS, Route

WORD = re.compile(r"""#[^\n]*|"(?:[^"\\]|\\.)*"|'[^'\n]*'|(?:\$?\{[^\s{};]+\}|[^\s{};])+|[{};\n]""")
VARIABLE = re.compile(r"\$\{?([A-Z]\w+)\}?|\{\$(\w+)(?::([^}]*))?\}")
PASS = re.compile(r"((?:proxy|uwsgi|fastcgi|grpc|scgi)_pass|reverse_proxy|php_fastcgi) (?:([/@]\S*) )?(\S+)")
LOCATION = re.compile(r"(location|handle_path|handle|route) (?:[=^]\S* )?(.*)")
REFUSES = re.compile(r"(return|respond|error) .*\b(40[134]|444)\b|abort")
HARMLESS = re.compile(r".* off$|allow all|ssl_passw|.*location .*(/\\\.|\.ht|well-known)")
# A directive, after the blocks that it is in. Each block has its number, because several can begin alike.
Directive = tuple[tuple[tuple[int, str], ...], str]


def _directives(text: str, end: str) -> Iterator[Directive]:
    """Yield the directives of a configuration. `end`: the character that ends one."""
    blocks, words = list[tuple[int, str]](), list[str]()
    for number, word in enumerate(WORD.findall(text)):
        if word in (end, "{", "}"):
            if words:
                yield tuple(blocks), " ".join(words)
            if word == "{":
                blocks.append((number, " ".join(words)))
            blocks, words = blocks[:-1] if word == "}" else blocks, []
        elif word[0] not in "#;\n":
            words += word.strip("\"'").split()


def routes(proxy: Container, outer: Route, found: Containers) -> Iterator[Route]:
    """Yield the routes to what is behind a proxy, and to its own pages. `outer`: how users reached the proxy."""
    is_caddy, text = "caddy" in proxy.program, "".join(f"{text}\n" for _, text in proxy.settings())
    text = VARIABLE.sub(lambda it: proxy.variables.get(it[1] or it[2], it[3] or it[0]), text)
    read = list(_directives(text, "\n" if is_caddy else ";")) if is_caddy or "nginx" in proxy.program else []
    for name in re.findall(r"(?m)^[a-z_]+(?!\S)", "\n".join(line for _, line in read)):
        if not re.fullmatch(r".*_pass|reverse_proxy|location|handle\w*|http|server\w*|upstream", name):
            proxy.project.signs.collect(None, "services", proxy.name, "configuration", name)
    servers: dict[tuple[int, str], list[Directive]] = {}
    for blocks, line in read:
        starts = (it for it in blocks if re.search(r"[.:$]|^local" if is_caddy else "^server$", it[1]))
        servers.setdefault(next(starts, (0, "")), []).append((blocks, line))
    aliases = dict(re.findall(r"(?:upstream|set) (\S+)\s+(?:\{[^}]*?server\s+)?[\"']?([^\s;\"']+)", text))
    made = []
    for (_, start), own in servers.items():
        route = _server(outer, start if is_caddy else "", [*servers.get((0, ""), ()), *own], is_caddy)
        made += [it for directive in own for it in _passed(directive, route, aliases, found)]
    yield from made
    if proxy.kind == SITE and all(route.path != "/" for route in made):
        yield _server(outer, "", read, is_caddy)._replace(port=None, site=(*made, outer)[0].site)


def _server(outer: Route, start: str, directives: list[Directive], is_caddy: bool) -> Route:
    """Return what all routes of a server have in common. `start`: the names before its block."""
    guards = []
    for blocks, line in directives:
        is_guard = PROTECTS.search(line if re.match(r"include|import|@", line) else line.split()[0])
        if (is_guard or REFUSES.match(line)) and not any(map(HARMLESS.match, (line, *dict(blocks).values()))):
            guards.append(f"`{line.split()[0]}` in {outer.container.name}")
    given = {key: value for _, line in directives for key, _, value in [line.partition(" ")]}
    names = re.findall(r"[\w*-]+\.[\w.*-]+", given.get("server_name", start).lower())
    return outer._replace(
        source=f"the configuration of {outer.container.name}",
        site=tuple(name for name in names if name != "127.0.0.1") or outer.site,
        guards=(*outer.guards, *guards),
        max_size=given.get("client_max_body_size", "" if is_caddy else "1M"),
    )


def _passed(
    directive: Directive, route: Route, aliases: dict[str, str], found: Containers
) -> Iterator[Route]:
    """Yield the route of a directive that passes requests on. `aliases`: the upstreams and variables."""
    if not (given := PASS.match(directive[1])):
        return
    locations = [("", "/"), *(it.groups() for _, start in directive[0] if (it := LOCATION.match(start)))]
    block, prefix = ("", given[2]) if given[2] else locations[-1]
    # NGINX has named locations for all requests for which it has no file.
    prefix = "/" if block == "location" and prefix[0] == "@" else prefix.removesuffix("*") or "/"
    target = re.sub(r"\$\w+", lambda variable: aliases.get(variable[0], ""), given[3])
    address, slash, path = target.rpartition("://")[2].partition("/")
    link = next(links.in_text("", f"//{aliases.get(address, address)}", found), None)
    if not link or link.server.kind != APP:
        route.container.todo(f"it passed {prefix} on to {given[3]}, which gets no route here")
        return
    if "proxy" not in given[1] or target.startswith("https"):
        link.server.todo(f"the proxy spoke no plain HTTP with it ({given[1]}): let it serve HTTP")
    if path and f"/{path}".rstrip("/") != prefix.rstrip("/"):
        link.server.todo(f"the proxy changed {prefix} to /{path}: let it serve {prefix} itself")
    strips = prefix != "/" and (block == "handle_path" or bool(slash and not path))
    route = route._replace(container=link.server, port=link.port or 80, strips=strips)
    yield route._replace(path=prefix if prefix[0] == "/" else None)
