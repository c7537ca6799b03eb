"""How containers were reached: by others, which name them as hosts, and by users."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from tandem_cli.scaffold.compose.containers import Container, Containers
from tandem_cli.scaffold.compose.syntax import HIGHEST_PORT

# The end of the name of a variable whose value is an address.
OF_ADDRESS = re.compile(r"(?i)(HOST(NAME|S)?|SERVERS?|ADDR(ESS)?|SEEDS|ENDPOINT|IP|UR[LI]|DSN)$")
# A word is a host after one of these beginnings, or before a port. It is no user, as in //postgres:secret@db.
HOST = re.compile(
    r"""(?i)(?:(?P<before>(?P<http>http:)?//|@|/tcp/|\s-h ?|--host[ =]|\b(?:host|server)["']?\s*[=:]\s*["']?)"""
    r"|(?<![\w./-]))(?P<host>[\w.-]++)(?![^\s/@,;]{0,200}+@)(?::(?P<port>\d{2,5})(?![\w.-]))?"
)
# In the name of a label, a middleware, a directive or a file: it may keep somebody out.
PROTECTS = re.compile(
    r"(?i)auth(?!or(s|ity|itative)?\b)|passw|allow(?![-_]?(origin|method|header|cred))|deny|whitelist|remote_ip"
    r"|client_ip|verify_client|oidc|sso\b|\brequire\b|secure_link"
)


class Route(NamedTuple):
    """A way for users. `source`: what declared it. `site`: its host names, public ones or not.

    `path`: None if no prefix says which requests it got. `strips`: the container got them without the path.
    `guards`: what protected it. `max_size`: of a request.
    """

    container: Container
    source: str
    site: tuple[str, ...]
    port: int | None = None
    path: str | None = "/"
    strips: bool = False
    guards: tuple[str, ...] = ()
    max_size: str = ""


class Link(NamedTuple):
    """`where`: a variable, or words for another place. `port`: None if it is not given."""

    where: str
    server: Container
    port: int | None


def port_number(text: object) -> int | None:
    """Return a text as a port, if it is one."""
    number = int(str(text)) if re.fullmatch(r"\d{1,5}", str(text)) else 0
    return number if 0 < number <= HIGHEST_PORT else None


def named(host: str, found: Containers) -> Container | None:
    """Return the container that has a host name."""
    return next((one for one in found.values() if host.lower() in one.hostnames), None)


def in_text(where: str, text: str, found: Containers) -> Iterator[Link]:
    """Yield the containers that a text names as hosts."""
    for match in HOST.finditer(text):
        if (match["before"] or match["port"]) and (server := named(match["host"], found)):
            yield Link(where, server, port_number(match["port"]) or (80 if match["http"] else None))


def in_variable(name: str, value: str, found: Containers) -> Iterator[Link]:
    """Yield the containers that a variable names as hosts."""
    return in_text(name, f"//{value}" if OF_ADDRESS.search(name) and "//" not in value else value, found)


def links(one: Container, found: Containers) -> list[Link]:
    """Return all places in which a container names a host that is a container."""
    result = list(in_text("its command", one.command, found))
    for name, value in one.variables.items():
        # As in API_HOST and API_PORT.
        port = port_number(one.variables.get(OF_ADDRESS.sub("PORT", name)))
        result += [link._replace(port=link.port or port) for link in in_variable(name, value, found)]
    for name, text in one.settings():
        result += in_text(f"the file {name}", re.sub(r"(?m)^\s*#.*", "", text), found)
    return result
