# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Which services get a spare instance while their only one restarts, and its port."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from .service import Service, mounts
from .values import HIGHEST_PORT


def has_spare(service: Service) -> bool:
    """Return whether a second process may serve the requests of a service's only instance meanwhile."""
    if service.port is None or service.always > 1:
        return False
    if service.update_order is None:
        # Two processes could damage its files.
        return not any(mount.is_writable for mount in mounts(service))
    return service.update_order == "start-first"


def spare_ports(services: Mapping[str, Service], reserved: Collection[int]) -> dict[str, int]:
    """Return the first free port above those of each service with a spare instance."""
    taken = {*reserved, *(port for service in services.values() for port in service.ports)}
    found = {}
    for start, name in sorted((one.ports.stop, name) for name, one in services.items() if has_spare(one)):
        if port := next((port for port in range(start, HIGHEST_PORT + 1) if port not in taken), None):
            found[name] = port
            taken.add(port)
    return found
