"""Press Ctrl-C while a command deploys."""

from __future__ import annotations

import os
import signal
import subprocess
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

SECONDS_AFTER = 5
TIMEOUT = 900


def run_until(command: Sequence[str], log: Path, play: str | None = None, **options: Any) -> int:
    """Run a command and return its exit code. Press Ctrl-C some seconds after `play` has ended.

    `options` go to `subprocess.Popen`.
    """
    with log.open("w") as output:
        # A terminal sends the signal to the whole process group.
        process = subprocess.Popen(
            command,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
            start_new_session=True,
            **options,
        )
        end = time.monotonic() + TIMEOUT
        while process.poll() is None and time.monotonic() < end:
            if play and play in log.read_text():
                time.sleep(SECONDS_AFTER)
                break
            time.sleep(0.2)
        if process.poll() is None:
            os.killpg(process.pid, signal.SIGINT)
        return process.wait(60)
