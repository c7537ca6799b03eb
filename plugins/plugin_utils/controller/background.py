# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""A process that continues when the playbook that has started it ends."""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import os
import signal
from collections.abc import Callable
from typing import Any


def start(work: Callable[[], None]) -> None:
    """Do some work in a new process."""
    if os.fork():
        return
    try:
        _detach()
        work()
    finally:
        os._exit(0)


def succeeds(work: Callable[[], object], seconds: int) -> bool:
    """Return whether a part of such work ends within this time, and without an exception."""
    signal.alarm(seconds)
    try:
        work()
    except Exception:
        return False
    finally:
        signal.alarm(0)
    return True


def _detach() -> None:
    """Leave the session, the output and the signals of the playbook. SIGALRM raises `TimeoutError` from now on."""
    from ansible.utils.display import Display

    os.setsid()
    nothing = os.open(os.devnull, os.O_RDWR)
    for descriptor in (0, 1, 2):
        os.dup2(nothing, descriptor)
    # Messages would go to the playbook, which ends earlier.
    display = Display()
    display.verbosity = display.log_verbosity = -1
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.SIG_DFL)
    signal.signal(signal.SIGALRM, _time_out)


def _time_out(*_: Any) -> None:
    raise TimeoutError
