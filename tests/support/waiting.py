"""Waiting for something that a host does by itself."""

from __future__ import annotations

import time
from collections.abc import Callable


def wait(condition: Callable[[], object], seconds: float = 10, what: str = "a condition") -> None:
    """Wait until something holds. Raises AssertionError after `seconds`, with `what` was awaited."""
    end = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < end, f"waited {seconds:g} s for {what}"
        time.sleep(0.3)
