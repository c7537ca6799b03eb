"""Playbooks with variables that a test adds to the lab's inventory."""

from __future__ import annotations

import json
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from tests.support.playbook import Run, playbook


@dataclass
class Overrides:
    """`services`: entries for `services_override`. `variables`: other ones. `logs`: the folder for the outputs."""

    logs: Path
    services: dict[str, Any]
    variables: dict[str, Any] = field(default_factory=dict)

    def attempt(self, name: str, **given: Any) -> Run:
        """Run a playbook with these and further variables; it may fail."""
        variables = json.dumps({**self.variables, "services_override": self.services, **given})
        log = self.logs / f"{len(list(self.logs.glob('*.log'))) + 1:02}-{name}.log"
        done = playbook(f"playbooks/{name}.yml", "-e", variables, log=log)
        print(f"{log.name}: {done.seconds:.0f} s")
        return done

    def run(self, name: str, **given: Any) -> Run:
        """Run a playbook with these and further variables; it must succeed."""
        done = self.attempt(name, **given)
        assert done.rc == 0, done.output[-6000:]
        return done

    def check_unchanged(self) -> None:
        """Deploy again; that must change nothing."""
        again = self.run("site")
        assert not again.hosts_changed, again.changed_tasks()
