# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What a secret store had when it was last the same as the copy on the hosts, so that changes since then are known."""

from __future__ import annotations

import hashlib
import hmac
import json
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path

from .guarded import is_irreplaceable
from .private_files import files_of, locked, write_private

FILE = ".published.json"
# In the place of a file's hash: it has another value than the copy; a command of Tandem has removed it.
CHANGED, REMOVED = "changed", "removed"


@dataclass(frozen=True)
class Published:
    """Version and fingerprint of the copy; by secret the hash of its file, and a keyed one of its value.

    Version 0: nothing was deployed from this folder.
    """

    version: int = 0
    fingerprint: str = ""
    files: dict[str, str] = field(default_factory=dict)
    values: dict[str, str] = field(default_factory=dict)


def read(directory: Path) -> Published:
    """Return the state of a store."""
    path = directory / FILE
    return Published(**json.loads(path.read_text(encoding="utf-8"))) if path.exists() else Published()


def write(directory: Path, state: Published) -> None:
    """Save the state of a store."""
    write_private(directory / FILE, json.dumps(asdict(state)).encode())


def restored(version: int, names: Iterable[str]) -> Published:
    """Return the state of a store that was restored from a copy: new hosts get all of it as the next version."""
    return Published(version, files=dict.fromkeys(names, CHANGED))


def note_removal(directory: Path, name: str) -> None:
    """Record that a secret is removed on purpose, so that it is not fetched again."""
    with locked(directory):
        state = read(directory)
        if name in state.files:
            write(directory, replace(state, files={**state.files, name: REMOVED}))


def missing(directory: Path) -> list[str]:
    """Return the secrets that the folder had, and that no command of Tandem has removed."""
    files = read(directory).files
    return sorted(name for name in files if files[name] != REMOVED and not (directory / name).exists())


def lost(directory: Path) -> list[str]:
    """Return the missing secrets if they were removed by mistake: one of them can't be replaced."""
    names = missing(directory)
    return names if any(map(is_irreplaceable, names)) else []


def hashes(directory: Path) -> dict[str, str]:
    """Return the hashes of a store's files by secret."""
    return {name: hashlib.sha256(path.read_bytes()).hexdigest() for name, path in files_of(directory).items()}


def value_hash(key: str, content: bytes) -> str:
    """Return a hash of a secret that reveals nothing without the recovery key."""
    return hmac.digest(key.encode(), content, "sha256").hex()


def changed(state: Published, present: Mapping[str, str]) -> set[str]:
    """Return the secrets whose files were added, changed or removed since then."""
    return {name for name in {*state.files, *present} if state.files.get(name) != present.get(name)}


def known(directory: Path) -> str:
    """Return the fingerprint of the copy that has exactly the folder's secrets; empty after changes."""
    state = read(directory)
    return "" if changed(state, hashes(directory)) else state.fingerprint


@dataclass(frozen=True)
class Merged:
    """All secrets, and the values of this folder that gave way to those of the platform."""

    contents: dict[str, bytes]
    replaced: dict[str, bytes]


def merge(
    local: Mapping[str, bytes],
    changed_here: set[str],
    remote: Mapping[str, bytes],
    state: Published,
    key: str,
) -> Merged:
    """Apply the changes of this folder to the newer secrets of the platform.

    Where both have changed a secret, that of the platform is in use, so it stays.
    """
    contents: dict[str, bytes] = {}
    replaced: dict[str, bytes] = {}
    for name in {*local, *remote}:
        here, there = local.get(name), remote.get(name)
        if name not in changed_here:
            kept = there
        elif there is None or here == there or value_hash(key, there) == state.values.get(name):
            kept = here
        else:
            kept = there
            if here is not None:
                replaced[name] = here
        if kept is not None:
            contents[name] = kept
    return Merged(contents, replaced)
