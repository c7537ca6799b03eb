"""Rewrite the variables that point to other containers, so that they point to the platform."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from urllib.parse import unquote

from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.service_names import url_name

from tandem_cli.scaffold.application import label
from tandem_cli.scaffold.compose.containers import APP, LACKING, POSTGRES, RABBITMQ, REDIS, Container

URL = re.compile(
    r"(?P<scheme>[a-z][\w+:-]*)://(?:(?P<login>.*)@)?(?P<host>[\w.-]+)(?::\d+)?(?P<path>/[^?]*)?(?:\?(?P<query>.*))?"
)
# As in `host=db user=app` and `Host=db;Username=app`.
PAIR = re.compile(r"(?i)\b(host|server|port|dbname|database|user(?: ?id|name)?|password)(\s*=\s*)([^;\s]*)")
OF_TLS = re.compile(r"(?i)ssl\w*=.*")
# The ends of the names of variables.
PARTS = {
    "host": "HOST|HOSTNAME|SERVER|ADDR|ADDRESS",
    "port": "PORT",
    "user": "USER|USERNAME|USER_NAME|USER ?ID",
    "password": "PASSWORD|PASS|PASSWD|PWD",
    "name": "NAME|DATABASE|DB",
}
ABOUT = {POSTGRES: "DB|DATABASE|DATASOURCE|^PG|POSTGRES|SQL", REDIS: "REDIS|VALKEY"}
VALUES = {
    POSTGRES: {part: f"${{database:{part}}}" for part in PARTS},
    REDIS: {part: f"${{REDIS_{part.upper()}}}" for part in ("host", "port", "password")},
}
OF_PLATFORM = {POSTGRES: "DATABASE_URL", REDIS: "REDIS_URL", RABBITMQ: "BROKER_URL"}
PASSWORD_FILES = {POSTGRES: "/run/secrets/database_password", REDIS: "/run/secrets/redis_password"}
# The usual port of Postgres is also the platform's.
NEEDED = {POSTGRES: ("user", "password", "name"), REDIS: ("port", "password")}


def part_of(name: str) -> str:
    """Return which part of an address a variable or a key is for; empty for none."""
    return next((part for part, ends in PARTS.items() if re.search(rf"({ends})$", name.upper())), "")


@dataclass
class Addresses:
    """What one application points to.

    `values`: its changed variables. `servers`: the containers that they name. `databases`: the former names, the
    first one first. `open`: what the user has to decide.
    """

    values: dict[str, str] = field(default_factory=dict)
    servers: dict[str, Container] = field(default_factory=dict)
    databases: list[str] = field(default_factory=list)
    open: list[str] = field(default_factory=list)

    def database(self, former: str) -> str:
        """Return the reference to the database that had this name."""
        if former not in self.databases:
            self.databases.append(former)
        first = VALUES[POSTGRES]["name"]
        return first if former == self.databases[0] else f"{first}_{other_name(former, self.databases[0])}"


def other_name(former: str, first: str) -> str:
    """Return the name in `database.others` for a former database. `first`: the former name of the first one."""
    return label(former.removeprefix(first), "other").replace("-", "_")


def _start(variable: str) -> str:
    """Return what precedes the end of a variable with a host, such as `DB_` of `DB_HOST`."""
    return re.sub(rf"({PARTS['host']})$", "", variable, flags=re.IGNORECASE)


def rewritten(
    one: Container, containers: Mapping[str, Container], entries: Mapping[str, str], databases: list[str]
) -> Addresses:
    """Return the addresses of an application.

    `entries`: the names in the catalog of those that serve HTTP. `databases`: known from others of the same service.
    """
    found = Addresses(databases=databases)
    hosts = {name: other for other in containers.values() for name in other.hostnames}
    # The first database is the one in the variable with the shortest name.
    for name, value in sorted(one.variables.items(), key=lambda item: len(item[0])):
        pairs = {part_of(key): text for key, _, text in PAIR.findall(value)}
        url = URL.fullmatch(value)
        if url and (server := hosts.get(url["host"])):
            _url(name, url, server, entries, found)
        elif (server := hosts.get(pairs.get("host", "").partition(":")[0])) and server.kind == POSTGRES:
            _pairs(name, value, server, found)
        elif (server := hosts.get(re.sub(r":\d+$", "", value))) and (part_of(name) == "host" or ":" in value):
            _host(name, value, server, one, found)
    _unnamed(one, containers, found)
    for server in found.servers.values():
        if server.kind in VALUES:
            _siblings(one, server, found)
    words = " ".join(word for key in ("entrypoint", "command") for word in one.keys.get(key) or ())
    for name, server in hosts.items():
        if re.search(
            rf"(//|@|/tcp/|-h ?|--host[ =]){re.escape(name)}\b(?![.-])|(?<![\w./-]){re.escape(name)}:\d",
            words,
        ):
            _unreachable("its command", server, found)
    return found


def _unnamed(one: Container, containers: Mapping[str, Container], found: Addresses) -> None:
    """Add the servers whose names are defaults in an application's own files."""
    of_postgres = any(name.startswith("POSTGRES_") for name in one.variables)
    for server in containers.values():
        is_used = server.name in one.needs or (of_postgres and server.kind == POSTGRES)
        if is_used and server.name not in found.servers and server.kind in (*OF_PLATFORM, LACKING):
            found.servers[server.name] = server
            if server.kind in OF_PLATFORM:
                found.open.append(
                    f"no variable names {server.name}: let the program read {OF_PLATFORM[server.kind]}"
                )
            if of_postgres and server.kind == POSTGRES and "POSTGRES_HOST" not in one.variables:
                found.values["POSTGRES_HOST"] = VALUES[POSTGRES]["host"]
                found.open[-1] += " or POSTGRES_HOST"


