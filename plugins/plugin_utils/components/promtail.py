# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Promtail: sends every host's logs to Loki, one process for each Loki."""

from __future__ import annotations

from collections.abc import Iterator

from ..component import Certificate, Component, Listener, Model, TargetView, target
from ..model.platform.inventory import Host
from .logs import PROMTAIL_PORT, log_hosts, sends_logs

PORT = Listener("metrics", PROMTAIL_PORT, {"metrics": ("obs",)}, last_port=PROMTAIL_PORT + 3)


def _targets(host: Host, model: Model) -> Iterator[TargetView]:
    for port, _ in zip(PORT.ports, log_hosts(model.inventory), strict=False):
        yield target(host, "promtail", port)


COMPONENT = Component(
    name="promtail",
    title="Promtail",
    runs_on=sends_logs("loki"),
    listeners=(PORT,),
    certificates=(Certificate("promtail"),),
    targets=_targets,
    jobs=("promtail",),
)
