"""A person at a terminal, who answers the questions of a program."""

from __future__ import annotations

import os
import pty
import subprocess
import time
from collections.abc import Mapping, Sequence
from pathlib import Path


def converse(
    command: Sequence[str], answers: Mapping[str, str], folder: Path, environment: Mapping[str, str]
) -> tuple[int, str]:
    """Run a command on a terminal, and return its exit code and all that was shown.

    `answers`: a part of each question, in their order, and the line that is typed once it is shown.
    """
    own, terminal = pty.openpty()
    questions, seen, shown = list(answers.items()), 0, b""
    with subprocess.Popen(
        command, cwd=folder, env=dict(environment), stdin=terminal, stdout=terminal, stderr=terminal
    ) as process:
        os.close(terminal)
        while chunk := _read(own):
            shown += chunk
            while questions and (found := shown.find(questions[0][0].encode(), seen)) >= 0:
                question, answer = questions.pop(0)
                seen = found + len(question)
                time.sleep(0.2)  # a program may discard what was typed before it reads
                os.write(own, f"{answer}\n".encode())
    os.close(own)
    return process.returncode, shown.decode().replace("\r\n", "\n")


def _read(terminal: int) -> bytes:
    """Return what the program wrote; nothing after it has ended."""
    try:
        return os.read(terminal, 4096)
    except OSError:
        return b""
