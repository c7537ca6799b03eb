# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The instances of Redis that a catalog has, their ports, and the rules for them."""

from __future__ import annotations

import zlib
from collections.abc import Mapping
from dataclasses import dataclass

from ....module_utils.redis_status import DATA
from ...problems import Report
from .entries import Catalog
from .redis import Redis
from .service import Service
from .service_names import REDIS_KEY

DATABASE = "tandem_redis"
# A port follows from the name alone, so that it stays when other services come and go.
PORTS = range(26000, 32000)


@dataclass(frozen=True)
class Instance:
    """`name`: the first one of its service, which its data and its passwords have."""

    name: str
    port: int
    settings: Redis

    @property
    def secret(self) -> str:
        """The name of the service's password in the secret store."""
        return f"redis/{self.name}/service"


def backup_folder(name: str) -> str:
    """Return where a data host saves an instance for the backups."""
    return f"{DATA}/{name}/backup"


def instance_of(owner: str, entry: Service) -> Instance | None:
    """Return the instance of an entry; `owner` is its service, or itself."""
    if entry.redis is None:
        return None
    name = entry.renamed_from or owner
    return Instance(name, entry.redis.port or PORTS[zlib.crc32(name.encode()) % len(PORTS)], entry.redis)


def instances(catalog: Catalog) -> dict[str, Instance]:
    """Return the instances by service."""
    owners = {name: catalog.service_of(name) for name in catalog.services}
    found = {name: instance_of(owners[name], entry) for name, entry in catalog.services.items()}
    return {owners[name]: instance for name, instance in found.items() if instance}


def check_redis(catalog: Catalog, reserved: Mapping[int, str], report: Report) -> None:
    """Refuse different settings for one instance, and ports that are taken. `reserved`: components by port."""
    taken = {**reserved, **{port: name for name, entry in catalog.services.items() for port in entry.ports}}
    for service, instance in instances(catalog).items():
        users = {name: entry for name, entry in catalog.processes(service).items() if entry.redis}
        first = next(iter(users))
        for name, entry in users.items():
            if entry.redis != users[first].redis:
                report.refuse(
                    catalog.where(name, "redis"),
                    f"differs from that of {first}, but a service and its parts have one Redis",
                    f"write it only at {service}",
                )
            if any(secret.name == REDIS_KEY for secret in entry.secrets):
                report.refuse(
                    catalog.where(name, "secrets"),
                    f"{REDIS_KEY} is the credential of its Redis",
                    "remove it, or give it another name",
                )
        if instance.port in taken:
            free = next(port for port in PORTS if port not in taken)
            report.refuse(
                catalog.where(first, "redis"),
                f"its port {instance.port} is also that of {taken[instance.port]}",
                f"add a port to the newer one of the two, as in redis: {{port: {free}}}",
            )
        taken[instance.port] = f"the Redis of {service}"
