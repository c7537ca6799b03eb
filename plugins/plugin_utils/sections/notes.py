# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What the tasks of a run have asked the hosts, by section of site.yml.

The callback `tandem_sections` sets `run` in the playbook's process, and each task inherits it. Notes can contain
passwords, so they are encrypted with a key that is only in memory.
"""

from __future__ import annotations

import hashlib
import json
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from cryptography.fernet import Fernet

# Keys of results that can differ although the module has found the same.
INCIDENTAL = ("invocation", "diff", "daemon_reloaded")


@dataclass
class Run:
    """A run of site.yml that may skip sections.

    `folder` is removed at its end. `section`: of the present play, if any. `changed`: whether a task has changed
    anything so far.
    """

    folder: Path
    section: str = ""
    changed: bool = False
    key: Fernet = field(default_factory=lambda: Fernet(Fernet.generate_key()))

    def add(self, section: str, note: dict[str, Any]) -> None:
        """Add a note; tasks can do this at the same time."""
        with (self.folder / f"notes-{section}").open("ab", buffering=0) as stream:
            stream.write(self.key.encrypt(json.dumps(note, sort_keys=True).encode()) + b"\n")

    def read(self, section: str) -> list[dict[str, Any]]:
        """Return the notes of a section, each once."""
        file = self.folder / f"notes-{section}"
        lines = file.read_bytes().splitlines() if file.exists() else []
        return [json.loads(text) for text in dict.fromkeys(map(self.key.decrypt, lines))]


run: Run | None = None


def add(**note: Any) -> None:
    """Add a note to the present section, if there is one."""
    if run and run.section:
        run.add(run.section, note)


def spoil() -> None:
    """Let the present section get no record: it did something that a later run can't verify."""
    add(spoiled=True)


def changed() -> None:
    """Note that the present section has changed a host, so the answers that it got are outdated."""
    add(changed=True)


def called(host: str, call: dict[str, Any], answer: dict[str, Any]) -> None:
    """Note the call of a module, and its answer."""
    if "bundle" in call:
        changed()
    elif run and run.section:
        add(host=host, call=call, result=essence(answer))


def essence(answer: dict[str, Any]) -> str:
    """Return a hash of what a module has found."""
    try:
        found = {key: value for key, value in json.loads(answer["stdout"]).items() if key not in INCIDENTAL}
    except ValueError:
        found = answer
    return hashlib.sha256(json.dumps(found, sort_keys=True).encode()).hexdigest()
