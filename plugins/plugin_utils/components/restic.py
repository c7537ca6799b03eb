# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""restic: backups of volumes, on the hosts that also have the backups of the database."""

from __future__ import annotations

from pathlib import PurePosixPath
from typing import TypedDict

from ..component import Certificate, Component, Listener, Model, Placement
from ..model.catalog.redis_instances import backup_folder, instances
from ..model.catalog.service import Service, backed_up
from ..model.catalog.values import BACKED_UP
from ..model.platform.inventory import Host
from ..model.rules.link_rules import local_services
from .pgbackrest import backups_view

DAYS_PER_FULL_BACKUP = 7


class VolumeView(TypedDict):
    """A folder that is backed up, and by host the services that use it."""

    folder: str
    hosts: dict[str, list[str]]


class ResticView(TypedDict):
    """The `folders` of a host go to the hosts `repositories`. It keeps the backups of the hosts `clients`."""

    folders: list[str]
    repositories: list[str]
    clients: list[str]
    time: str
    keep_days: int


def folders_of(host: Host, model: Model) -> list[str]:
    """Return the folders of a host that are backed up. Services and their parts can share one."""
    services = model.catalog.services.values()
    marked = [service for service in services if backed_up(service)]
    local = [service for service in marked if host.name in model.inventory.groups.get(service.hosts, ())]
    dumps = [
        backup_folder(instance.name) for instance in instances(model.catalog).values() if host.has("data")
    ]
    return sorted({*dumps, *(folder for service in local for folder in backed_up(service))})


def volumes_view(model: Model) -> dict[str, VolumeView]:
    """Return by SERVICE:PATH the volumes that are backed up: the folder, and by host the services that use it.

    PATH is the one that the service sees, or else the folder on the host.
    """
    by_folder: dict[str, VolumeView] = {}
    by_target: dict[str, VolumeView] = {}
    for name, service in model.catalog.services.items():
        for volume in service.volumes:
            folder, target, options = volume.split(":")
            if options.endswith(BACKED_UP):
                hosts = {
                    host.name: _users(folder, host, model)
                    for host in model.inventory.hosts.values()
                    if host.name in model.inventory.groups.get(service.hosts, ())
                }
                by_folder[f"{name}:{folder}"] = by_target[f"{name}:{target}"] = {
                    "folder": folder,
                    "hosts": hosts,
                }
    return by_folder | by_target


def _users(folder: str, host: Host, model: Model) -> list[str]:
    """Return the services of a host that use a folder, one above it or one below it, in start order."""
    local = local_services(host, model.catalog, model.inventory)
    return [name for name in local if _uses(model.catalog.services[name], folder)]


def _uses(service: Service, folder: str) -> bool:
    sources = [PurePosixPath(volume.partition(":")[0]) for volume in service.volumes]
    return any(
        source.is_relative_to(folder) or PurePosixPath(folder).is_relative_to(source) for source in sources
    )


def clients_of(model: Model) -> list[str]:
    """Return the hosts with folders that are backed up."""
    return [host.name for host in model.inventory.hosts.values() if folders_of(host, model)]


def restic_view(host: Host, model: Model) -> ResticView:
    """Return what a host backs up and where, and the hosts whose backups it keeps."""
    backups = backups_view(model)
    clients = clients_of(model)
    folders = folders_of(host, model)
    return {
        "folders": folders,
        "repositories": backups["repositories"],
        "clients": clients if host.name in backups["repositories"] else [],
        "time": backups["time"],
        "keep_days": backups["keep_full"] * DAYS_PER_FULL_BACKUP,
    }


REPOSITORIES = Placement(
    "the hosts with backups, if a volume or a Redis is backed up",
    lambda host, model: bool(restic_view(host, model)["clients"]),
)

COMPONENT = Component(
    name="restic",
    title="restic",
    runs_on=REPOSITORIES,
    listeners=(Listener("server", 8433, {"services": ("app",), "redis": ("data",)}),),
    certificates=(Certificate("restic", reload=("tandem-volumes-server.service",)),),
    views={"volumes": volumes_view},
    host_views={"restic": restic_view},
    passwords=lambda model: [f"restic/{name}" for name in clients_of(model)],
)
