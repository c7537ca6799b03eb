# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Grafana: dashboards for operators, one in each datacenter."""

from __future__ import annotations

from ..component import Certificate, Component, Listener, Model, on
from ..model.platform.grafana import RepositoryView, repository_view
from ..model.project_files import absolute


def dashboards_view(model: Model) -> list[str]:
    """Return the files of the dashboards that the inventory adds."""
    return [absolute(model.platform.project_dir, path) for path in model.platform.dashboards]


def grafana_repository_view(model: Model) -> RepositoryView | None:
    """Return Grafana's package repository, if the inventory asks for it and has metrics."""
    platform = model.platform
    return (
        repository_view(platform.grafana, platform.logs.store)
        if platform.grafana and platform.observability
        else None
    )


COMPONENT = Component(
    name="grafana",
    title="Grafana",
    runs_on=on("obs"),
    listeners=(Listener("web", 3000, operators=True),),
    passwords=lambda model: [
        f"grafana/{kind}/{host.name}"
        for host in model.inventory.of("obs")
        for kind in ("admin", "secret_key")
    ],
    certificates=(Certificate("grafana", reload=("grafana-server.service",)),),
    views={"dashboards": dashboards_view, "grafana_repository": grafana_repository_view},
)
