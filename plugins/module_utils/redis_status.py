# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What the agent of Redis on this host reports (roles/redis/files/redis_agent/report.py)."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

ADMIN = "/usr/lib/tandem/redis_agent/admin"
STATUS = Path("/run/tandem-redis-agent/status.json")
DATA = Path("/var/lib/tandem-redis")
# Without Postgres, the agent needs some seconds for each report.
OLDEST_SECONDS = 20
NO_AGENT = "the agent does not work; see journalctl -u tandem-redis-agent"

State = Mapping[str, Any]


def is_served(state: State) -> bool:
    """Return whether a copy takes writes, or gets them from its primary."""
    return state["role"] in ("primary", "replica")


def is_synced(state: State) -> bool:
    """Return whether an instance is served, and would be after the loss of a host, if there are two."""
    return is_served(state) and bool(state["copies"] == 1 or (state["synced"] and state["complete"]))


GOALS: dict[str, tuple[Callable[[State], bool], str]] = {
    "served": (is_served, "it has no primary"),
    "synced": (is_synced, "it has no current replica"),
    "primary": (lambda state: state["role"] == "primary", "this host does not have the primary"),
    "replica": (
        lambda state: is_synced(state) and state["role"] == "replica",
        "this host has no current replica",
    ),
}


def read(since: float, file: Path = STATUS) -> dict[str, State]:
    """Return the states by instance. Raises ValueError without a report after `since`, in seconds since 1970."""
    with suppress(FileNotFoundError):
        found = json.loads(file.read_text(encoding="utf-8"))
        if found["at"] >= since:
            return dict(found["instances"])
    raise ValueError(NO_AGENT)


def present() -> dict[str, State]:
    """Return the states by instance. Raises ValueError."""
    return read(time.time() - OLDEST_SECONDS)


def missed(states: Mapping[str, State], goal: str, names: Sequence[str]) -> list[str]:
    """Return why instances are not as a goal says; of all, without `names`."""
    holds, text = GOALS[goal]
    return [
        f"the Redis of {name}: {state['problem'] or text}"
        for name, state in states.items()
        if (name in names or not names) and (state["problem"] or not holds(state))
    ]


def wait(goal: str, names: Sequence[str], seconds: float, file: Path = STATUS) -> list[str]:
    """Wait until a new report shows a goal, and return what is missing at the end."""
    since, end = time.time(), time.monotonic() + seconds
    while True:
        try:
            problems = missed(read(since, file), goal, names)
        except ValueError as error:
            problems = [str(error)]
        if not problems or time.monotonic() > end:
            return problems
        time.sleep(0.1)
