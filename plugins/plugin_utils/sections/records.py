# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The record of a section that has changed nothing: its inputs, and all that it asked the hosts, with the answers.

With the same inputs and the same answers, its tasks would do the same again: nothing. Records are in the controller's
cache. They contain passwords, so they are encrypted with a key of the platform's secret store.
"""

from __future__ import annotations

import base64
import hashlib
import json
import zlib
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cryptography.fernet import Fernet, InvalidToken

from ...module_utils.host.systemd import Wanted
from ..controller.user_cache import user_cache
from ..secrets.private_files import make_private_directories, write_private
from .known_state import KnownState
from .notes import essence

# Some inputs change with time alone, such as the age of certificates.
VALID_SECONDS = 24 * 3600
# This section also gets a record after a change. That is right only if a run with changes asks all that one without
# asks. In the others, a first installation takes another way.
ASKED_AGAIN = "services"

Note = Mapping[str, Any]
# Runs calls of modules on a host; returns their answers, or None if it can't.
Ask = Callable[[Sequence[dict[str, Any]]], list[dict[str, Any]] | None]


@dataclass(frozen=True)
class Records:
    """The records of the platform with the secret store `store`. `key` encrypts them."""

    store: str
    key: str

    @staticmethod
    def of(store: Path, secret: bytes) -> Records:
        """Return the records of a store that has this secret."""
        return Records(
            str(store), base64.urlsafe_b64encode(hashlib.sha256(b"records" + secret).digest()).decode()
        )

    def load(self, section: str) -> list[Note]:
        """Return the notes of a section; none if its record is missing, old or damaged."""
        try:
            packed = Fernet(self.key).decrypt(self._file(section).read_bytes(), ttl=VALID_SECONDS)
        except (OSError, InvalidToken):
            return []
        return list(json.loads(zlib.decompress(packed)))

    def save(self, section: str, notes: Sequence[Note]) -> None:
        """Replace the record of a section. Raises `OSError`."""
        make_private_directories(self._file(section).parent)
        write_private(
            self._file(section), Fernet(self.key).encrypt(zlib.compress(json.dumps(notes).encode(), 1))
        )

    def _file(self, section: str) -> Path:
        return user_cache() / "records" / hashlib.sha256(self.store.encode()).hexdigest()[:16] / section


def has_inputs(notes: Sequence[Note], host: str, fingerprint: str) -> bool:
    """Return whether a record was made with these inputs of a host."""
    return {"host": host, "fingerprint": fingerprint} in notes


def differences(
    records: Mapping[str, Sequence[Note]], host: str, known: KnownState, ask: Ask
) -> dict[str, str]:
    """Return by section how a host differs from its record, or "". Sends one request, which changes nothing."""
    own = [
        (section, note) for section, notes in records.items() for note in notes if note.get("host") == host
    ]
    found = {section: reason for section, note in own if (reason := _other_state(note, known))}
    calls = [(section, note) for section, note in own if "call" in note and section not in found]
    answers = _predict([note for _, note in calls], ask)
    if answers is None:
        return dict.fromkeys(records, "there is no channel to it")
    for (section, note), answer in zip(calls, answers, strict=True):
        if essence(answer) != note["result"]:
            found.setdefault(section, f"{note['call']['module'].rpartition('.')[2]} has another result")
    return {section: found.get(section, "") for section in records}


def ask_again(notes: Sequence[Note], host: str, ask: Ask) -> list[Note] | None:
    """Return the calls of a section with the host's present answers; None if one would still change something."""
    calls = [note for note in notes if note.get("host") == host and "call" in note]
    answers = _predict(calls, ask)
    if answers is None or not all(map(_is_quiet, answers)):
        return None
    return [{**note, "result": essence(answer)} for note, answer in zip(calls, answers, strict=True)]


def record_of(notes: Sequence[Note]) -> list[Note] | None:
    """Return what a later run can compare, from the notes of a section; None if they don't make a record."""
    hosts = [note["host"] for note in notes if "fingerprint" in note]
    # A host has two fingerprints if an input has changed during the run.
    if len(hosts) != len(set(hosts)) or any("spoiled" in note for note in notes):
        return None
    if not any("changed" in note for note in notes):
        return list(notes)
    again = {note["host"]: note["again"] for note in notes if "again" in note}
    if not again or any(note["host"] not in again for note in notes if "host" in note):
        return None
    kept = [note for note in notes if not note.keys() & {"call", "again", "changed"}]
    return kept + [note for calls in again.values() for note in calls]


def _predict(notes: Sequence[Note], ask: Ask) -> list[dict[str, Any]] | None:
    calls = [note["call"] for note in notes]
    checks = [{**call, "arguments": {**call["arguments"], "_ansible_check_mode": True}} for call in calls]
    return ask(checks) if checks else []


def _is_quiet(answer: Mapping[str, Any]) -> bool:
    try:
        result = json.loads(answer["stdout"])
    except ValueError:
        return False
    return not (answer["rc"] or any(result.get(key) for key in ("changed", "failed", "skipped", "warnings")))


def _other_state(note: Note, known: KnownState) -> str:
    if "files" in note and not known.has_files(note["files"]):
        return "files differ"
    if "units" in note and not known.has_units([Wanted(**unit) for unit in note["units"]]):
        return "units differ"
    if "packages" in note and not known.has_packages(note["packages"]):
        return "packages differ"
    if "users" in note and not known.has_accounts(note["users"], note["groups"]):
        return "accounts differ"
    return ""
