"""The files of an instance. Functions raise OSError."""

from __future__ import annotations

import hashlib
import json
import os
import secrets
import time
from dataclasses import asdict, replace
from pathlib import Path

from .rules import Notes
from .settings import Instance
from .valkey import ADMINISTRATOR

# In the folder of an instance: Valkey's own files, and those that replace them at its next start.
PRESENT, NEXT = "appendonlydir", "next"
NOTES, MANIFEST = "tandem.json", "appendonly.aof.manifest"
# After a copy, Valkey writes here until it has replaced its files.
UNFINISHED = "temp-appendonly.aof.incr"
BLOCK_BYTES = 1 << 16


def write(path: Path, text: str) -> None:
    """Replace a file in one step, and wait until it is on the disk."""
    temporary = path.with_name(f"{path.name}.{os.getpid()}")
    try:
        temporary.write_text(text, encoding="utf-8")
        flush(temporary)
        temporary.replace(path)
    finally:
        temporary.unlink(missing_ok=True)
    flush(path.parent)


def flush(path: Path) -> None:
    """Wait until a file or folder is on the disk."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def read_notes(folder: Path) -> Notes:
    """Return the notes in a folder with Valkey's files; those of an empty copy if there are none that can be used."""
    try:
        return Notes(**json.loads((folder / NOTES).read_text(encoding="utf-8")))
    except (FileNotFoundError, TypeError, ValueError):
        return Notes()


def write_notes(folder: Path, notes: Notes) -> None:
    """Store notes, unless a command has stored newer ones meanwhile."""
    stored = read_notes(folder)
    if notes != stored and notes.epoch >= stored.epoch:
        write(folder / NOTES, json.dumps(asdict(notes)))


def prepare(instance: Instance) -> None:
    """Do what has to happen before Valkey starts."""
    present, following = instance.data / PRESENT, instance.data / NEXT
    if following.exists():
        if present.exists():
            present.rename(instance.data / time.strftime("former-%Y%m%d-%H%M%S", time.gmtime()))
        following.rename(present)
        flush(instance.data)
    if not (present / MANIFEST).exists():
        (present / NOTES).unlink(missing_ok=True)
    if (present / UNFINISHED).exists():
        write_notes(present, replace(read_notes(present), complete=False))
        (present / UNFINISHED).unlink()
    for path in present.glob("*.incr.aof"):
        cut_zeros(path)
    write(instance.runtime / "password", secrets.token_hex(32))
    write_users(instance)


def cut_zeros(path: Path) -> None:
    """Remove the zero bytes with which a file can end after a power loss. Valkey does not start with them."""
    with path.open("r+b") as file:
        end = size = file.seek(0, os.SEEK_END)
        while end:
            start = file.seek(max(0, end - BLOCK_BYTES))
            kept = len(file.read(end - start).rstrip(b"\0"))
            end = start + kept
            if kept:
                break
        if end < size:
            file.truncate(end)


def write_users(instance: Instance) -> None:
    """Write the deployed users for Valkey, and two of this host, whose password is new at each start.

    `shell` has the rights of the service.
    """
    deployed = (instance.configuration / "users.acl").read_text(encoding="utf-8").splitlines()
    password = hashlib.sha256((instance.runtime / "password").read_bytes()).hexdigest()
    service = next(line for line in deployed if line.startswith("user default "))
    own = [
        f"user {ADMINISTRATOR} on #{password} ~* &* +@all",
        f"user shell {service.removeprefix('user default ')} resetpass #{password}",
    ]
    write(instance.runtime / "users.acl", "".join(f"{line}\n" for line in [*deployed, *own]))
