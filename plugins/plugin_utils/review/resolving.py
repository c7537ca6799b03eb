# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Look up public names from the controller."""

from __future__ import annotations

import socket
import threading
import time
from collections.abc import Iterable

from ..model.names import example

SECONDS = 3


def resolve(names: Iterable[str]) -> dict[str, list[str]]:
    """Return the IPv4 addresses of each name; none if it has no answer in time."""
    found: dict[str, list[str]] = {name: [] for name in names}

    def look_up(name: str) -> None:
        try:
            found[name] = sorted(socket.gethostbyname_ex(example(name))[2])
        except OSError:
            return

    # The resolver has no time limit, and nothing waits for these threads at the end.
    threads = [threading.Thread(target=look_up, args=(name,), daemon=True) for name in found]
    for thread in threads:
        thread.start()
    end = time.monotonic() + SECONDS
    for thread in threads:
        thread.join(max(0, end - time.monotonic()))
    return dict(found)
