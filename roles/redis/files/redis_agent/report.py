"""The state of the instances, for `tandem status`, deployments and Prometheus."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from dataclasses import asdict, dataclass
from pathlib import Path

from .local import replica_offset
from .rules import Notes, Row, Server

FOLDER = Path("/run/tandem-redis-agent")


@dataclass
class State:
    """An instance on this host.

    `copies`: the number of data hosts. `role`: `primary` takes writes, `replica` gets them, `waiting` does neither.
    `synced`: of its row. `complete`: of its notes. `behind_bytes`: what its replica lacks; None without one.
    """

    copies: int
    problem: str
    role: str = "down"
    synced: bool = False
    complete: bool = False
    used_bytes: int = 0
    max_bytes: int = 0
    evicts: bool = False
    behind_bytes: int | None = None
    behind_seconds: int = 0

    def update(self, server: Server, row: Row | None, notes: Notes, info: Mapping[str, str]) -> None:
        """Take over what the agent has seen."""
        if server.is_primary and (server.works_alone or server.has_replica):
            self.role = "primary"
        else:
            self.role = "replica" if server.link == "up" else "waiting"
        if row and row.epoch >= notes.epoch:
            self.synced = row.synced
        self.complete = notes.complete
        if (acknowledged := replica_offset(info)) is not None:
            self.behind_bytes = int(info["master_repl_offset"]) - acknowledged
            self.behind_seconds = int(server.behind)
        self.used_bytes = int(info["used_memory"]) - int(info["mem_not_counted_for_evict"])
        self.max_bytes, self.evicts = int(info["maxmemory"]), info["maxmemory_policy"] != "noeviction"


def metrics(states: Mapping[str, State], at: float) -> Iterator[str]:
    """Return lines for the node exporter. `at`: in seconds since 1970."""
    yield f"tandem_redis_checked_timestamp_seconds {at:.0f}"
    for name, state in states.items():
        values: dict[str, int] = {"primary": state.role == "primary"}
        if state.copies > 1:
            values["synced"] = state.synced and state.complete and state.role in ("primary", "replica")
        if state.behind_bytes is not None:
            values["replica_behind_bytes"] = state.behind_bytes
            values["replica_behind_seconds"] = state.behind_seconds
        if state.max_bytes:
            values |= {"used_bytes": state.used_bytes, "max_bytes": state.max_bytes, "evicts": state.evicts}
        yield from (f'tandem_redis_{key}{{service="{name}"}} {int(value)}' for key, value in values.items())


def write(states: Mapping[str, State], at: float) -> None:
    """Replace both files. `at`: when the agent began to look, in seconds since 1970. Raises OSError."""
    texts = {
        "status.json": json.dumps(
            {"at": at, "instances": {name: asdict(one) for name, one in states.items()}}
        ),
        "redis.prom": "".join(f"{line}\n" for line in metrics(states, at)),
    }
    for name, text in texts.items():
        temporary = FOLDER / "new"
        temporary.write_text(text, encoding="utf-8")
        temporary.chmod(0o644)
        temporary.replace(FOLDER / name)
