# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Files of services on a host: manifests, revisions, units. Knows nothing of Ansible."""

from __future__ import annotations

import fcntl
import json
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, TextIO

SETTINGS = Path("/etc/tandem/services")
LOCK = Path("/run/lock/tandem-services.lock")
# Longer than the host's autoscale takes for a step: requests end (30 s), an instance stops (35 s).
PATIENCE_SECONDS = 90.0
POLL_SECONDS = 0.2


class HostError(Exception):
    """The host's files can't be used; the message contains the fix."""


def deployed() -> list[str]:
    """Return the services that were deployed to this host, by name."""
    return sorted(path.parent.name for path in SETTINGS.glob("*/manifest.json"))


def manifest(service: str) -> dict[str, Any]:
    """Return the last deployed manifest of a service. Raises `HostError` if there is none."""
    try:
        found: dict[str, Any] = json.loads((SETTINGS / service / "manifest.json").read_text(encoding="utf-8"))
    except FileNotFoundError:
        known = ", ".join(deployed()) or "none"
        raise HostError(f"{service} is not deployed on this host (deployed: {known})") from None
    except ValueError as error:
        raise HostError(
            f"{service}: its manifest is not valid JSON ({error}). Next: deploy it again"
        ) from None
    return found


def unit_text(service: str, revision: str) -> str | None:
    """Return the unit template of a revision, a timer's unit; None when the host does not have it."""
    return read_text(SETTINGS / service / "revisions" / revision / "unit")


def command_text(service: str, revision: str) -> str | None:
    """Return the unit for single commands of a revision, None when the host does not have it."""
    return read_text(SETTINGS / service / "revisions" / revision / "command")


def timer_text(service: str, revision: str) -> str | None:
    """Return the timer of a revision, None when the host does not have it."""
    return read_text(SETTINGS / service / "revisions" / revision / "timer")


def write_port(service: str, revision: str, number: int, port: int) -> None:
    """Tell an instance of a revision its port. Raises `OSError`."""
    path = SETTINGS / service / "revisions" / revision / f"instance-{number}"
    path.write_text(f"PORT={port}\n", encoding="utf-8")
    path.chmod(0o644)


def read_text(path: Path) -> str | None:
    """Return a file's text, None when there is no such file."""
    try:
        return path.read_text(encoding="utf-8")
    except FileNotFoundError:
        return None


@contextmanager
def exclusive(path: Path = LOCK, patience: float = PATIENCE_SECONDS) -> Iterator[None]:
    """Keep a second run from changing instances at the same time. Raises `HostError` after `patience` seconds."""
    deadline = time.monotonic() + patience
    with path.open("w") as stream:
        while not _locked(stream):
            if time.monotonic() >= deadline:
                raise HostError("another run changes instances on this host. Next: wait for it, run again")
            time.sleep(POLL_SECONDS)
        yield


def _locked(stream: TextIO) -> bool:
    try:
        fcntl.flock(stream, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True
