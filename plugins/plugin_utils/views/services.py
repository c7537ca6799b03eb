# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What the releases of all services are built from, and the requests that test their routes."""

from __future__ import annotations

from typing import Any, TypedDict

from ..component import Model
from ..model.catalog.entries import Catalog
from ..model.catalog.service import PYTHON, source_kind
from ..model.names import example
from ..model.platform.settings import Platform
from ..model.project_files import absolute
from ..model.rules.image_rules import image_app, is_path
from .releases import private_files, release_settings


class RequestView(TypedDict):
    """A request for a route: to the `address` of the edge `host`, with the host name `name`."""

    host: str
    address: str | None
    name: str
    path: str


def apps_view(catalog: Catalog, platform: Platform) -> list[dict[str, Any]]:
    """Return what the controller builds, one release per service and none for its parts."""
    apps: list[dict[str, Any]] = []
    for name, service in catalog.services.items():
        if service.part_of:
            continue
        if service.image is not None:
            app = image_app(service, platform.project_dir)
        else:
            kind = "site" if service.static else source_kind(service.app)
            app = {"source_kind": kind, "source": absolute(platform.project_dir, service.app)}
            app["settings"] = {} if service.static else release_settings(name, catalog, platform)
        if service.image is None or is_path(service.image):
            app["settings"] = {**app.get("settings", {}), "private": private_files(name, catalog, platform)}
        apps.append({"service": name, "python": service.python or PYTHON, **app})
    return apps


def smoke_requests(model: Model) -> list[RequestView]:
    """Return a request for every route through every edge, to be sent after a run."""
    return [
        {
            "host": edge.name,
            "address": edge.public_address if service.ingress == "nginx" else edge.ingress_address,
            "name": example(hostname),
            "path": route,
        }
        for edge in model.inventory.of("edge")
        for service in model.catalog.services.values()
        for route in service.routes
        for hostname in service.hostnames or model.platform.public_names[:1]
    ]
