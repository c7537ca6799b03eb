# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The nodes of the database in plain words. Pure functions of what the failover monitor knows."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...module_utils.postgres.cluster import PRIORITY, Node

NOT_REACHED = "docs/runbooks/PostgresStateNotReached.md"
ONE_NODE = "docs/runbooks/PostgresOneNodeOnly.md"
# By the state of a node that is not `ok`: its words, and the page that helps.
STATES = {
    "unreachable": ("does not answer the failover monitor", ONE_NODE),
    "unchecked": ("has not been checked by the failover monitor yet", NOT_REACHED),
    "catching_up": ("is catching up with the primary", ONE_NODE),
    "changing": ("is changing its role", NOT_REACHED),
    "no_standby": ("accepts writes without a standby", ONE_NODE),
    "maintenance": ("is in maintenance", ONE_NODE),
    "not_ready": ("is not ready", NOT_REACHED),
    "not_promotable": ("can't become the primary", "docs/explanation/stall-guard.md"),
    "other_settings": (
        "has other settings for failovers than a deployment gives it",
        "docs/how-to/postgres.md",
    ),
}
AT_REST = {"primary": "ok", "single": "ok", "secondary": "ok", "wait_primary": "no_standby"}


def nodes(monitor: Mapping[str, Any]) -> list[dict[str, str]]:
    """Return name, role and state of each node, the primary first."""
    members = sorted((Node(**member) for member in monitor["members"]), key=lambda node: not node.leads)
    return [
        {"name": node.name, "role": "primary" if node.leads else "standby", "state": _state(node)}
        for node in members
    ]


def _state(node: Node) -> str:
    if node.health != 1:
        return "unreachable" if node.health == 0 else "unchecked"
    if "catchingup" in (node.reported, node.goal):
        return "catching_up"
    if not node.at_rest:
        return "changing"
    state = AT_REST.get(node.reported, "maintenance" if node.reported == "maintenance" else "not_ready")
    if state != "ok" or (node.priority == PRIORITY and node.quorum):
        return state
    return "not_promotable" if node.priority == 0 and not node.leads else "other_settings"


def in_short(monitor: Mapping[str, Any]) -> str:
    """Return the line of the database in `tandem status`."""
    parts = [] if monitor["primary"] else ["NO PRIMARY"]
    for node in nodes(monitor):
        well = " is in sync" if node["role"] == "standby" and not monitor["problems"] else ""
        state = f" {STATES[node['state']][0]}" if node["state"] in STATES else well
        parts.append(f"{node['role']} {node['name']}{state}")
    return "; ".join(parts)


def problems(monitor: Mapping[str, Any]) -> list[str]:
    """Return what is wrong; nothing if the module has found no problem."""
    if not monitor["problems"]:
        return []
    found = [] if monitor["primary"] else ["no node accepts writes (docs/runbooks/PostgresNoPrimary.md)"]
    found += [
        "{} {} ({})".format(node["name"], *STATES[node["state"]])
        for node in nodes(monitor)
        if node["state"] in STATES
    ]
    return found or [f"it has no standby that is in sync ({ONE_NODE})"]
