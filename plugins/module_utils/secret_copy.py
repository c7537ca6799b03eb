# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The encrypted copy of the secret store on a host, and the record of its platform. Knows nothing of Ansible."""

from __future__ import annotations

import hashlib
import json
import os
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from .host.placing import Ownership, write_file

FOLDER = Path("/var/lib/tandem-secrets")
COPY = "secrets.vault"
RECORD = "platform.json"
# Written by every deployment on the host that has its lock.
LAST = "last-deployment.json"
# The folder of former copies, and how many it keeps.
FORMER, KEPT = "former", 20
AUTHORITY = Path("/etc/tandem/tls/ca.pem")

# For the CA and each key of backups, the digests of all its values; the present one is the last.
Histories = Mapping[str, Sequence[str]]


class CopyError(Exception):
    """The copy can't be saved; the message contains the next step."""


def read(known: str = "", folder: Path = FOLDER, authority: Path = AUTHORITY) -> dict[str, Any]:
    """Return what this host knows of its platform.

    `record`: id and version of the platform's secret store, and who saved it; empty on a host that has none.
    `copy`: the encrypted copy, unless its fingerprint is `known`. `last`: who deployed last. `authority`: hash of the
    certificate of the platform CA, and `since` when it was written, in seconds of time.time().
    """
    record, last = _json(folder / RECORD), _json(folder / LAST)
    path = folder / COPY
    content = path.read_text(encoding="utf-8") if path.exists() else ""
    if record and content:
        found = _fingerprint(content)
        if found != record["fingerprint"]:
            # Only the copy was written before an interruption.
            record = {**record, "version": record["version"] + 1, "fingerprint": found}
        if found == known:
            content = ""
    exists = authority.exists()
    return {
        "record": record,
        "copy": content,
        "last": last,
        "authority": hashlib.sha256(authority.read_bytes()).hexdigest() if exists else "",
        "since": authority.stat().st_mtime if exists else 0,
    }


def outdated(record: Mapping[str, Any], folder: Path = FOLDER) -> bool:
    """Return whether the host has another record or copy, or copies that its own files open."""
    return _json(folder / RECORD) != record or not (folder / COPY).exists() or bool(_unsafe(folder))


def replaced_keys(known: Histories, new: Histories) -> list[str]:
    """Return the keys that are gone, or that have another value although no rotation has changed them."""
    return sorted(name for name, digests in known.items() if digests[-1] not in new.get(name, ()))


def check(record: Mapping[str, Any], folder: Path = FOLDER) -> None:
    """Raise `CopyError` if the copy with this record must not replace the present one."""
    present = _json(folder / RECORD)
    if present and present["platform"] != record["platform"]:
        raise CopyError("This host belongs to another platform. Next: correct its ansible_host")
    other = present and present["fingerprint"] != record["fingerprint"]
    if present and present["version"] + other > record["version"]:
        raise CopyError(f"{present['by']} saved newer secrets meanwhile. Next: run this again")
    if names := replaced_keys(present.get("keys", {}), record["keys"]):
        raise CopyError(
            f"This host keeps its copy of the secrets: the new one has another {', '.join(names)}, which no rotation "
            "has changed. Next: deploy from a folder with the platform's own secrets (docs/secrets.md)"
        )


def write(record: Mapping[str, Any], content: str, folder: Path = FOLDER) -> None:
    """Save a copy and its record, and keep the copy before. Raises `CopyError`."""
    check(record, folder)
    folder.mkdir(mode=0o700, exist_ok=True)
    _keep(_json(folder / RECORD), record, folder)
    _replace(folder / COPY, content)
    if (folder / COPY).read_text(encoding="utf-8") != content:
        raise CopyError(f"{folder / COPY} can't be read back. Next: check the disk of this host")
    _replace(folder / RECORD, json.dumps(record))
    for path in _unsafe(folder):
        path.unlink()


def remember(deployment: Mapping[str, Any], folder: Path = FOLDER) -> None:
    """Record who deploys, for the messages to others. At the first deployment, the record of the copy says it."""
    if folder.exists():
        _replace(folder / LAST, json.dumps(deployment))


def _keep(present: Mapping[str, Any], record: Mapping[str, Any], folder: Path) -> None:
    """Add the present copy to the former ones. After a change of the recovery key, the old one must open none."""
    former = folder / FORMER
    same_key = "recovery_key" in present and present["recovery_key"] == record["recovery_key"]
    if same_key and (folder / COPY).exists():
        content = (folder / COPY).read_text(encoding="utf-8")
        if _fingerprint(content) != record["fingerprint"]:
            former.mkdir(mode=0o700, exist_ok=True)
            _replace(former / f"{present['version']:06}-{_fingerprint(content)[:8]}.vault", content)
    for path in sorted(former.glob("*.vault"), reverse=True)[KEPT if same_key else 0 :]:
        path.unlink()


def _unsafe(folder: Path) -> list[Path]:
    """Return the copies of version 0.1, which the key of the databases' backups opens."""
    return sorted(folder.glob(f"{COPY}.*.bak"))


def _fingerprint(content: str) -> str:
    """Return the fingerprint in the header of a copy."""
    return content.partition("\n")[0].rpartition(";")[2]


def _json(path: Path) -> dict[str, Any]:
    return dict(json.loads(path.read_text(encoding="utf-8"))) if path.exists() else {}


def _replace(path: Path, content: str) -> None:
    write_file(str(path), content.encode(), Ownership(os.getuid(), os.getgid(), 0o600))
