# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What a run is doing: a line at the end of a terminal's output, or a line now and then in other output."""

from __future__ import annotations

import atexit
import os
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress

CLEAR = "\r\033[2K"
INTERVAL_SECONDS = 1.0


def report_regularly(descriptor: int, text: Callable[[], str]) -> None:
    """Ask for a text every second, and write it as a line unless it is empty. Takes no lock, as `LiveLine`."""

    def run() -> None:
        with suppress(OSError):  # nobody reads any more
            while True:
                time.sleep(INTERVAL_SECONDS)
                if line := text():
                    os.write(descriptor, f"{line}\n".encode(errors="replace"))

    threading.Thread(target=run, daemon=True).start()


class LiveLine:
    """Draws the line again every second.

    Writes to the file descriptor and takes no lock of Python's streams: Ansible forks while the thread runs.
    """

    def __init__(self, descriptor: int, text: Callable[[], str]) -> None:
        self._descriptor, self._text = descriptor, text
        self._drawn = ""
        self._lock = threading.RLock()
        self._process = os.getpid()
        atexit.register(self.end)
        threading.Thread(target=self._run, daemon=True).start()

    def _run(self) -> None:
        while True:
            with self.hidden():
                pass
            time.sleep(INTERVAL_SECONDS)

    @contextmanager
    def hidden(self) -> Iterator[None]:
        """Clear the line, so that other output starts at an empty one, and draw it again afterwards."""
        if os.getpid() != self._process:
            # Workers send their output to the main process.
            yield
            return
        with self._lock:
            # Without a line, this may be where somebody types an answer.
            self._write(CLEAR if self._drawn else "")
            yield
            # The last column stays free: some terminals wrap there.
            self._drawn = self._text()[: self._columns() - 1]
            self._write(self._drawn)

    def end(self) -> None:
        """Remove the line for good."""
        if os.getpid() == self._process:
            with self._lock:
                self._text = str
                self._write(CLEAR)

    def _columns(self) -> int:
        try:
            return os.get_terminal_size(self._descriptor).columns or 80
        except OSError:
            return 80

    def _write(self, text: str) -> None:
        os.write(self._descriptor, text.encode(errors="replace"))
