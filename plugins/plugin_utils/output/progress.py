# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The progress of a playbook's run as text. Pure functions and state; the callback `progress` displays it."""

from __future__ import annotations

import json
import math
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

import yaml

HOSTS_SHOWN = 3
OUTPUTS = ("stderr", "stdout", "module_stderr", "module_stdout")
SUDO_ERRORS = ("Missing sudo password", "Incorrect sudo password")
SUDO_FIX = (
    "Next: enter the password on a terminal (--ask-become-pass), or allow sudo with NOPASSWD "
    "(docs/how-to/servers.md)"
)
DEBUG_ACTIONS = ("debug", "ansible.builtin.debug", "ansible.legacy.debug")
# They may ask a question, which the line of the running play would overwrite.
ASKING_ACTIONS = ("tandem.platform.review", "pause", "ansible.builtin.pause", "ansible.legacy.pause")
# A play that takes longer is listed even without a change. Without a terminal, it says from then on what it does.
LONG_SECONDS = 10
REPORT_SECONDS = 30


def duration(seconds: float) -> str:
    """Return minutes and seconds."""
    minutes, rest = divmod(int(seconds), 60)
    return f"{minutes}:{rest:02}"


@dataclass
class Stage:
    """A play: its state, its duration, and the hosts for which its present task waits."""

    name: str
    clock: Callable[[], float] = time.monotonic
    task: str = ""
    may_ask: bool = False
    state: str = "skipped"
    waiting: dict[str, None] = field(default_factory=dict)
    next_report: float = LONG_SECONDS
    started: float = field(init=False)

    def __post_init__(self) -> None:
        self.started = self.clock()

    def record(self, state: str) -> None:
        """Record a task's result: `ok`, `changed` or `failed`; the most important one is the state of the play."""
        order = ("skipped", "ok", "changed", "failed")
        self.state = max(self.state, state, key=order.index)

    @property
    def seconds(self) -> float:
        """The time since its start."""
        return self.clock() - self.started

    @property
    def has_worked(self) -> bool:
        """Whether it has changed something, has failed, or took long."""
        return self.state in ("changed", "failed") or (self.state == "ok" and self.seconds >= LONG_SECONDS)

    def line(self) -> str:
        """Return the line of a finished play."""
        return f"{duration(self.seconds):>6}  {self.state:<8} {self.name}"

    def report(self) -> str:
        """Return the line of a play that runs, if another one is due. For output that is no terminal."""
        if self.seconds < self.next_report:
            return ""
        self.next_report = self.seconds + REPORT_SECONDS
        return self.live()

    def live(self) -> str:
        """Return the line of a play that runs."""
        if self.may_ask:
            return ""
        hosts = list(self.waiting)
        more = f" and {len(hosts) - HOSTS_SHOWN} more" if len(hosts) > HOSTS_SHOWN else ""
        where = f" on {', '.join(hosts[:HOSTS_SHOWN])}{more}" if hosts else ""
        task = f": {self.task}" if self.task not in ("", self.name) else ""
        return f"{duration(self.seconds):>6}  {'running':<8} {self.name}{task}{where}"


def text_of(value: Any) -> str:
    """Return a value as readable text: text as it is, lists of text as lines, all else as YAML.

    No line is folded, because commands are copied from here.
    """
    if isinstance(value, str):
        return value
    if isinstance(value, list) and all(isinstance(item, str) for item in value):
        return "\n".join(value)
    return (
        str(yaml.safe_dump(value, sort_keys=False, allow_unicode=True, width=math.inf))
        .removesuffix("...\n")
        .rstrip()
    )


def debug_text(result: Mapping[str, Any]) -> str:
    """Return what a debug task shows: its message, or its variable's value."""
    if "msg" in result:
        return text_of(result["msg"])
    shown = [value for key, value in result.items() if key not in {"changed", "failed"} and key[0] != "_"]
    return text_of(shown[0]) if shown else ""


def document_text(result: Mapping[str, Any]) -> str:
    """Return the message of a debug task as JSON if it is a mapping; otherwise an empty text."""
    message = result.get("msg")
    return json.dumps(message, indent=2, default=str) if isinstance(message, Mapping) else ""


def failure_text(result: Mapping[str, Any]) -> str:
    """Return an error in full: the message, and the output of the command where the message lacks it."""
    if "censored" in result:
        return str(result["censored"])
    parts = [text_of(result.get("msg") or "the task failed without a message")]
    for key in OUTPUTS:
        output = str(result.get(key) or "").strip()
        if output and output not in parts[0]:
            parts.append(f"{key}:\n{output}")
    if any(text in parts[0] for text in SUDO_ERRORS):
        parts.append(SUDO_FIX)
    return "\n".join(parts)


def about(host: str, text: str) -> str:
    """Return text with its host before it; text of several lines starts below."""
    return f"{host}:\n{text}" if "\n" in text else f"{host}: {text}"
