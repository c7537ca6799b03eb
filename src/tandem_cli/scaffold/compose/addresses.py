"""Rewrite the variables that provably point to another container, so that they point to the platform."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from functools import partial
from urllib.parse import unquote

from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.service_names import url_name

from tandem_cli.scaffold.catalog import label
from tandem_cli.scaffold.compose import links
from tandem_cli.scaffold.compose.containers import (
    APP,
    LACKING,
    POSTGRES,
    PROXY,
    RABBITMQ,
    REDIS,
    Container,
    Containers,
)
from tandem_cli.scaffold.compose.reading import UNSET
from tandem_cli.scaffold.compose.services import Service

URL = re.compile(
    r"(?<![\w+:-])(?P<scheme>[a-z][\w+:-]*)://(?:(?P<login>[^\s/]*)@)?(?P<host>[\w.-]+)(?::(?P<port>[\w\0]*))?"
    r"""(?P<path>/[^?\s,;"']*)?(?P<query>\?[^\s"']*)?"""
)
# As in `host=db user=app` and `Host=db;Username=app`.
PAIR = re.compile(r"(?i)\b(host|server|port|dbname|database|user(?: ?id|name)?|password)(\s*=\s*)([^;\s]*)")
# The ends of the names of variables.
PARTS = {
    "host": "HOST|SERVER",
    "port": "PORT",
    "user": "USER|USER_?NAME|USER ?ID|LOGIN",
    "password": "(PASSWORD|PASS|PASSWD|PWD|PW)(_FILE)?",
    "name": "NAME|DATABASE|DB|(DB|DATABASE)_?NAME",
}
# A word for such a server in the prefix of a variable.
ABOUT = {
    POSTGRES: r"(?!.*(REDIS|MONGO|INFLUX|MYSQL|MARIA))(.*_)?(DB|DATABASE|DATASOURCE|PG|POSTGRES\w*|P?SQL)(_.*)?",
    REDIS: r".*(REDIS|VALKEY).*",
}
VALUES = {
    POSTGRES: {part: f"${{database:{part}}}" for part in PARTS},
    REDIS: {part: f"${{REDIS_{part.upper()}}}" for part in ("host", "port", "password")},
}
OF_PLATFORM = {POSTGRES: "DATABASE_URL", REDIS: "REDIS_URL", RABBITMQ: "BROKER_URL"}
PASSWORD_FILES = {POSTGRES: "/run/secrets/database_password", REDIS: "/run/secrets/redis_password"}
# The usual port of Postgres is also the platform's.
NEEDED = {POSTGRES: ("user", "password", "name"), REDIS: ("port", "password")}
KIND = re.compile(r"(.*_)?(?<!POSTGRES_)(?<!DB_)(DB|DATABASE)=postgres(ql)?")  # as a choice, not as a name
LISTENS = re.compile(r"(?i)LISTEN|BIND|INTERNAL|ASPNETCORE_URLS")


def settings(server: Container) -> dict[str, str]:
    """Return the port, user, password and first database of a server, as its image takes them."""

    def first(pattern: str) -> str:
        values = (value for name, value in server.variables.items() if re.fullmatch(pattern, name))
        return next(filter(None, values), "")

    if server.kind == REDIS:
        option = re.findall(r"""requirepass[ =]["']?([^\s"']+)|$""", server.command)[0]
        return {"port": "6379", "password": first("(REDIS|VALKEY)_PASSWORD(_FILE)?") or option}
    user = first("POSTGRES(QL)?_USER(NAME)?") or "postgres"
    name = first("POSTGRES(QL)?_(DB|DATABASE)") or ("postgres" if "bitnami" in server.image else user)
    return {"port": "5432", "user": user, "password": first("POSTGRES(QL)?_PASSWORD(_FILE)?"), "name": name}


def other_name(former: str, first: str) -> str:
    """Return the name in `database.others` for a former database. `first`: the former name of the first one."""
    return label(former.removeprefix(first), "other").replace("-", "_")


def _splits(variable: str) -> Iterator[tuple[str, str]]:
    """Yield each way to read a name as a prefix and a part of an address, as `DB_` and `user` for DB_USER."""
    for position in range(len(variable)):
        for part, ends in PARTS.items():
            if re.fullmatch(ends, variable[position:].upper()):
                yield variable[:position].upper(), part


@dataclass
class Addresses:
    """The variables of one application. `values`: by name, as the catalog writes them. `changed`: each with why."""

    one: Container
    service: Service
    services: Sequence[Service]
    found: Containers
    values: dict[str, str]
    changed: dict[str, str] = field(default_factory=dict)
    calls: list[str] = field(default_factory=list)

    def rewrite(self) -> None:
        """Rewrite all addresses of containers, and add the servers to the service."""
        # The first database is the one in the variable with the shortest name.
        for name in sorted(self.values, key=len):
            self.set(name, URL.sub(partial(self._url, name), self.values[name]), "its new address")
            for _, server, _ in links.in_variable(name, self.one.variables[name], self.found):
                self.service.servers.append(server)
                if server.kind in VALUES:
                    self._address(name, server)
                    self._complete(name, server)
        for server in self.found.values():
            own = self._belonging(server, None) if server.kind in VALUES else {}
            has_login = any(part == "password" and self.values[name] for name, part in own.items())
            if server.kind in (*OF_PLATFORM, LACKING) and (server in self.one.needs or has_login):
                self._replace(server, own)
                self._add_unnamed(server)

    def set(self, name: str, value: str, why: str) -> None:
        """Give a variable a new value."""
        if value != self.values.get(name):
            self.values[name], self.changed[name] = value, why

    def _add_unnamed(self, server: Container) -> None:
        if server not in self.service.servers:
            self.service.servers.append(server)
            self.one.todo(f"it uses {server.name}, but no variable names that: {instead(server)}")

    def _database(self, server: Container, former: str) -> str:
        """Return the reference to the database that had this name."""
        databases, own = self.service.databases, VALUES[POSTGRES]["name"]
        key = server, former if UNSET.sub("", former) else settings(server)["name"]
        if key not in databases:
            databases.append(key)
        return own if key == databases[0] else f"{own}_{other_name(key[1], databases[0][1])}"

    def _url(self, name: str, url: re.Match[str]) -> str:
        """Return a URL as it is on the platform."""
        server, path, query = links.named(url["host"], self.found), url["path"] or "", url["query"] or ""
        port, kind = links.port_number(url["port"] or 80), server and server.kind
        if server and kind == POSTGRES:
            has_login = url["login"] or "jdbc" not in url["scheme"]
            form = "{user}:{password}@{host}:{port}" if has_login else "{host}:{port}"
            address = form.format_map(VALUES[POSTGRES])
            query = "&".join(filter(None, map(_option, query[1:].split("&"))))
            return f"{url['scheme']}://{address}/{self._database(server, unquote(path[1:]))}{query and '?'}{query}"
        if kind == REDIS:
            # The program's own REDIS_URL hides that of the platform.
            is_hidden = name != "REDIS_URL" and "REDIS_URL" in self.values
            start = "redis://:${REDIS_PASSWORD}@${REDIS_HOST}:${REDIS_PORT}" if is_hidden else "${REDIS_URL}"
            return "".join((*url["scheme"].rpartition("+")[:2], start, path, query))
        if kind == RABBITMQ and url["scheme"].endswith("amqp"):
            self.one.todo(f"{name} now lists all nodes of RabbitMQ, with TLS: it needs the CA in BROKER_CA")
            return "${BROKER_URL}"
        web = url["scheme"] == "http" and not url["login"] and self._web(name, url["host"], server, port)
        return f"{web}{path}{query}" if web else url[0]

    def _web(self, name: str, host: str, server: Container | None, port: int | None) -> str:
        """Return the address of the service that served HTTP at a host and port; empty if none did."""
        for other in self.services:
            first, served = other.main, other.port_of(other.main)
            published = {it.published for it in first.items("ports").values() if it.target == served}
            if host in ("localhost", "127.0.0.1") and str(port) in published and not LISTENS.search(name):
                return other.url
            if server is first is self.one:
                return f"http://localhost:{port}"
            if server is first and port == served:
                self.calls.append(other.name)
                return f"${{{url_name(other.name)}}}"
        return ""

    def _address(self, name: str, server: Container) -> None:
        """Rewrite an address that is no URL."""
        value, parts = self.values[name], VALUES[server.kind]

        def replaced(pair: re.Match[str]) -> str:
            part = next(_splits(pair[1]))[1]
            return pair[1] + pair[2] + (self._database(server, pair[3]) if part == "name" else parts[part])

        if links.named(value.partition(":")[0], self.found) and re.fullmatch(r"[\w.-]+(:\d+)?", value):
            self.set(name, parts["host"] + (f":{parts['port']}" if ":" in value else ""), f"was {value}")
        elif server.kind == POSTGRES and name not in self.changed:
            self.set(name, PAIR.sub(replaced, value), "its new address")

    def _belonging(self, server: Container, prefix: str | None) -> dict[str, str]:
        """Return the variables with the other parts of a server's address, each with its part.

        A variable needs two of three proofs: the prefix of the server's address, a word for such a server in its
        name, and the value that the server has. One that has the prefix of another address belongs to that.
        """
        own, found = settings(server), dict[str, str]()
        given = [name for name, value in self.one.variables.items() if UNSET.sub("", value)]
        foreign = {links.OF_ADDRESS.sub("", it).upper() for it in given if links.OF_ADDRESS.search(it)} - {""}
        for name, value in self.one.variables.items():
            splits = {start: part for start, part in _splits(name) if part in own}
            if (prefix in splits or not foreign & splits.keys()) and not KIND.fullmatch(f"{name}={value}"):
                for start, part in splits.items():
                    proofs = (start == prefix, re.fullmatch(ABOUT[server.kind], start), value == own[part])
                    if sum(map(bool, proofs)) >= 2:
                        found[name] = part
        return found

    def _replace(self, server: Container, variables: dict[str, str]) -> None:
        for name, part in variables.items():
            new = PASSWORD_FILES[server.kind] if name.endswith("_FILE") else VALUES[server.kind][part]
            new = self._database(server, self.one.variables[name]) if part == "name" else new
            self.set(name, new, f"of {server.name}")

    def _complete(self, name: str, server: Container) -> None:
        """Rewrite the other parts of the address in a variable. Guess names for those that were defaults."""
        start, new = links.OF_ADDRESS.sub("", name), VALUES[server.kind]
        self._replace(server, own := self._belonging(server, start.upper()))
        known = {*own.values(), *(part for part, text in new.items() if text in self.values[name])}
        lacking = [part for part in NEEDED[server.kind] if part not in known]
        has_url = server.kind == POSTGRES and "@" in self.one.variables.get("DATABASE_URL", "")
        if lacking and name in self.changed and "${REDIS_URL}" not in self.values[name] and not has_url:
            names = {start + (part if name[-1].islower() else part.upper()): new[part] for part in lacking}
            guessed = [it for it in names if start != name and it not in self.one.variables]
            for variable in guessed:
                self.set(variable, names[variable], "a guess")
            how = f"check that it reads {', '.join(guessed)}" if guessed else "add its variables for them"
            self.one.todo(f"its default {', '.join(lacking)} for {server.kind} can't stay: {how}")


def instead(server: Container) -> str:
    """Return what to do about an address of a container that serves no HTTP here."""
    if server.kind in OF_PLATFORM:
        parts = "".join(f", {value}" for value in VALUES.get(server.kind, {}).values())
        return f"give the program its new address, which is in ${{{OF_PLATFORM[server.kind]}}}{parts}"
    if server.kind in (APP, PROXY):
        return "it has no address here. Use a public name, or give it a port and add it to `calls`"
    return f"it is not deployed. Run {server.program} elsewhere, write that address, and add it to `connects`"


def _option(text: str) -> str:
    """Return an option in the URL of a database for the local port without TLS; empty to leave it out."""
    key = text.partition("=")[0]
    if key in ("user", "password"):
        return f"{key}={VALUES[POSTGRES][key]}"
    if key == "sslmode":
        return "sslmode=disable"
    return "" if key.lower().startswith("ssl") and "false" not in text else text
