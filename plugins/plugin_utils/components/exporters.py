# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Prometheus exporters from Debian: for hosts, Postgres, NGINX and Valkey, and for probes of the edges."""

from __future__ import annotations

from collections.abc import Iterator

from ..component import EVERY_OBSERVED_HOST, Certificate, Component, Listener, Model, TargetView, on, target
from ..model.platform.inventory import Host
from .valkey import COMPONENT as VALKEY

SCRAPERS = {"metrics": ("obs",)}
NODE_PORT = 9100
UNITS, COLLECTOR = "node-units", "systemd"
"""Job and collector of the states of units, which are scraped less often: each unit costs systemd two calls."""


def exporters_view(host: Host, model: Model) -> list[str]:
    """Return the exporters of a host."""
    return [listener.name for listener in COMPONENT.listeners_of(host, model)]


def _targets(host: Host, _model: Model) -> Iterator[TargetView]:
    """Return the target of the states of units. Inventories can disable the collector; the label prevents alerts."""
    yield target(host, UNITS, NODE_PORT, on_demand="true") | {"params": {"collect[]": [COLLECTOR]}}


COMPONENT = Component(
    name="exporters",
    title="the Prometheus exporters",
    runs_on=EVERY_OBSERVED_HOST,
    listeners=(
        Listener("node", NODE_PORT, SCRAPERS, job="node", params={"exclude[]": [COLLECTOR]}, by_name=True),
        Listener("postgres", 9187, SCRAPERS, on=on("data"), job="postgres", by_name=True),
        Listener("nginx", 9113, SCRAPERS, on=on("edge"), job="nginx", by_name=True),
        Listener("valkey", 9121, SCRAPERS, on=VALKEY.runs_on, job="valkey"),
        Listener("blackbox", 9115, on=on("obs"), local=True),
    ),
    # The certificate is also that of Prometheus as a client.
    certificates=(Certificate("metrics", user="prometheus"),),
    targets=_targets,
    jobs=("blackbox", UNITS),
    host_views={"exporters": exporters_view},
)
