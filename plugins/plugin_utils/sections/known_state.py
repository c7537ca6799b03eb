# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The state of a host as `tandem.platform.host_state` read it, for the tasks of the same run.

A module call costs some tenths of a second of processor time, a comparison here a millisecond. Whatever is not known
for certain counts as different; then the task asks the host.
"""

from __future__ import annotations

import json
import os
import tempfile
from base64 import b64decode
from collections.abc import Iterable, Mapping
from dataclasses import asdict
from pathlib import Path, PurePosixPath
from typing import Any

from ansible import constants

from ...module_utils.host import accounts, dpkg, systemd
from ...module_utils.host.placing import unlisted
from ...module_utils.host.state import digest
from ..controller.user_cache import user_cache
from . import notes

# Releases have paths of their own, so the list grows. Beyond this it starts again, at the cost of one slower run.
LARGEST_LIST = 3000


class KnownState:
    """The state of one host in one run.

    `run_folder` is removed at the end of the run; `cache` keeps the names of what is managed for the next run.
    """

    def __init__(self, host: str, run_folder: Path, cache: Path) -> None:
        self._host = host
        self._state_file = run_folder / f"host-state-{host}.json"
        self._names_file = cache / f"{host}.json"
        self._state = _load(self._state_file)

    @property
    def names(self) -> dict[str, list[str]]:
        """The paths and units that earlier runs managed."""
        names = _load(self._names_file) or {}
        return {kind: [str(name) for name in names.get(kind, [])] for kind in ("paths", "units")}

    def save(self, state: Mapping[str, Any]) -> None:
        """Make the state known to the following tasks."""
        _write(self._state_file, state)

    def discard(self) -> None:
        """Forget the whole state: a package or program can change more than is known."""
        if self._state is not None:
            self.save({})

    def forget(self, *kinds: str, paths: Iterable[str] = ()) -> None:
        """Forget what a task changed: whole kinds, such as units, and paths with what is in and above them."""
        if not self._state:
            return
        changed = [PurePosixPath(path) for path in paths]
        # Sets of text: a host has thousands of paths, and this runs after each change.
        names = {str(path) for path in changed}
        folders = {str(path.parent) for path in changed}
        above = {str(parent) for path in changed for parent in path.parents}

        def touched(path: str, known: Mapping[str, Any]) -> bool:
            # Missing directories above a file are created; the one that has the file has other names in it.
            if path in names or path in folders or (path in above and known.get("type") == "absent"):
                return True
            return any(str(parent) in names for parent in PurePosixPath(path).parents)

        kept = {kind: known for kind, known in self._state.items() if kind not in kinds}
        kept["paths"] = {
            path: known for path, known in kept.get("paths", {}).items() if not touched(path, known)
        }
        self.save(kept)

    def learn(self, *, paths: Iterable[str] = (), units: Iterable[str] = ()) -> None:
        """Have the next run read these paths and units too. Does nothing in runs that do not use the state."""
        if self._state is None:
            return
        names = self.names
        new = {
            "paths": sorted({*names["paths"], *paths}),
            "units": sorted({*names["units"], *units}),
        }
        if new != names:
            too_many = sum(map(len, new.values())) > LARGEST_LIST
            _write(self._names_file, {"paths": sorted(paths), "units": sorted(units)} if too_many else new)

    def has_files(self, payload: Mapping[str, list[dict[str, Any]]]) -> bool:
        """Return whether all entries of `tandem.platform.files` are known to be in place."""
        if not payload:
            return True
        if not self._state:
            return False
        paths, key = self._state.get("paths", {}), self._state.get("key", "")
        in_place = all(
            is_in_place(section, entry, paths.get(entry["path"], {}), key)
            for section, entries in payload.items()
            for entry in entries
        )
        in_place = in_place and not unlisted(payload, lambda directory: paths[directory]["names"])
        return self._noted(in_place, files=payload)

    def has_accounts(self, users: list[str], groups: list[str]) -> bool:
        """Return whether all users and groups are known to exist."""
        state = self._state or {}
        missing = accounts.missing(users, state.get("users", [])) + accounts.missing(
            groups, state.get("groups", [])
        )
        return self._noted(not missing, users=users, groups=groups)

    def has_packages(self, names: list[str]) -> bool:
        """Return whether all packages ("name" or "name=version") are known to be installed."""
        return self._noted(not dpkg.absent(names, (self._state or {}).get("packages", {})), packages=names)

    def has_units(self, units: list[systemd.Wanted]) -> bool:
        """Return whether all units are known to be in their states, with their present unit files loaded."""
        known = (self._state or {}).get("units", {})
        if any(unit.name not in known for unit in units):
            return False
        found = {unit.name: systemd.Found(**known[unit.name]) for unit in units}
        steps = (
            *systemd.unit_file_steps(units, found),
            *systemd.enable_steps(units, found),
            *systemd.state_steps(units, found),
        )
        stale = any(seen.stale for seen in found.values())
        wrong = systemd.missing(units, found) or systemd.other_status(units, found)
        return self._noted(not (steps or stale or wrong), units=[asdict(unit) for unit in units])

    def _noted(self, holds: bool, **fact: Any) -> bool:
        """Add what a task relies on to the record of its section."""
        if holds:
            notes.add(host=self._host, **fact)
        return holds


def known_state(task: Any, variables: Mapping[str, Any]) -> KnownState:
    """Return the state of the host on which a task runs."""
    host = str(task.delegate_to or variables["inventory_hostname"])
    # Ansible makes this folder for each run, and removes it afterwards.
    return KnownState(host, Path(constants.DEFAULT_LOCAL_TMP), user_cache() / "hosts")


def is_in_place(section: str, entry: Mapping[str, Any], known: Mapping[str, Any], key: str) -> bool:
    """Return whether an entry of a section of `tandem.platform.files` is as it was read."""
    if section == "absent":
        return known.get("type") == "absent"
    if section == "links":
        return known.get("type") == "link" and known["target"] == entry["target"]
    if known.get("type") != {"directories": "directory", "files": "file"}[section]:
        return False
    attributes = (
        entry["owner"] in known["owner"]
        and entry["group"] in known["group"]
        and int(entry["mode"], 8) == known["mode"]
    )
    if section == "directories" or not attributes:
        return attributes
    return bool(entry.get("keep") or known.get("digest") == digest(b64decode(entry["content"]), key))


def _load(path: Path) -> dict[str, Any] | None:
    """Return the content of a file of ours; None if there is none, or if another run left it unreadable."""
    try:
        content = json.loads(path.read_text(encoding="utf-8"))
    except (OSError, ValueError):
        return None
    return content if isinstance(content, dict) else None


def _write(path: Path, content: Mapping[str, Any]) -> None:
    """Replace a file in one step, because another run may read it."""
    path.parent.mkdir(parents=True, exist_ok=True)
    descriptor, temporary = tempfile.mkstemp(dir=path.parent, prefix=f".{path.name}.")
    with os.fdopen(descriptor, "w", encoding="utf-8") as stream:
        json.dump(content, stream)
    Path(temporary).replace(path)
