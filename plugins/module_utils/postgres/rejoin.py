# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Register a running node at a new, empty monitor, without a restart of Postgres.

The first node that registers becomes the primary, so that must be the one that is the primary.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Mapping, Sequence
from typing import Any

from . import cluster, host
from .node import Here

PG_AUTOCTL = "/usr/bin/pg_autoctl"
RECOVERY_SQL = "select pg_is_in_recovery()"
DISABLED = "PG_AUTOCTL_DISABLED"  # in place of the monitor's address
STREAMING_S = 30
REPORT_S = 5  # a keeper reports every second
SENDER_SQL = "select sender_host from pg_stat_wal_receiver where status = 'streaming'"
REMOVE_SQL = "select pgautofailover.remove_node(%s, %s, true)"


def refusal(here: Here, nodes: Sequence[cluster.Node], in_recovery: bool, sender: str | None) -> str | None:
    """Return why this node must not be registered now, or None.

    `nodes` are those that the monitor knows, `sender` is the address from which a standby receives the writes.
    """
    if not in_recovery:
        if nodes:
            return f"{here.name} is no standby, but the monitor already knows {nodes[0].describe()}"
        # An interrupted run has already checked it.
        problems = [] if has_left(here) else here.replication_problems()
        return problems[0] if problems else None
    chief = cluster.leader(nodes)
    if chief is None:
        return "the monitor does not know the primary yet"
    if chief.host != sender:
        return f"{here.name} does not receive the writes of {chief.name}"
    return None


def has_left(here: Here) -> bool:
    """Whether the keeper has no monitor any more."""
    path = host.HOME / ".config/pg_autoctl" / here.data_directory.lstrip("/") / "pg_autoctl.cfg"
    return DISABLED in path.read_text(encoding="utf-8")


def commands(here: Here, in_recovery: bool, monitor_uri: str) -> list[list[str]]:
    """Return the commands that register the node."""
    alone = [] if in_recovery else [["do", "fsm", "assign", "single"]]
    steps = [["disable", "monitor", "--force"], *alone, ["enable", "monitor", monitor_uri]]
    return [[PG_AUTOCTL, *words, "--pgdata", here.data_directory] for words in steps]


def wait_for_report(here: Here, environment: Mapping[str, str], timeout_s: float) -> None:
    """Wait until the keeper reports to the monitor, and reload it while it does not. Raises HostError.

    A keeper forgets a SIGHUP that arrives while it handles the one before: it would stay without a monitor, and a new
    standby would wait for it without end.
    """
    started = time.monotonic()

    def has_reported() -> bool | None:
        waited = time.monotonic() - started
        return any(node.name == here.name and node.age < waited for node in here.nodes()) or None

    while not host.wait_for(has_reported, REPORT_S):
        if time.monotonic() - started > timeout_s:
            raise host.HostError(
                f"The keeper of {here.name} does not report to the monitor. Next: read `journalctl -u {here.unit}` "
                "there, and run this again"
            )
        host.run([PG_AUTOCTL, "reload", "--pgdata", here.data_directory], environment)


def register(here: Here, primary: bool, monitor_uri: str, timeout_s: float, predict: bool) -> bool:
    """Register this node, if the monitor does not know it; return whether that was (or would be) a change.

    `primary`: do nothing on a standby. Raises HostError, before anything is changed if the state does not allow it.
    """
    known = here.nodes()
    nodes = [node for node in known if node.name != here.name]
    unfinished = [node for node in known if node.name == here.name]  # an interrupted run registered it
    environment = host.environment(here.tls, f"/run/{here.unit}") | {"PG_AUTOCTL_DEBUG": "1"}
    if unfinished and not has_left(here):
        # A stopped node does not report either; a later task starts it.
        silent = unfinished[0].health == 1 and unfinished[0].age > REPORT_S
        if silent and not predict:
            wait_for_report(here, environment, timeout_s)
        return silent
    in_recovery = bool(here.ask(RECOVERY_SQL)[0][0])
    if primary and in_recovery:
        return False
    senders: list[tuple[Any, ...]] | None = None
    if in_recovery:
        senders = host.wait_for(lambda: here.ask(SENDER_SQL) or None, STREAMING_S)
    reason = refusal(here, nodes, in_recovery, senders[0][0] if senders else None)
    if reason:
        raise host.HostError(
            f"{here.name} can't be registered at the new monitor: {reason}. Nothing was changed here."
        )
    if predict:
        return True
    for node in unfinished:
        here.ask_monitor(REMOVE_SQL, (node.host, node.port))
    *prepare, enable = commands(here, in_recovery, monitor_uri)
    for command in prepare:
        with contextlib.suppress(
            host.HostError
        ):  # done by an interrupted run; the last command fails otherwise
            host.run(command, environment)
    host.run(enable, environment, timeout_s)
    wait_for_report(here, environment, timeout_s)
    return True
