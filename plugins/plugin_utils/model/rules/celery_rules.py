# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""A notice for Celery's scheduler on several hosts: each one would send every task."""

from __future__ import annotations

from ...problems import Report
from ..catalog.celery_commands import celery_scheduler
from ..catalog.entries import Catalog
from ..platform.inventory import Inventory


def check_schedulers(catalog: Catalog, inventory: Inventory, report: Report) -> None:
    """Warn of Celery's scheduler on several hosts: each sends every task."""
    for name, service in catalog.services.items():
        copies = len(inventory.in_group(service.hosts)) * service.instances
        if copies < 2 or service.run_on == "one_host" or service.schedule is not None:
            continue
        kind = celery_scheduler(service.command or ())
        many = f"is Celery's scheduler and runs {copies} times, so every task is sent {copies} times"
        if kind == "beat":
            report.warn(f"{catalog.where(name)}: celery beat {many}. Add run_on: one_host")
        elif kind == "worker":
            report.warn(
                f"{catalog.where(name)}: celery worker with --beat {many}. Remove the option, and add an entry with "
                f"part_of: {catalog.service_of(name)}, the command celery beat and run_on: one_host"
            )
