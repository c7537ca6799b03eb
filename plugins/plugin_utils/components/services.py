# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The services of the catalog. They listen on loopback; HAProxy serves them to other hosts."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NotRequired, TypedDict

from ..component import Component, Model, TargetView, on, target
from ..model.catalog.autoscaling import AutoscaleView, autoscale_view
from ..model.catalog.changes import interface
from ..model.catalog.entries import Catalog
from ..model.catalog.redis_instances import instance_of
from ..model.catalog.service import Service, mounts
from ..model.catalog.service_credentials import SecretView, internal_tokens, secret_view
from ..model.catalog.service_names import (
    REPLACEABLE_NAMES,
    health_host,
    own_environment,
    replaceable_names,
    unix_user,
)
from ..model.catalog.values import BACKED_UP
from ..model.platform.inventory import Host
from ..model.project_files import absolute
from ..model.rules.copy_rules import is_isolated
from ..model.rules.image_rules import ImageView, image_view
from ..model.rules.link_rules import called_urls, local_services
from ..model.schema import Dumped
from .haproxy import METRICS_PORT
from .postgres import (
    LOCAL_PORT,
    LOCAL_READ_PORT,
    LeaseView,
    ServiceDatabaseView,
    lease_view,
    service_database,
)

LOOPBACK = "127.0.0.1"


class ScheduleView(TypedDict):
    """When a timer runs: systemd's calendar, where, what happens to missed runs, and how long at most."""

    calendar: str
    run_on: str | None
    missed: str | None
    timeout_s: int | None


class ServiceView(TypedDict):
    """An entry of the catalog on a host, as the role `service` gets it. Its README describes the keys."""

    name: str
    user: str
    unit: str
    interface: str
    bind: str
    port: int | None
    instances: int
    spare_port: int | None
    autoscale: AutoscaleView | None
    wsgi: str | None
    command: list[str] | None
    release_of: str | None
    schedule: ScheduleView | None
    lease: LeaseView | None
    threads: int | None
    restart: str
    manager: str
    limits: Dumped
    logging: Dumped
    environment: dict[str, str]
    default_environment: dict[str, str]
    env_files: list[str]
    secrets: list[SecretView]
    volumes: list[str]
    packages: list[str]
    working_dir: str | None
    writable: list[str]
    jit: bool
    whole_proc: bool
    health: str | None
    canary: Dumped | None
    health_host: str
    depends_on: list[str]
    boot_after: list[str]
    database: ServiceDatabaseView | None
    image: NotRequired[ImageView]
    isolated: NotRequired[bool]


class VolumeView(TypedDict):
    """A folder that a service writes, its Unix user, and its hosts."""

    folder: str
    user: str
    hosts: list[str]


def service_views(host: Host, model: Model) -> list[ServiceView]:
    """Return the views of a host's services, in start order."""
    local = local_services(host, model.catalog, model.inventory)
    return [_view(name, host, local, model) for name in local]


def _view(name: str, host: Host, local: list[str], model: Model) -> ServiceView:
    catalog, platform = model.catalog, model.platform
    service, owner = catalog.services[name], catalog.service_of(name)
    database = service_database(name, service, host, model)
    lease = lease_view(name, host, model)
    provided = {
        "SERVICE_NAME": name,
        "HOST_NAME": host.name,
        "SITE": host.site,
        "PLATFORM": platform.name,
        **_database_environment(service, database),
        **{
            key: value
            for component in model.components
            for key, value in component.environment(owner, service, host, model).items()
        },
        **called_urls(service, catalog),
    }
    replaceable = {*REPLACEABLE_NAMES, *replaceable_names(service)}
    defaults = {key: value for key, value in provided.items() if key in replaceable}
    view: ServiceView = {
        "name": name,
        "user": unix_user(name, service),
        "unit": name,
        "interface": interface(service),
        "bind": LOOPBACK,
        "port": service.port,
        "instances": service.instances,
        "spare_port": model.spare_ports.get(name),
        "autoscale": autoscale_view(service.autoscale, service.command),
        "wsgi": service.wsgi,
        "command": service.command,
        # A part runs the release of its parent, of which a host has one installation.
        "release_of": service.part_of,
        "schedule": _schedule(service),
        "lease": lease,
        "threads": service.threads,
        "restart": service.restart,
        "manager": service.manager,
        "limits": service.limits.model_dump(),
        "logging": service.logging.model_dump(),
        "environment": {key: value for key, value in provided.items() if key not in defaults}
        | own_environment(service),
        "default_environment": defaults,
        "env_files": [absolute(platform.project_dir, path) for path in service.env_file],
        "secrets": [
            *(secret_view(owner, secret, catalog) for secret in service.secrets),
            *internal_tokens(name, service),
            *([lease["secret"]] if lease else []),
            *(
                secret
                for component in model.components
                for secret in component.secrets(owner, service, model)
            ),
        ],
        "volumes": [volume.removesuffix(BACKED_UP) for volume in service.volumes],
        "packages": service.packages,
        "working_dir": service.working_dir,
        "writable": [] if service.image else service.writable,
        "jit": service.jit,
        "whole_proc": bool(service.python or service.node),
        "health": service.health,
        "canary": service.canary.model_dump() if service.canary else None,
        "health_host": health_host(name, service, platform.public_names),
        # Only what runs on this host: a unit can't wait for another host's.
        "depends_on": [needed for needed in service.depends_on if needed in local],
        "boot_after": _boot_after(name, local, catalog),
        "database": database,
    }
    if service.image is not None:
        view["image"] = image_view(service, _local_ports(owner, service))
    if is_isolated(name, catalog):
        view["isolated"] = True
    return view


