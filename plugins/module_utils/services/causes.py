# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The lines of a log that tell why a program has failed. Its last lines often tell only that it has ended."""

from __future__ import annotations

import re
from collections.abc import Sequence

LAST_LINES = 15
MESSAGE_LINES = 14  # of one exception; pydantic lists each field
EXCEPTIONS = 2  # an exception, and the one that has caused it
PREFIX = re.compile(r"\w{3} [ \d]\d \d\d:\d\d:\d\d \S+ (?P<process>\S+): ?")  # of `journalctl --output=short`
FRAME = re.compile(r'\s+File ".*", line \d+')
OF_NODE = re.compile(r"\s*\W{0,3}\w*(Error|Exception)( \[\w+\])?: |error: ")
NODE_FRAME = re.compile(r"\s+at ")
# gunicorn ends with these after the worker that has the cause.
NO_CAUSE = re.compile(r"gunicorn\.errors\.HaltServer|subprocess\.CalledProcessError")
PASSWORD = re.compile(r"(://[^\s:/@]*:)[^\s/@]+@")  # in a URL
NEXT_ENTRY = re.compile(r"\[\d{4}-|Traceback |During handling|The above exception|[A-Z]+:\s")


def excerpt(log: str, last: int = LAST_LINES) -> str:
    """Return the last lines of a log, and before them its last exceptions, if these lines lack them.

    Passwords in URLs are hidden.
    """
    lines = PASSWORD.sub(r"\1***@", log.strip()).splitlines()
    end = lines[-last:]
    texts = [PREFIX.sub("", line, count=1) for line in lines]
    found: dict[str, list[str]] = {}
    for number in reversed(range(1, len(lines))):
        exception = _exception(lines, texts, number)
        if exception and len(found) < EXCEPTIONS:
            found.setdefault(texts[number], exception)
    shown = {text.strip() for text in texts[-last:]}
    lacking = [
        line for first, whole in reversed(found.items()) if first.strip() not in shown for line in whole
    ]
    return "\n".join(["Its last exception:", *lacking, "Its last lines:", *end] if lacking else end)


def end(output: str) -> str:
    """Return the same of a build's output, whose tools list their errors at the end."""
    return excerpt(output, 3 * LAST_LINES)


def _exception(lines: Sequence[str], texts: Sequence[str], number: int) -> list[str]:
    """Return an exception whose message begins in this line, with the place where it was raised; or nothing."""
    text = texts[number]
    if OF_NODE.match(text) and any(
        NODE_FRAME.match(one) for one in texts[number + 1 : number + MESSAGE_LINES]
    ):
        return list(texts[number : number + 5])
    frames = [earlier for earlier in range(max(number - 5, 0), number) if FRAME.match(texts[earlier])]
    if not frames or not text[:1].strip() or NO_CAUSE.match(text):
        return []
    if not all(one.startswith(" ") for one in texts[frames[-1] : number]):
        return []
    message = [text]
    for later in range(number + 1, min(number + MESSAGE_LINES, len(lines))):
        if _process(lines[later]) != _process(lines[number]) or NEXT_ENTRY.match(texts[later]):
            break
        message.append(texts[later])
    return [*texts[frames[-1] : number], *message]


def _process(line: str) -> str:
    found = PREFIX.match(line)
    return found["process"] if found else ""
