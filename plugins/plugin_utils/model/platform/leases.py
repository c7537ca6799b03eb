# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Entries whose hosts take a lease in the platform's own database, because only one of them may run the process."""

from __future__ import annotations

from ..catalog.entries import Catalog
from .inventory import Inventory

DATABASE = "tandem_leases"
ROLE_PREFIX = "tandem_lease_"  # the policies of the tables compare it, too (module_utils/postgres/leases.py)


def lease_role(entry: str) -> str:
    """Return the role by which an entry's hosts take its lease, and no other one."""
    return ROLE_PREFIX + entry


def takes_platform_lease(entry: str, catalog: Catalog, inventory: Inventory) -> bool:
    """Return whether an entry's lease is in the platform's database.

    A timer with a database has its leases there, and one for a single host has none. Another process always has one:
    otherwise two could run while its group gets a second host.
    """
    service = catalog.services[entry]
    if service.run_on != "one_host" or service.takes_lease:
        return False
    return service.schedule is None or len(inventory.in_group(service.hosts)) > 1


def platform_leases(catalog: Catalog, inventory: Inventory) -> dict[str, list[str]]:
    """Return the hosts of each entry whose lease is in the platform's database."""
    return {
        name: [host.name for host in inventory.in_group(service.hosts)]
        for name, service in catalog.services.items()
        if takes_platform_lease(name, catalog, inventory)
    }