def _url(
    name: str, url: re.Match[str], server: Container, entries: Mapping[str, str], found: Addresses
) -> None:
    found.servers[server.name], path = server, url["path"] or ""
    query = f"?{url['query']}" if url["query"] else ""
    if server.kind == POSTGRES:
        part = VALUES[POSTGRES]
        login = "" if url["scheme"].startswith("jdbc") else f"{part['user']}:{part['password']}@"
        options = [_option(text) for text in (url["query"] or "").split("&") if text]
        query = f"?{'&'.join(filter(None, options))}" if any(options) else ""
        database = found.database(unquote(path[1:]) or first_database(server))
        found.values[name] = f"{url['scheme']}://{login}{part['host']}:{part['port']}/{database}{query}"
    elif server.kind == REDIS:
        found.values[name] = f"${{REDIS_URL}}{path}{query}"
    elif server.kind == RABBITMQ and url["scheme"].endswith("amqp"):
        found.values[name] = "${BROKER_URL}"
        found.open.append(
            f"{name} now lists all nodes of RabbitMQ as Celery reads them, with TLS: it needs the CA in BROKER_CA"
        )
    elif server.kind == APP and server.name in entries and url["scheme"] == "http" and not url["login"]:
        variable = url_name(entries[server.name])
        found.values[name] = f"${{{variable}}}{path}{query}"
    else:
        _unreachable(name, server, found)


def _option(text: str) -> str:
    """Return an option in the URL of a database for the local port without TLS; empty to leave it out."""
    key = text.partition("=")[0]
    if key in ("user", "password"):
        return f"{key}={VALUES[POSTGRES][key]}"
    if key == "sslmode":
        return "sslmode=disable"
    return "" if OF_TLS.fullmatch(text) and "false" not in text else text


def _pairs(name: str, value: str, server: Container, found: Addresses) -> None:
    def replaced(pair: re.Match[str]) -> str:
        part = part_of(pair[1])
        return pair[1] + pair[2] + (found.database(pair[3]) if part == "name" else VALUES[POSTGRES][part])

    found.servers[server.name], found.values[name] = server, PAIR.sub(replaced, value)


def _host(name: str, value: str, server: Container, one: Container, found: Addresses) -> None:
    found.servers[server.name] = server
    if server.kind not in VALUES:
        if server is not one:
            _unreachable(name, server, found)
        return
    parts = VALUES[server.kind]
    found.values[name] = parts["host"] + (f":{parts['port']}" if ":" in value else "")
    start = _start(name)
    known = {
        part_of(other.removesuffix("_FILE"))
        for other in one.variables
        if _is_about(other, start, server.kind)
    }
    lacking = [
        part for part in NEEDED[server.kind] if part not in known and not (part == "port" and ":" in value)
    ]
    guessed = {f"{start}{part.upper()}": parts[part] for part in lacking} if start != name else {}
    found.values |= guessed
    if lacking:
        how = f"check that it reads {', '.join(guessed)}" if guessed else "add its variables for them"
        found.open.append(
            f"the program's defaults for {server.kind} do not fit ({', '.join(lacking)}): {how}"
        )


def _is_about(name: str, start: str, kind: str) -> bool:
    """Return whether a variable belongs to a server, whose host is in a variable with this `start`."""
    is_own = re.search(ABOUT[kind], name.upper()) or (start and name.startswith(start))
    return bool(is_own) and not (
        kind == POSTGRES and re.search(f"{ABOUT[REDIS]}|MONGO|INFLUX|MYSQL", name.upper())
    )


def _siblings(one: Container, server: Container, found: Addresses) -> None:
    """Rewrite the variables with other parts of a server's address than its host."""
    host = VALUES[server.kind]["host"]
    starts = [
        _start(name) for name, text in found.values.items() if part_of(name) == "host" and host in text
    ] or [""]
    for name, value in one.variables.items():
        part = part_of(name.removesuffix("_FILE"))
        if name in found.values or part not in VALUES[server.kind] or part == "host":
            continue
        if not any(_is_about(name, start, server.kind) for start in starts):
            continue
        if name.endswith("_FILE"):
            found.values |= {name: PASSWORD_FILES[server.kind]} if part == "password" else {}
        elif part == "name" and server.kind == POSTGRES:
            # Not such as DB_TYPE, or DB=postgres.
            is_name = value in (first_database(server), *found.databases) or name.upper().endswith("NAME")
            found.values |= (
                {name: found.database(value or first_database(server))} if is_name and name != "DB" else {}
            )
        else:
            found.values[name] = VALUES[server.kind][part]


def _unreachable(name: str, server: Container, found: Addresses) -> None:
    found.open.append(f"{name} still names the container {server.name}, which has no such address here")


def first_database(server: Container) -> str:
    """Return the database that the image of Postgres creates."""
    return server.variables.get("POSTGRES_DB") or superuser(server)


def superuser(server: Container) -> str:
    """Return the role that the image of Postgres creates."""
    return server.variables.get("POSTGRES_USER") or "postgres"
