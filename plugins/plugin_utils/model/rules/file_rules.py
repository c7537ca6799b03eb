# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Rules for the files of services: volumes, and the folders that the edges serve."""

from __future__ import annotations

import posixpath
from pathlib import PurePosixPath

from ...problems import Report, listing, shown
from ..catalog.entries import Catalog
from ..catalog.service import Mount, Service, mounts
from ..catalog.service_names import has_same_user
from ..catalog.service_paths import claimed, hostnames, is_below
from ..platform.inventory import Inventory

STATIC = "/static/"
# NGINX does not see these folders of its host.
HIDDEN_FROM_EDGES = ("/home", "/root", "/tmp", "/var/tmp")  # noqa: S108  # only compared


def served_volume(service: Service, folder: str) -> tuple[Mount, str] | None:
    """Return the volume with a folder that the service sees, and the folder's path on the host."""
    having = [one for one in mounts(service) if PurePosixPath(folder).is_relative_to(one.target)]
    if not having:
        return None
    volume = max(having, key=lambda one: len(one.target))
    inner = PurePosixPath(folder).relative_to(volume.target)
    return volume, posixpath.normpath(f"{volume.source}/{inner}")


def check_file_paths(catalog: Catalog, inventory: Inventory, report: Report) -> None:
    """Refuse paths of files that something else has, and uploads that the edges can't read."""
    claims = {
        (hostname, claimed(path)): name
        for name, service in catalog.services.items()
        if service.ingress == "nginx"
        for hostname in hostnames(service)
        for path in (*service.routes, *service.cache)
    }
    routes = dict(claims)
    for name, service in catalog.services.items():
        for key, paths in (("static_files", service.static_files), ("uploads", service.uploads)):
            if paths and service.ingress != "nginx":
                fix = f"add routes, without ingress: haproxy; or remove {key}"
                report.refuse(catalog.where(name, key), "needs routes on NGINX, which serves files", fix)
                continue
            for path in paths:
                own = [(hostname, claimed(path)) for hostname in hostnames(service)]
                if other := next((claims[claim] for claim in own if claim in claims), None):
                    report.refuse(
                        catalog.where(name, key, path),
                        f"{shown(path)} is already a path of service {other}",
                        "choose another path, or give one service hostnames of its own",
                    )
                claims |= dict.fromkeys(own, name)
        for path, folder in service.uploads.items():
            where = catalog.where(name, "uploads", path)
            below = [f"{route}/" for hostname, route in routes if hostname in hostnames(service)]
            if path == STATIC or any(route != path and is_below(route, path) for route in below):
                report.refuse(where, f"{shown(path)} has other files or routes", "choose another path")
            _check_upload(where, service, folder, inventory, report)


def _check_upload(where: str, service: Service, folder: str, inventory: Inventory, report: Report) -> None:
    found = served_volume(service, folder)
    without = set(inventory.names_of("edge")) - set(inventory.names_of(service.hosts))
    if found is None or not found[0].is_writable:
        fix = f'add one, as in  volumes: ["/srv/uploads:{folder}:rw,backup"]'
        report.refuse(where, f"{shown(folder)} is in no writable volume", fix)
    elif any(PurePosixPath(found[1]).is_relative_to(hidden) for hidden in HIDDEN_FROM_EDGES):
        report.refuse(where, f"NGINX can't read {found[1]}", "put the volume below /srv")
    elif any(sign in found[1] for sign in "$;{}#"):
        report.refuse(where, f"NGINX can't name {found[1]}", "choose a folder without $, ;, {, } and #")
    elif without:
        report.refuse(
            where,
            f"the service does not run on the edges {listing(without)}, so they lack its files",
            "run it on all edges, or keep the files in a `bucket`",
        )


def check_volumes(catalog: Catalog, inventory: Inventory, report: Report) -> None:
    """Name writable volumes that not all processes of a service share."""
    for name, service in catalog.services.items():
        writable = {one.source for one in mounts(service) if one.is_writable}
        parent = catalog.services.get(service.part_of or "")
        shared = writable & {one.source for one in mounts(parent)} if parent else set()
        if shared and not has_same_user(service) and service.same_user is None:
            report.warn(
                f"services.{name}: has another Unix user than {service.part_of}, so it can't open its files in "
                f"{listing(shared)}. Next: add same_user: true; or volumes: [], if it needs none"
            )
        hosts = inventory.names_of(service.hosts)
        if writable - shared and len(hosts) > 1:
            report.warn(
                f"{catalog.where(name, 'volumes')}: each of the hosts {listing(hosts)} has its own files in "
                f"{listing(writable - shared)}, and the others do not see them. Next: for uploads, use `bucket` "
                "(docs/how-to/buckets.md)"
            )
