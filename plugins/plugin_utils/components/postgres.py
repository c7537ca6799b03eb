# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Postgres with pg_auto_failover: two nodes, one in each datacenter, and the failover monitor on the witness site."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NotRequired, TypedDict
from urllib.parse import urlencode

from ..component import CA_FILE, Certificate, Component, Listener, Model, on
from ..model.catalog.entries import Catalog
from ..model.catalog.extensions import PACKAGES
from ..model.catalog.redis_instances import DATABASE as REDIS
from ..model.catalog.redis_instances import instances
from ..model.catalog.secret_references import reference
from ..model.catalog.service import Service
from ..model.catalog.service_credentials import SecretView
from ..model.catalog.service_names import owner_role, runtime_role
from ..model.platform.backups import ARCHIVE_SETTINGS
from ..model.platform.inventory import Host, Inventory, own_site_first
from ..model.platform.leases import DATABASE as LEASES
from ..model.platform.leases import lease_role, platform_leases, takes_platform_lease
from ..model.platform.parameters import as_text, check_parameters
from ..model.platform.pools import check_pools, connection_limit, demand
from ..model.platform.quorum import check_postgres
from ..model.platform.shape import check_missing
from ..model.platform.timeout_profiles import ClientTimeouts
from ..model.project_files import absolute
from ..model.rules.link_rules import local_services
from ..problems import Report

MONITOR_PORT, NODE_PORT = 5431, 5432
# Ports of HAProxy on loopback that lead to the primary, and to the standby.
LOCAL_ADDRESS, LOCAL_PORT, LOCAL_READ_PORT = "127.0.0.1", 6432, 6433
# For clients without TLS. The primary has the usual port there, which many of them take for granted.
PLAIN_ADDRESS = "127.0.0.3"
REDIS_AGENT = "redis-agent"  # the component in its certificate
# Parameters that an inventory can't set, and what to do instead.
MANAGED = {
    "fsync|full_page_writes|synchronous_.*|wal_level|wal_log_hints|data_sync_retry|zero_.*|ignore_.*": "remove it: "
    "acknowledged writes must survive the loss of a host",
    "hot_standby|primary_.*|restore_command|recovery_(target|end|min).*|default_transaction_read_only": "remove it: "
    "pg_auto_failover manages replication",
    r"(max_wal_senders|max_replication_slots) \d": "write 10 or more, for the other node and its copies",
    "archive_.*": "remove it: the platform's backups manage the archive",
    "listen_addresses|port|unix_socket_.*|ssl.*|hba_file|ident_file|krb_.*|gss_.*|password_encryption": "remove it: "
    "clients and nodes connect with TLS, and the platform decides who may",
    "data_directory|config_file|external_pid_file|include.*": "remove it: the role sets the paths",
    "wal_(sender|receiver)_timeout|wal_retrieve_retry_interval|checkpoint_timeout|tcp_keepalives_.*": "choose "
    "a profile in platform_timeouts, or change values of it",
    "(superuser_)?reserved_connections": "raise max_connections instead",
    "logging_collector|log_destination|log_line_prefix|syslog_.*": "remove it: logs go to the journal",
}


class ServerView(TypedDict):
    """A node, or the monitor."""

    host: str
    name: str
    address: str
    site: str
    port: int


class ClientView(TypedDict):
    """A client that logs in with the certificate of a component on a host."""

    component: str
    host: str
    address: str


class ExtensionView(TypedDict):
    """An extension; `package` is empty if Postgres has it."""

    name: str
    package: str


class DatabaseView(TypedDict):
    """A database with its roles. `clients`: networks. `members`: further roles, with their limits of connections."""

    name: str
    owner: str
    runtime: str
    extensions: NotRequired[list[ExtensionView]]
    init: list[str]
    clients: list[str]
    connection_limit: int
    as_owner: NotRequired[bool]
    behind_proxy: NotRequired[bool]
    members: NotRequired[dict[str, int]]
    agents: NotRequired[list[ClientView]]


class ConnectionsView(TypedDict):
    """How many connections the services need, and the largest pools."""

    needed: int
    pools: list[str]


class PostgresView(TypedDict):
    """The cluster. `networks`: by site."""

    monitor: ServerView
    nodes: list[ServerView]
    observers: list[ClientView]
    balancers: list[ClientView]
    networks: dict[str, list[str]]
    databases: list[DatabaseView]
    parameters: dict[str, str]
    connections: ConnectionsView
    version: int
    failover_version: str


class LeaseView(TypedDict):
    """How an entry reaches its lease."""

    dsn: str
    secret: SecretView


class ServiceDatabaseView(TypedDict):
    """The database of an entry. `other_urls` and `other_owner_urls`: by variable."""

    name: str
    owner: str
    runtime: str
    pool: int
    as_owner: bool
    migrate: list[str] | None
    init_command: list[str] | None
    init: list[str]
    dsn: str
    read_dsn: str
    url: str
    read_url: str | None
    owner_dsn: str
    owner_url: str
    other_urls: dict[str, str]
    other_owner_urls: dict[str, str]


