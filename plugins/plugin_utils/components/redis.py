# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Redis: a persistent Valkey for each service that asks for one, with a copy on each data host."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TypedDict

from ..component import (
    CA_FILE,
    Certificate,
    Component,
    Listener,
    Model,
    Placement,
    certificate_name,
    reserved_ports,
)
from ..model.catalog.redis import in_bytes
from ..model.catalog.redis_instances import DATABASE, Instance, check_redis, instance_of, instances
from ..model.catalog.secret_references import reference
from ..model.catalog.service import Service
from ..model.catalog.service_credentials import SecretView
from ..model.catalog.service_names import REDIS_KEY, owner_role
from ..model.platform.inventory import Host
from ..model.rules.link_rules import local_services
from ..problems import Report
from .postgres import LOCAL_ADDRESS, NODE_PORT, REDIS_AGENT, runs_redis

USER = "tandem-redis"
OF_CHECKS = "redis/tandem_check"  # the password of HAProxy, in the secret store


class PortView(TypedDict):
    """The port of an instance."""

    name: str
    port: int


class InstanceView(PortView):
    """An instance, with the paths of its passwords in the secret store."""

    memory_bytes: int
    evict: bool
    fsync: str
    secret: str
    replica_secret: str


class RedisView(TypedDict):
    """`hosts`: addresses by name. `names`: instances by service. `postgres`: parameters of libpq."""

    hosts: dict[str, str]
    instances: list[InstanceView]
    names: dict[str, str]
    postgres: dict[str, str | int]


class NodeView(TypedDict):
    """A host with copies of the instances."""

    name: str
    address: str
    certificate_name: str


class LocalPortsView(TypedDict):
    """Where HAProxy listens for the instances, and the hosts that it checks with the password `secret`."""

    address: str
    secret: str
    instances: list[PortView]
    nodes: list[NodeView]


def _replica_secret(instance: Instance) -> str:
    return f"redis/{instance.name}/replica"


def redis_view(model: Model) -> RedisView:
    """Return the hosts, the instances, their names by service, and how the agents reach Postgres."""
    found, client = instances(model.catalog), model.profile.client
    return {
        "hosts": {host.name: host.address for host in model.inventory.of("data") if runs_redis(model)},
        "instances": [
            {
                "name": instance.name,
                "port": instance.port,
                "memory_bytes": in_bytes(instance.settings.memory),
                "evict": instance.settings.evict,
                "fsync": instance.settings.fsync,
                "secret": instance.secret,
                "replica_secret": _replica_secret(instance),
            }
            for instance in found.values()
        ],
        "names": {service: instance.name for service, instance in found.items()},
        "postgres": {
            "port": NODE_PORT,
            "dbname": DATABASE,
            "user": owner_role(DATABASE),
            "sslmode": "verify-full",
            "sslrootcert": CA_FILE,
            "sslcert": f"/etc/tandem/tls/{REDIS_AGENT}/certificate.pem",
            "sslkey": f"/etc/tandem/tls/{REDIS_AGENT}/key.pem",
            "tcp_user_timeout": client.tcp_user_timeout_ms,
        },
    }


def local_ports(host: Host, model: Model) -> LocalPortsView | None:
    """Return for HAProxy the ports that lead to the instances of a host's services; null without any."""
    catalog = model.catalog
    local = [name for name in local_services(host, catalog, model.inventory) if catalog.services[name].redis]
    owners = {catalog.service_of(name) for name in local}
    used = [instance for service, instance in instances(catalog).items() if service in owners]
    if not used:
        return None
    return {
        "address": LOCAL_ADDRESS,
        "secret": OF_CHECKS,
        "instances": [{"name": instance.name, "port": instance.port} for instance in used],
        "nodes": [
            {
                "name": node.name,
                "address": node.address,
                "certificate_name": certificate_name("redis", node.name),
            }
            for node in model.inventory.of("data")
        ],
    }


def _listeners(model: Model) -> Iterator[Listener]:
    for instance in instances(model.catalog).values():
        yield Listener(instance.name, instance.port, {"haproxy": ("app",), "redis": ("data",)})


def _environment(owner: str, entry: Service, _host: Host, _model: Model) -> dict[str, str]:
    if (instance := instance_of(owner, entry)) is None:
        return {}
    return {
        "REDIS_URL": f"redis://:{reference(REDIS_KEY)}@{LOCAL_ADDRESS}:{instance.port}",
        "REDIS_HOST": LOCAL_ADDRESS,
        "REDIS_PORT": str(instance.port),
        "REDIS_PASSWORD": reference(REDIS_KEY),
    }


def _secrets(owner: str, entry: Service, _model: Model) -> list[SecretView]:
    instance = instance_of(owner, entry)
    return (
        [{"name": REDIS_KEY, "path": instance.secret, "kind": "random", "public": False}] if instance else []
    )


def _passwords(model: Model) -> Iterator[str]:
    if runs_redis(model):
        yield OF_CHECKS
    for instance in instances(model.catalog).values():
        yield from (instance.secret, _replica_secret(instance))


def _check(model: Model, report: Report) -> None:
    check_redis(model.catalog, reserved_ports(model.components), report)


COMPONENT = Component(
    name="redis",
    title="Redis",
    packages=("valkey-server", "valkey-tools"),
    runs_on=Placement(
        "data, if a service uses it", lambda host, model: host.has("data") and runs_redis(model)
    ),
    own_listeners=_listeners,
    # The agent applies new ones.
    certificates=(Certificate("redis", user=USER), Certificate(REDIS_AGENT, user=USER)),
    alerts="redis/files/redis.yml",
    used=lambda catalog: bool(instances(catalog)),
    created="redis",
    views={"redis": redis_view},
    check=_check,
    environment=_environment,
    secrets=_secrets,
    passwords=_passwords,
)
