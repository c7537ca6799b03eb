# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Alertmanager: one on each observing host; together they send each alert once."""

from __future__ import annotations

from typing import TypedDict

from ..component import Certificate, Component, Listener, Model, on
from ..model.platform.alerts import Hook, Objectives
from ..model.project_files import absolute
from ..model.schema import Dumped

PORT = 9093


class ManagerView(TypedDict):
    """An Alertmanager."""

    host: str
    address: str
    url: str


class HookView(TypedDict):
    """A receiver over HTTP. `token_file` is on the controller."""

    url: str
    token_file: str | None


class AlertsView(TypedDict):
    """The Alertmanagers and their receivers. `rules`: a rule file for Prometheus."""

    managers: list[ManagerView]
    email: Dumped | None
    webhook: HookView | None
    dead_man: HookView | None
    rules: dict[str, object]


def alerts_view(model: Model) -> AlertsView:
    """Return the Alertmanagers (one on each host of `obs`), receivers with full paths, and rules with objectives."""
    alerts, project = model.platform.alerts, model.platform.project_dir
    observers = model.inventory.of("obs")
    email = alerts.email.model_dump() if alerts.email else None
    if email and email["password_file"]:
        email["password_file"] = absolute(project, email["password_file"])
    return {
        "managers": [
            {"host": host.name, "address": host.address, "url": f"https://{host.name}:{PORT}"}
            for host in observers
        ],
        "email": email,
        "webhook": _hook(alerts.webhook, project),
        "dead_man": _hook(alerts.dead_man, project),
        "rules": objective_rules(alerts.objectives),
    }


def objective_rules(objectives: Objectives) -> dict[str, object]:
    """Return a rule file for Prometheus with the objectives, as shares and seconds, for the other rules."""
    values = {
        "availability": round(objectives.availability / 100, 8),
        "latency": round(objectives.latency / 100, 8),
        "latency_seconds": objectives.latency_seconds,
    }
    rules = [
        {"record": "tandem_objective", "labels": {"objective": name}, "expr": f"vector({value!r})"}
        for name, value in values.items()
    ]
    return {"groups": [{"name": "objectives of the inventory", "rules": rules}]}


def _hook(hook: Hook | None, project: str) -> HookView | None:
    if hook is None:
        return None
    token = hook.token_file
    return {"url": hook.url, "token_file": absolute(project, token) if token else None}


COMPONENT = Component(
    name="alertmanager",
    title="Alertmanager",
    runs_on=on("obs"),
    packages=("prometheus-alertmanager",),
    listeners=(
        Listener(
            "web", PORT, {"metrics": ("obs",), "alertmanager": ("obs",)}, job="alertmanager", by_name=True
        ),
        Listener("cluster", 9094, {"alertmanager": ("obs",)}, by_name=True),
    ),
    certificates=(Certificate("alertmanager", reload=("tandem-alertmanager.service",)),),
    views={"alerts": alerts_view},
)
