# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The part of a tool's output that tells why it failed."""

from __future__ import annotations

import re

SHOWN_LINES = 40
# Frames of Python's tracebacks with their code, frames of Node.js, and what pip adds around a message.
FRAME = re.compile(r'\s+File ".*", line \d+.*|\s+at .*[:(]\S+:\d+:\d+\)?|\s*[~^]+\s*')
FRAMES = re.compile(r"Traceback \(most recent call last\):|\[\d+ lines of output\]|\[end of output\]")
ADDED = re.compile(
    r"note: This error originates from a subprocess.*|╰─> .*|│ exit code: \d+|exit code: \d+|Looking in links: .*"
)


def cause(output: str) -> str:
    """Return the end of an output without stack frames and repetitions."""
    kept: list[str] = []
    in_frame = False
    for line in output.strip().splitlines():
        text = line.strip()
        if FRAME.fullmatch(line):
            in_frame = line.lstrip().startswith("File ")
            continue
        if in_frame:  # the code of the frame
            in_frame = False
            continue
        if text and not FRAMES.search(text) and not ADDED.fullmatch(text) and line not in kept:
            kept.append(line.rstrip())
    return "\n".join(kept[-SHOWN_LINES:])
