# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""A lock on a host that only one deployment holds at a time. Knows nothing of Ansible.

It is a file that names its owner. The owner renews it (touch) while its run continues; without that it expires.
"""

from __future__ import annotations

import json
import time
from pathlib import Path

from . import host

LOCK = Path("/run/tandem-deployment")
GUARD = Path("/run/tandem-deployment.guard")
EXPIRY_SECONDS = 90
# The owner renews it every 20 s; a renewal may take 15 s.
SILENT_SECONDS = 40


class LockError(Exception):
    """Another deployment runs; the message contains its owner."""


def acquire(run: str, by: str, what: str, lock: Path = LOCK, guard: Path = GUARD) -> None:
    """Lock for the run with this id. Raises `LockError` when another run holds the lock."""
    with host.exclusive(guard, patience=5):
        age = _age(lock)
        if age is not None and age < EXPIRY_SECONDS:
            owner = json.loads(lock.read_text(encoding="utf-8"))
            if owner["run"] != run:
                minutes = int(time.time() - owner["since"]) // 60
                seen = f"{owner['by']} has been {owner['what']} for {minutes} min"
                raise LockError(f"{seen}. Nothing was changed. Next: {_advice(age)}")
        owner = {"run": run, "by": by, "what": what, "since": int(time.time())}
        lock.write_text(json.dumps(owner), encoding="utf-8")


def _advice(age: float) -> str:
    if age > SILENT_SECONDS:
        left = EXPIRY_SECONDS - age
        return f"run again in {left:.0f} s. That controller has not responded for {age:.0f} s; its lock expires then"
    return "wait until that run ends, or end it. Only if it hangs: tandem unlock"


def command(run: str, then: str, lock: Path = LOCK) -> str:
    """Return the shell command that renews (`touch`) or removes (`rm`) the lock if this run still holds it."""
    return f"grep -qsF {run} {lock} && {then} {lock}"


def _age(lock: Path) -> float | None:
    """Return the seconds since the lock was renewed; None if there is none."""
    try:
        return time.time() - lock.stat().st_mtime
    except FileNotFoundError:
        return None
