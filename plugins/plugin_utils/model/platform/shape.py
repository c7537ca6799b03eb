# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What a platform survives, which follows from its sites and hosts."""

from __future__ import annotations

from collections.abc import Iterable

from ...problems import Report, counted, listing
from .inventory import Inventory
from .settings import Platform

# Two database nodes and the failover monitor.
LARGEST_SHAPE = 3


def guarantee(platform: Platform, inventory: Inventory) -> str:
    """Return in one sentence what is still available, and what is kept, after the loss of a host or a datacenter."""
    hosts = len(inventory.hosts)
    if len(platform.datacenters) > 1:
        return (
            "Two datacenters and a witness: the platform survives the loss of any host or datacenter, and keeps every "
            "acknowledged write."
        )
    if hosts == 1:
        return (
            "One host: while it is down, so is the platform. If its disk is lost, so is everything since the last copy "
            "of the backups."
        )
    if len(inventory.of("data")) > 1 and monitor_is_apart(inventory):
        return (
            f"One datacenter with {hosts} hosts: the platform survives the loss of any host, and keeps every "
            "acknowledged write. It does not survive the loss of the datacenter."
        )
    if len(inventory.of("data")) > 1:
        return (
            f"One datacenter with {counted(hosts, 'host')}: every acknowledged write is on two hosts. While "
            f"{inventory.of('witness')[0].name} is down, so is the database."
        )
    return (
        f"One datacenter with {counted(hosts, 'host')}, one of them with a database: while "
        f"{inventory.of('data')[0].name} is down, so is the database."
    )


def monitor_is_apart(inventory: Inventory) -> bool:
    """Return whether the failover monitor survives the loss of a database node."""
    return not any(host.has("data") for host in inventory.of("witness"))


def check_copies(platform: Platform, inventory: Inventory, report: Report) -> None:
    """Warn if all backups are on the host that they are for."""
    if len(inventory.hosts) == 1 and platform.backups.s3 is None:
        report.warn(
            "platform_backups.s3: is missing. All backups are on the disk that they protect; set a store elsewhere "
            "(docs/how-to/backups.md)"
        )


def check_missing(inventory: Inventory, former_hosts: Iterable[str], report: Report) -> None:
    """Refuse a smaller shape than was deployed: the remaining host may not be the one with the newest data."""
    hosts = inventory.of("data", "witness")
    missing = [name for name in former_hosts if name not in inventory.members]
    if missing and len(hosts) < LARGEST_SHAPE:
        report.refuse(
            "group data",
            f"lacks {listing(missing)}, on which this platform has deployed Postgres or its failover monitor",
            "add the hosts again: a platform can grow, but not shrink. For a smaller one, create a new platform and "
            "restore a backup there",
        )
