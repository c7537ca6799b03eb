"""What the role has written for the agent, and where the files of an instance are."""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any

CONFIGURATION = Path("/etc/tandem/redis")
DATA = Path("/var/lib/tandem-redis")
RUNTIME = Path("/run/tandem-redis")


@dataclass(frozen=True)
class Instance:
    """The folders of an instance."""

    name: str
    configuration: Path
    data: Path
    runtime: Path

    @classmethod
    def named(cls, name: str) -> Instance:
        """Return an instance of this host."""
        return cls(name, CONFIGURATION / name, DATA / name, RUNTIME / name)


@dataclass(frozen=True)
class Settings:
    """`addresses`: of the data hosts. `ports`: by instance. `postgres`: libpq's parameters, without the host."""

    host: str
    addresses: dict[str, str]
    ports: dict[str, int]
    postgres: dict[str, Any]

    @classmethod
    def read(cls) -> Settings:
        """Read them. Raises OSError."""
        return cls(**json.loads((CONFIGURATION / "agent.json").read_text(encoding="utf-8")))

    @property
    def peer(self) -> str:
        """The other data host; empty without one."""
        return next((name for name in self.addresses if name != self.host), "")
