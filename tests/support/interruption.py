"""Press Ctrl-C while a command deploys, or kill it."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import tempfile
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

SECONDS_AFTER = 5
TIMEOUT = 900
TASK = re.compile(r"TASK \[(.*)\] ")


def run_until(command: Sequence[str], log: Path, play: str | None = None, **options: Any) -> int:
    """Run a command and return its exit code. Press Ctrl-C some seconds after `play` has ended.

    Raises AssertionError if the command ends before. `options` go to `subprocess.Popen`.
    """
    # Only Ansible's log has all plays.
    logged = log.with_suffix(".ansible.log")
    logged.write_text("")
    options["env"] = {**options.get("env", os.environ), "ANSIBLE_LOG_PATH": str(logged)}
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
            if play and has_ended(play, logged.read_text()):
                time.sleep(SECONDS_AFTER)
                break
            time.sleep(0.2)
        if process.poll() is None:
            os.killpg(process.pid, signal.SIGINT)
        code = process.wait(60)
    assert not play or has_ended(play, logged.read_text()), log.read_text()[-4000:]
    return code


def has_ended(play: str, logged: str) -> bool:
    """Return whether Ansible's log has a play with tasks, and another play after it."""
    plays = logged.split("PLAY [")[1:]
    ran = [number for number, text in enumerate(plays) if text.startswith(f"{play}]") and TASK.search(text)]
    return bool(ran) and not all(text.startswith(f"{play}]") for text in plays[ran[0] :])


def kill_at_task(command: Sequence[str], log: Path, number: int, **options: Any) -> str | None:
    """Kill a command with all its processes when Ansible logs the start of its task with this number.

    Returns the name of the task; None if the command has succeeded before. `options` go to `subprocess.Popen`.
    """
    log.write_text("")
    with tempfile.TemporaryFile("w+") as output, log.open() as logged:
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, **options)
        text = ""
        while process.poll() is None:
            text += logged.read()
            if len(tasks := TASK.findall(text)) >= number:
                for pid in _family(process.pid):
                    with suppress(ProcessLookupError):
                        os.kill(pid, signal.SIGKILL)
                process.wait()
                return str(tasks[-1])
            time.sleep(0.1)
        output.seek(0)
        assert process.returncode == 0, output.read()[-6000:]
    return None


def _family(pid: int) -> list[int]:
    """Return a process and its descendants. Ansible's workers have sessions of their own."""
    children = subprocess.run(
        ["pgrep", "-P", str(pid)], capture_output=True, text=True, check=False
    ).stdout.split()
    return [pid, *(found for child in children for found in _family(int(child)))]
