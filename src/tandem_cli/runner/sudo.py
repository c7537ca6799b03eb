"""The password of sudo on the hosts. It is asked once, also by commands that run several playbooks."""

from __future__ import annotations

import os
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path

import click

MISSING = b"Missing sudo password"


@cache
def ask() -> str:
    """Return the password."""
    return str(click.prompt("Password for sudo on the hosts", hide_input=True, err=True))


def is_known() -> bool:
    """Return whether the password was entered."""
    return ask.cache_info().currsize > 0


def should_ask(log: Path, start: int) -> bool:
    """Return whether a run has failed for lack of it, and somebody can enter it. `start`: its first byte in the log."""
    return not is_known() and sys.stdin.isatty() and log.is_file() and MISSING in log.read_bytes()[start:]


@contextmanager
def arguments(wanted: bool) -> Iterator[list[str]]:
    """Return the arguments that give the password to ansible-playbook: a file that only its user can read."""
    if not wanted and not is_known():
        yield []
        return
    with tempfile.NamedTemporaryFile(
        "w", prefix="tandem-", dir=os.environ.get("XDG_RUNTIME_DIR") or None
    ) as file:
        file.write(ask())
        file.flush()
        yield [f"--become-password-file={file.name}"]
