# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Rules for a process of which the platform may run only one: `run_on: one_host` without a schedule."""

from __future__ import annotations

from ...problems import Report, Where
from ..catalog.service import Service


def check_one_host(service: Service, where: Where, report: Report) -> None:
    """Refuse keys with which there could be two processes, or none."""
    if service.run_on != "one_host" or service.schedule is not None:
        return
    reasons = {
        "port": (service.port is not None, "requests would reach only one host", "a part with this command"),
        "instances": (service.instances > 1, "there is one process on the whole platform", ""),
        "autoscale": (service.autoscale is not None, "there is one process on the whole platform", ""),
        "manager": (
            service.manager != "systemd",
            "only systemd ends everything that a killed process has left",
            "",
        ),
        "restart": (
            service.restart not in ("always", "unless-stopped"),
            "another host continues when the process ends",
            "",
        ),
    }
    for key, (refused, reason, instead) in reasons.items():
        if refused:
            fix = f"remove {key}, or move run_on to {instead}" if instead else f"remove {key}"
            report.refuse(where(key), f"can't be combined with run_on: one_host: {reason}", fix)
    if any(consumption.per == "site" for consumption in service.consumes.values()):
        report.refuse(
            where("consumes"),
            "can't be combined with run_on: one_host: each site has a queue, and in one of them nobody would consume",
            "remove per: site, or run_on",
        )