def postgres_view(model: Model) -> PostgresView:
    """Return monitor, nodes, databases and settings."""
    platform, catalog, inventory = model.platform, model.catalog, model.inventory
    connections = demand(catalog, inventory)
    return {
        "monitor": _server(inventory.of("witness")[0], MONITOR_PORT),
        "nodes": [_server(host, NODE_PORT) for host in inventory.of("data")],
        # Clients that may read the metrics of outboxes and leases, by component and host of their certificates.
        "observers": [
            {"component": "platform-exporter", "host": host.name, "address": host.address}
            for host in inventory.of("obs")
        ],
        # HAProxy checks which node is the primary.
        "balancers": [
            {"component": "haproxy", "host": host.name, "address": host.address}
            for host in inventory.of("app")
            if has_local_port(host, model)
        ],
        "networks": {name: list(site.networks) for name, site in platform.sites.items()},
        "databases": [
            database
            for name, service in catalog.services.items()
            if service.database and not service.part_of
            for database in _databases(name, catalog, inventory, platform.project_dir)
        ]
        + _leases(model)
        + _redis(model),
        "parameters": {**as_text(platform.postgres.parameters, "on", "off"), **ARCHIVE_SETTINGS},
        "connections": {"needed": connections.total, "pools": connections.largest()},
        "version": platform.postgres.version,
        "failover_version": platform.postgres.failover_version,
    }


def has_local_port(host: Host, model: Model) -> bool:
    """Return whether a service on the host reaches its database through a port of the host."""
    services = [model.catalog.services[name] for name in local_services(host, model.catalog, model.inventory)]
    return any(service.database and service.database.local_port for service in services)


def has_plain_port(host: Host, model: Model) -> bool:
    """Return whether a service on the host reaches that port without TLS."""
    services = [model.catalog.services[name] for name in local_services(host, model.catalog, model.inventory)]
    return any(service.database and not service.database.tls for service in services)


def _server(host: Host, port: int) -> ServerView:
    return {"host": host.name, "name": host.name, "address": host.address, "site": host.site, "port": port}


def _databases(service: str, catalog: Catalog, inventory: Inventory, project_dir: str) -> list[DatabaseView]:
    database = catalog.services[service].database
    if database is None or database.name is None:
        raise ValueError("a view of a database needs a completed entry")
    name = database.name
    groups = {process.hosts for process in catalog.processes(service).values() if process.database}
    clients = {host.name for group in groups for host in inventory.in_group(group)}
    first: DatabaseView = {
        "name": name,
        "owner": owner_role(name),
        "runtime": runtime_role(name),
        "extensions": [{"name": item, "package": PACKAGES[item]} for item in database.extensions],
        "init": [absolute(project_dir, path) for path in database.init],
        "clients": [f"{host.address}/32" for host in inventory.hosts.values() if host.name in clients],
        "connection_limit": connection_limit(service, catalog, inventory),
    }
    if database.as_owner:
        first["as_owner"] = True
    if not database.tls:
        first["behind_proxy"] = True
    return [first, *(first | {"name": other, "init": []} for other in database.other_names.values())]


def _leases(model: Model) -> list[DatabaseView]:
    """Return the platform's own database, in which hosts take leases, if an entry needs one.

    Each entry has a role of its own, by which it reaches only its own lease.
    """
    hosts = platform_leases(model.catalog, model.inventory)
    if not hosts:
        return []
    clients = {name for names in hosts.values() for name in names}
    return [
        {
            "name": LEASES,
            "owner": owner_role(LEASES),
            "runtime": runtime_role(LEASES),
            "init": [],
            "clients": [
                f"{host.address}/32" for host in model.inventory.hosts.values() if host.name in clients
            ],
            "connection_limit": 0,
            # One connection per host, and one that a lost host has left.
            "members": {lease_role(entry): 2 * len(names) for entry, names in hosts.items()},
        }
    ]


def runs_redis(model: Model) -> bool:
    """Return whether the data hosts have the agent of Redis."""
    return model.runs("redis", bool(instances(model.catalog)))


def _redis(model: Model) -> list[DatabaseView]:
    """Return the database whose rows name the primaries of Redis, if that runs."""
    agents: list[ClientView] = [
        {"component": REDIS_AGENT, "host": host.name, "address": host.address}
        for host in model.inventory.of("data")
    ]
    database: DatabaseView = {
        "name": REDIS,
        "owner": owner_role(REDIS),
        "runtime": runtime_role(REDIS),
        "init": [],
        "clients": [],
        "connection_limit": 0,
        "agents": agents,
    }
    return [database] if runs_redis(model) else []


def lease_view(entry: str, host: Host, model: Model) -> LeaseView | None:
    """Return how an entry's host reaches its lease in the platform's database: connection string and secret."""
    if not takes_platform_lease(entry, model.catalog, model.inventory):
        return None
    nodes, role = own_site_first(model.inventory.of("data"), host.site), lease_role(entry)
    return {
        "dsn": dsn(nodes, model.profile.client, LEASES, role, "read-write", f"{entry}-lease"),
        "secret": {
            "name": "tandem-lease",
            "path": f"postgres/{role}",
            "kind": "random",
            "public": False,
            "user": role,
        },
    }


