# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The notices of a run: collected while it runs, and listed once."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Collection
from dataclasses import dataclass, field

HEADING = "Notices:"
HOSTS = "\0"  # stands for the hosts in a text
ABOUT = re.compile(r"(?P<host>[^\s:]+):(?P<space>[ \n])(?P<text>.*)", re.DOTALL)


@dataclass
class Notices:
    """Each text once, with the hosts that it is about."""

    _hosts: dict[str, list[str]] = field(default_factory=dict)
    _taken: set[str] = field(default_factory=set)

    def add(self, text: str, hosts: Collection[str] = ()) -> None:
        """Add a notice. One that starts with one of `hosts` and a colon joins the same notice of other hosts."""
        text = text.removeprefix("[WARNING]: ").strip()
        if not text or text in self._taken:
            return
        self._taken.add(text)
        found = ABOUT.fullmatch(text)
        if not found or found["host"] not in hosts:
            self._hosts[text] = []
            return
        host, rest = found["host"], found["text"]
        shared = rest.replace(f" on {host}: ", f" on {HOSTS}: ", 1)
        if shared == rest:
            shared = f"{HOSTS}:{found['space']}{rest}"
        self._hosts.setdefault(shared, []).append(host)

    def take(self) -> list[str]:
        """Return the notices since the last call, as the items of a list."""
        found, self._hosts = self._hosts, {}
        texts = (text.replace(HOSTS, ", ".join(sorted(hosts))) for text, hosts in found.items())
        return [f"- {textwrap.indent(text, '  ').lstrip()}" for text in texts]
