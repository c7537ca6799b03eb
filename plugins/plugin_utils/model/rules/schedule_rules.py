# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Rules for timers, and for programs that have a schedule of their own."""

from __future__ import annotations

from ...problems import Report, shown
from ..catalog.entries import Catalog
from ..catalog.schedules import Calendar
from ..platform.inventory import Inventory
from .celery_rules import check_schedulers


def check_schedules(catalog: Catalog, inventory: Inventory, calendar: Calendar, report: Report) -> None:
    """Refuse schedules that systemd can't read; warn of schedulers that run more than once."""
    check_schedulers(catalog, inventory, report)
    for name, entry in catalog.entries.items():
        if entry.schedule is None:
            continue
        problem = calendar(entry.schedule)
        if problem is not None:
            report.refuse(
                catalog.where(name, "schedule"),
                f"{shown(entry.schedule)} is no schedule of systemd: {problem}",
                'write a calendar expression, as in daily or "Mon..Fri *-*-* 09:00:00"',
            )
