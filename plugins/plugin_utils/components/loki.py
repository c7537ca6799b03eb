# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Loki: the log store of installations that use Grafana's package repository."""

from __future__ import annotations

from ..component import Certificate, Component, Listener
from ..model.platform.inventory import CLASSES
from .logs import LOKI_PORT, stores_logs

COMPONENT = Component(
    name="loki",
    title="Loki",
    runs_on=stores_logs("loki"),
    listeners=(Listener("web", LOKI_PORT, {"promtail": CLASSES, "grafana": ("obs",)}, job="loki"),),
    certificates=(Certificate("loki", reload=("tandem-loki.service",)),),
)
