# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The settings for the runner on a host, of timers and of processes for one host (roles/service/files/timer_runner)."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from ..model.catalog.schedules import with_zone

# The shortest lease: a renewal every sixth of it, a few failed ones, and the time to end a job, must fit in.
SHORTEST_LEASE = 20
ANALYZE = "/usr/bin/systemd-analyze"  # by which the runner reads the calendar


@dataclass(frozen=True)
class Times:
    """Seconds: how long a lease lasts without renewal, and how long after its moment a run may begin."""

    lease: int = 60
    grace: int = 300


def calendar(view: Mapping[str, Any]) -> str:
    """Return the schedule of a timer's view, with its time zone."""
    return with_zone(str(view["schedule"]["calendar"]))


def plan(
    view: Mapping[str, Any],
    command: list[str],
    times: Times,
    host_program: Callable[[str], list[str]] = lambda name: [name],
) -> dict[str, Any]:
    """Return the runner's file: without a lease the entry has one host, or every host runs the job.

    `host_program`: returns how a program of the host is started where the job runs.
    """
    schedule, lease = view["schedule"], view.get("lease")
    analyze = host_program(ANALYZE)
    leased = schedule["run_on"] == "one_host" and (view["database"] is not None or lease is not None)
    return {
        "job": view["name"],
        "calendar": calendar(view),
        "command": command,
        "catch_up": schedule["missed"] == "run",
        "timeout_seconds": schedule["timeout_s"],
        "grace_seconds": times.grace,
        "lease_seconds": times.lease if leased else None,
        **({"dsn": lease["dsn"]} if lease else {}),
        **({"analyze": analyze} if analyze != [ANALYZE] else {}),
    }


def one_host_plan(view: Mapping[str, Any], command: list[str], times: Times) -> dict[str, Any]:
    """Return the runner's file for a process that always runs on one host."""
    return {
        "job": view["name"],
        "command": [word.replace("${INSTANCE}", "1") for word in command],
        "dsn": view["lease"]["dsn"],
        "lease_seconds": times.lease,
    }