def dsn(
    nodes: list[Host], client: ClientTimeouts, database: str, user: str, attributes: str, application: str
) -> str:
    """Return a libpq connection string without password: every node, in the order given.

    The network limits make libpq leave a dead node within seconds; a hung server keeps its connection alive,
    so a client needs a read timeout of its own besides.
    """
    words = {
        "host": ",".join(node.address for node in nodes),
        "port": ",".join(str(NODE_PORT) for _ in nodes),
        "dbname": database,
        "user": user,
        "sslmode": "verify-full",
        "sslrootcert": CA_FILE,
        "target_session_attrs": attributes,
        "connect_timeout": client.connect_timeout_s,
        "tcp_user_timeout": client.tcp_user_timeout_ms,
        "keepalives_idle": client.keepalives_idle_s,
        "keepalives_interval": client.keepalives_interval_s,
        "keepalives_count": client.keepalives_count,
        "application_name": application,
    }
    return " ".join(f"{key}={value}" for key, value in words.items())


def database_url(connection: str) -> str:
    """Return a connection string as a URL with a reference to the password.

    Hosts and ports are parameters: more clients understand several hosts there than in the place of the host.
    """
    words = dict(word.split("=", 1) for word in connection.split())
    user, database = words.pop("user"), words.pop("dbname")
    return f"postgresql://{user}:{reference('database_password')}@/{database}?{urlencode(words, safe='/,')}"


def local_url(database: str, user: str, port: int, application: str, tls: bool = True) -> str:
    """Return the URL of a port on the own host, with a reference to the password.

    It has only parameters that also clients without libpq know.
    """
    words = {"sslmode": "verify-full", "sslrootcert": CA_FILE} if tls else {"sslmode": "disable"}
    query = urlencode({**words, "application_name": application}, safe="/")
    account, address = f"{user}:{reference('database_password')}", LOCAL_ADDRESS if tls else PLAIN_ADDRESS
    return f"postgresql://{account}@{address}:{port}/{database}?{query}"


def service_database(
    service_name: str, service: Service, host: Host, model: Model
) -> ServiceDatabaseView | None:
    """Return the database of an entry: roles, migrations, and a connection string for each role."""
    database = service.database
    if database is None or database.name is None:
        return None
    nodes, client = own_site_first(model.inventory.of("data"), host.site), model.profile.client
    owner, runtime = owner_role(database.name), runtime_role(database.name)
    applications = {runtime: service_name, owner: f"{service_name}-migrate"}

    def connection(name: str, role: str) -> str:
        return dsn(nodes, client, name, role, "read-write", applications[role])

    def url(name: str, role: str, port: int = LOCAL_PORT if database.tls else NODE_PORT) -> str:
        if database.local_port:
            return local_url(name, role, port, applications[role], database.tls)
        return database_url(connection(name, role))

    return {
        "name": database.name,
        "owner": owner,
        "runtime": runtime,
        "pool": database.pool,
        "as_owner": database.as_owner,
        "migrate": database.migrate,
        "init_command": database.init_command,
        "init": [absolute(model.platform.project_dir, path) for path in database.init],
        "dsn": connection(database.name, runtime),
        "read_dsn": dsn(nodes, client, database.name, runtime, "any", service_name),
        "url": url(database.name, runtime),
        "read_url": url(database.name, runtime, LOCAL_READ_PORT) if database.local_port else None,
        "owner_dsn": connection(database.name, owner),
        "owner_url": url(database.name, owner),
        "other_urls": {variable: url(name, runtime) for variable, name in database.other_names.items()},
        "other_owner_urls": {variable: url(name, owner) for variable, name in database.other_names.items()},
    }


def _check(model: Model, report: Report) -> None:
    check_postgres(model.inventory, model.platform, report)
    check_missing(model.inventory, model.former_hosts, report)
    check_parameters("platform_postgres.parameters", model.platform.postgres.parameters, MANAGED, report)
    check_pools(model.catalog, model.inventory, model.platform, report)


def _passwords(model: Model) -> Iterator[str]:
    for database in postgres_view(model)["databases"]:
        yield f"postgres/{database['owner']}"
        yield f"postgres/{database['runtime']}"
        yield from (f"postgres/{role}" for role in database.get("members", {}))


COMPONENT = Component(
    name="postgres",
    title="Postgres",
    runs_on=on("data", "witness"),
    listeners=(
        Listener(
            "database",
            NODE_PORT,
            {
                "postgres": ("data", "witness"),
                "services": ("app",),
                "haproxy": ("app",),
                "platform-exporter": ("obs",),
            },
            on=on("data"),
        ),
        Listener("monitor", MONITOR_PORT, {"postgres": ("data", "witness")}, on=on("witness")),
    ),
    certificates=(
        Certificate(
            "postgres", reload=("tandem-postgres.service", "tandem-postgres-monitor.service"), loopback=True
        ),
    ),
    reserved_names=("postgresql",),
    views={"postgres": postgres_view},
    passwords=_passwords,
    check=_check,
)