def _local_ports(owner: str, service: Service) -> Iterator[int]:
    """Return the ports of HAProxy on 127.0.0.1 that a service uses."""
    if service.database and service.database.local_port:
        yield from (LOCAL_PORT, LOCAL_READ_PORT)
    if redis := instance_of(owner, service):
        yield redis.port


def _boot_after(name: str, local: list[str], catalog: Catalog) -> list[str]:
    """Return the units that come first after a boot: the proxies, then the web services and what they wait for."""
    is_needed = any(name in catalog.services[other].depends_on for other in local)
    is_early = catalog.services[name].port is not None or is_needed
    return ["haproxy.service", "nginx.service"] if is_early else ["tandem-serving.service"]


def _schedule(service: Service) -> ScheduleView | None:
    if service.schedule is None:
        return None
    return {
        "calendar": service.schedule,
        "run_on": service.run_on,
        "missed": service.missed,
        "timeout_s": service.timeout,
    }


def _database_environment(service: Service, database: ServiceDatabaseView | None) -> dict[str, str]:
    if database is None:
        return {}
    return {
        "DATABASE_DSN": database["dsn"],
        "DATABASE_READ_DSN": database["read_dsn"],
        "DATABASE_URL": database["url"],
        "DATABASE_POOL": str(database["pool"]),
        **database["other_urls"],
        **({"DATABASE_READ_URL": database["read_url"]} if database["read_url"] else {}),
    }


def instance_targets(host: Host, model: Model) -> Iterator[TargetView]:
    """Return the scrape targets of a host's instances, behind its HAProxy; a timer has none."""
    for name in local_services(host, model.catalog, model.inventory):
        service = model.catalog.services[name]
        if service.schedule is not None:
            continue
        for number in range(1, service.instances + 1):
            labels = {
                "instance": f"{host.name}/{name}@{number}",
                "service": name,
                "replica": str(number),
                "part_of": model.catalog.service_of(name),
            }
            if service.run_on == "one_host":
                labels |= {"on_demand": "true", "one_host": "true"}
            if number > service.always:
                labels["on_demand"] = "true"
            yield target(host, "service", METRICS_PORT, f"/service/{name}/{number}", **labels)


def writable_volumes(model: Model) -> dict[str, VolumeView]:
    """Return the volumes that services write, by SERVICE:FOLDER and SERVICE:TARGET."""
    found: dict[str, VolumeView] = {}
    for name, service in model.catalog.services.items():
        for mount in (mount for mount in mounts(service) if mount.is_writable):
            key = f"{model.catalog.service_of(name)}:{mount.source}"
            volume = found.setdefault(
                key, {"folder": mount.source, "user": unix_user(name, service), "hosts": []}
            )
            volume["hosts"] = sorted(
                {*volume["hosts"], *(one.name for one in model.inventory.in_group(service.hosts))}
            )
            found[f"{name}:{mount.target}"] = volume
    return found


COMPONENT = Component(
    name="services",
    title="the services",
    runs_on=on("app"),
    views={"writable_volumes": writable_volumes},
    host_views={"services": service_views},
    targets=instance_targets,
    jobs=("service",),
)
