# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Prometheus: one on each observing host, which scrapes every host."""

from __future__ import annotations

from pathlib import Path
from typing import TypedDict

from ..component import Component, Listener, Model, on
from ..model.platform.parameters import check_parameters
from ..model.project_files import absolute
from ..model.schema import Dumped
from ..problems import Report

ROLES = Path(__file__).parents[3] / "roles"
# Flags that an inventory can't set, and what to do instead.
MANAGED = {
    r"storage\.tsdb\.retention\S*": "set platform_prometheus.retention_time or platform_prometheus.retention_size",
    r"(config|storage\.agent)\.\S+|storage\.tsdb\.path|enable-feature .*\bagent\b.*": "remove it: the role sets "
    "the paths, and a Prometheus in agent mode evaluates no alerts",
    r"web\.(?!max-connections|read-timeout)\S+": "remove it: only the platform's scrapers and Grafana may connect",
}


class PrometheusView(TypedDict):
    """The settings of Prometheus. `rule_files` are on the controller."""

    retention_time: str
    retention_size: str
    scrape_configs: list[Dumped]
    remote_write: list[Dumped]
    rule_files: list[str]
    flags: list[str]
    runbooks_url: str


def prometheus_view(model: Model) -> PrometheusView:
    """Return what the inventory says about Prometheus, and the controller's paths of all further rule files."""
    settings = model.platform.prometheus
    return {
        "retention_time": settings.retention_time,
        "retention_size": settings.retention_size,
        "scrape_configs": settings.scrape_configs,
        "remote_write": settings.remote_write,
        "rule_files": [
            *(absolute(model.platform.project_dir, path) for path in settings.rule_files),
            *(str(ROLES / item.alerts) for item in model.components if item.alerts and _runs(item, model)),
        ],
        "flags": [_flag(name, value) for name, value in ({"log.level": "warn"} | settings.flags).items()],
        "runbooks_url": settings.runbooks_url,
    }


def _runs(component: Component, model: Model) -> bool:
    return any(component.runs_on(host, model) for host in model.inventory.hosts.values())


def _flag(name: str, value: object) -> str:
    if isinstance(value, bool):
        return f"--{name}" if value else f"--no-{name}"
    return f"--{name}={value}"


def _check(model: Model, report: Report) -> None:
    check_parameters("platform_prometheus.flags", model.platform.prometheus.flags, MANAGED, report)


COMPONENT = Component(
    name="prometheus",
    title="Prometheus",
    runs_on=on("obs"),
    packages=("prometheus", "promtool"),
    listeners=(
        Listener("web", 9090, {"metrics": ("obs",), "grafana": ("obs",)}, job="prometheus", by_name=True),
    ),
    views={"prometheus": prometheus_view},
    check=_check,
)
