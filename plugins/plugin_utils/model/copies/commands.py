# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The commands of a copy of a service: with its own ports and host name, without credentials and other systems."""

from __future__ import annotations

import re
from typing import Any

from ..catalog.celery_commands import celery_scheduler
from .variables import LOCAL, OF_REFERENCES, REFERRED, TRUTH, Own, is_secret, with_defaults

# URLs, mail addresses, IP addresses, and expressions of Ansible. Names of modules look like host names.
OUTWARD = re.compile(r"://|\w@[\w-]+\.\w|\{[{%]|(?<![\w.])\d+(\.\d+){3}(?![\w.])")
PLACE = re.compile(r"(^|_)(ADDR|ADDRESS|BROKER|BUCKET|DSN|ENDPOINT|HOST|SERVER|SMTP|URL)S?$")
BEAT = re.compile(r"(^|\s+)(-B|--beat)(?![\w-])")


def copied_command(command: Any, own: Own) -> Any:
    """Return a command of the copy, with null for each word that needs a value from the user."""
    if not isinstance(command, list):
        return command
    if celery_scheduler([str(word) for word in command]) == "worker":
        command = [BEAT.sub("", str(word)) for word in command if not BEAT.fullmatch(str(word))]
    words: list[Any] = []
    option = ""
    for word in command:
        text = own.with_ports(own.with_name(str(word)), r"^|[\s:=]|-p")
        refused = word is None
        # A word can be a script of a shell.
        for piece in re.sub(r"\$[A-Z_]\w*", REFERRED, with_defaults(text)).split():
            name, value = piece.split("=", 1) if re.match(r"[\w.-]+=", piece) else (option, piece)
            option = piece if piece.startswith("--") and "=" not in piece else ""
            if not piece.startswith("-") or "=" in piece:
                refused |= _leads_out(name.strip("-").replace("-", "_").upper(), value.strip("\"';"), own)
        words.append(None if refused else word if text == str(word) else text)
    return words


def _leads_out(name: str, value: str, own: Own) -> bool:
    """Return whether the value of an option or variable can lead to another system, or open it."""
    if TRUTH.fullmatch(value) or OF_REFERENCES.fullmatch(value):
        return False
    if is_secret(name, value):
        return True
    if own.is_address(value) or (re.fullmatch(LOCAL, value) and name in ("", "BIND", "HOST", "HOSTNAME")):
        return False
    return bool(PLACE.search(name) or OUTWARD.search(value))
