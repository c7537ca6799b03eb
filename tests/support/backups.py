"""pgBackRest on the repository of the witness."""

from __future__ import annotations

import json
from typing import Any

from lab import Lab
from tests.support.hosts import WITNESS

PGBACKREST = ["pgbackrest", "--config=/etc/pgbackrest/repository.conf", "--stanza=tandem", "--repo=1"]


def pgbackrest(lab: Lab, *arguments: str) -> str:
    """Run a command of pgBackRest and return its output. Raises CalledProcessError if it fails."""
    return lab.run(WITNESS, [*PGBACKREST, *arguments], user="postgres", timeout=600, check=True).stdout


def backups(lab: Lab) -> list[dict[str, Any]]:
    """Return the backups as `pgbackrest info` describes them, the oldest first."""
    return list(json.loads(pgbackrest(lab, "--output=json", "info"))[0]["backup"])
