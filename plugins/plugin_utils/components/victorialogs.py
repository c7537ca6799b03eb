# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""VictoriaLogs: a log store in each datacenter, behind HAProxy, which checks certificates and the operators' login."""

from __future__ import annotations

from collections.abc import Iterator

from ..component import Certificate, Component, Listener, Model, TargetView, target
from ..model.platform.inventory import CLASSES, Host
from .logs import VICTORIALOGS_PORT, log_hosts, stores_logs

JOB = "victorialogs"


def _targets(host: Host, _model: Model) -> Iterator[TargetView]:
    """The label prevents alerts while no package and no archive of VictoriaLogs is available; LogStoreDown remains."""
    yield target(host, JOB, VICTORIALOGS_PORT, on_demand="true")


def _passwords(model: Model) -> list[str]:
    """Return the secret of each log store."""
    hosts = log_hosts(model.inventory) if model.platform.logs.store == "victorialogs" else []
    return [f"victorialogs/{host.name}" for host in hosts]


COMPONENT = Component(
    name="victorialogs",
    title="VictoriaLogs",
    runs_on=stores_logs("victorialogs"),
    listeners=(
        Listener("web", VICTORIALOGS_PORT, {"journal-upload": CLASSES}, operators=True),
        Listener("server", 9429, local=True),
    ),
    targets=_targets,
    jobs=(JOB,),
    certificates=(Certificate("victoria-logs", reload=("tandem-victoria-logs-proxy.service",)),),
    reserved_names=("victoria-logs",),
    passwords=_passwords,
)
