# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Rules for the key `autoscale` of an entry."""

from __future__ import annotations

from ...problems import Report, Where
from ..catalog.service import Service


def check_autoscale(service: Service, where: Where, report: Report) -> None:
    """Refuse bounds that exclude each other, a metric that the entry does not have, and keys in its way."""
    autoscale = service.autoscale
    if autoscale is None:
        return
    if autoscale.min > autoscale.max:
        report.refuse(
            where("autoscale", "min"),
            f"{autoscale.min} is more than max, {autoscale.max}",
            "write at most max",
        )
    if service.schedule is not None:
        report.refuse(
            where("autoscale"),
            "can't be combined with schedule: a timer has one run at a time on a host",
            "remove autoscale or schedule",
        )
        return
    if "instances" in service.model_fields_set:
        report.refuse(
            where("instances"),
            "can't be combined with autoscale",
            "remove instances; min and max are its bounds",
        )
    if service.manager == "supervisord":
        report.refuse(
            where("autoscale"),
            "needs manager: systemd, which starts and stops single instances with limits of their own",
            "write manager: systemd, or replace autoscale by instances",
        )
    _check_metric(autoscale.metric, service, where, report)


def _check_metric(metric: str, service: Service, where: Where, report: Report) -> None:
    if metric == "queue_length" and not service.consumes:
        report.refuse(
            where("autoscale", "metric"),
            "queue_length needs consumes: the entry has no queue",
            "add consumes, or write metric: request_rate for a service with a port",
        )
    elif metric == "queue_length" and service.command and service.command[0].startswith("/"):
        report.refuse(
            where("autoscale", "metric"),
            "queue_length needs a console script of the app, but command is an absolute path",
            "let command begin with a console script that has the command queue-length",
        )
    if metric == "request_rate" and service.port is None:
        report.refuse(
            where("autoscale", "metric"),
            "request_rate needs a port: the entry receives no requests",
            "write metric: queue_length for an entry that consumes, or replace autoscale by instances",
        )
