# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What the log says about a command: who ran it, from where, and with which result. Values can be secrets."""

from __future__ import annotations

import json
import shlex
from collections.abc import Iterable, Mapping
from typing import Any

from ...module_utils.services.command import without_value

IDENTIFIER = "tandem"
# Playbooks, and verbs of `service.yml`, that change nothing and show no data of users.
READING = {
    *("api_clients", "backups", "config", "previews", "ps", "releases", "restore_plan", "status", "validate"),
    "console",  # only describes the platform
}
# Variables of the playbooks whose values name things of the platform, moments or numbers.
SHOWN = {
    *("at", "backups_at", "branch", "component", "confirm", "copy", "database", "days", "follow", "host"),
    *("id", "lines", "release", "remove", "rotate", "secret", "service", "signing_key", "since", "state"),
    *("step", "tables", "to", "volume"),
}
VALUE_CHARACTERS = 200
MOST_CHARACTERS = 2000


def is_logged(playbook: str, variables: Mapping[str, Any], check: bool) -> bool:
    """Return whether a run of a playbook leaves an entry: if it changes something, or shows logs."""
    name = _name(playbook, variables)
    return name == "logs" or not (check or name in READING)


def described(playbook: str, variables: Mapping[str, Any], options: Mapping[str, Any]) -> str:
    """Return what a run does, as in `rollback service=users release=3f2a`.

    Only the names of other variables are in it, and of a command of a service only its program.
    """
    words = [_name(playbook, variables)]
    for name, value in variables.items():
        if name == "command":
            program = value.split() if isinstance(value, str) else value
            words.append(_word(name, program[:1] if isinstance(program, list) else ""))
        elif playbook != "service" or name not in ("verb", "action"):
            words.append(_word(name, value) if name in SHOWN else _short(name))
    # `tandem` runs the part of a playbook that has the verb as its tag.
    given = [_word(name, value) for name, value in options.items() if value and list(value) != words[:1]]
    return _short(" ".join([*words, *given]), MOST_CHARACTERS)


def _name(playbook: str, variables: Mapping[str, Any]) -> str:
    """Return the name of a playbook, or the verb of `service.yml`, which has several."""
    verb = variables.get("verb", variables.get("action", ""))
    return _short(verb or playbook) if playbook == "service" else playbook


def _word(name: str, value: Any) -> str:
    listed = isinstance(value, Iterable) and not isinstance(value, str | Mapping)
    text = ",".join(map(str, value)) if listed else str(value)
    return f"{name}={_short(without_value(text))}"


def _short(value: Any, most: int = VALUE_CHARACTERS) -> str:
    text = str(value)
    return text if len(text) <= most else f"{text[:most]}…"


def command(entry: Mapping[str, str | int]) -> str:
    """Return the shell command that writes an entry into the journal, with the address of the SSH client.

    The message is JSON, so text of users can't add lines or fields.
    """
    text = json.dumps(entry).removeprefix("{")
    address = """'{"address": "'"${SSH_CONNECTION%% *}"'", '"""
    options = f"--tag {IDENTIFIER} --priority user.notice --size 16KiB --socket-errors=on"
    return f"logger {options} -- {address}{shlex.quote(text)}"
