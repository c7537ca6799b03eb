# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Which paths a route or a cached path means, and whose they are. The longest route that matches wins."""

from __future__ import annotations

from collections.abc import Mapping

from .entries import Catalog
from .service import Service


def claimed(path: str) -> str:
    """Return what is the same for two paths that claim the same: ``/cart`` and ``/cart/``."""
    return path.rstrip("/")


def is_below(path: str, route: str) -> bool:
    """Return whether all that a path means is served by a route, or by longer ones below it.

    ``/cart`` means itself and all below it, ``/cart/`` only what is below it.
    """
    if route.endswith("/"):
        return path.startswith(route)
    return f"{path}/".startswith(f"{route}/")


def hostnames(service: Service) -> list[str | None]:
    """Return a service's own host names; ``None`` stands for the platform's public names."""
    return [*service.hostnames] or [None]


def behind_nginx(catalog: Catalog) -> dict[str | None, dict[str, Service]]:
    """Return the services behind NGINX by host name, as in `hostnames`."""
    found: dict[str | None, dict[str, Service]] = {None: {}}
    for name, service in catalog.services.items():
        if service.ingress == "nginx":
            for hostname in hostnames(service):
                found.setdefault(hostname, {})[name] = service
    return found


def owner(path: str, services: Mapping[str, Service]) -> str | None:
    """Return the one of these services that requests for a path reach."""
    matching = [
        (len(route), name)
        for name, service in services.items()
        for route in service.routes
        if is_below(path, route)
    ]
    return max(matching)[1] if matching else None
