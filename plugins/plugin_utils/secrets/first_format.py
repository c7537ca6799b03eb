# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Hosts that version 0.1 has deployed: they have no record of their platform, and their copy has another key."""

from __future__ import annotations

import hashlib

from . import archive, comparison
from .comparison import UNCHANGED, Seen
from .private_files import files_of, make_private_directories, write_private
from .store import SecretError, Store

AUTHORITY = "ca/ca.pem"
# It encrypts these copies. The hosts with backups have it, too.
KEY = "pgbackrest/cipher_pass"


def check(store: Store, seen: Seen) -> None:
    """Raise `SecretError` if the CA of such a host is not that of the store."""
    path = store.place(AUTHORITY)
    if not path.exists() and _opened(store, seen):
        return
    authority = hashlib.sha256(path.read_bytes()).hexdigest() if path.exists() else ""
    strangers = [
        host
        for host, found in seen.items()
        if found["authority"] and not found["record"] and found["authority"] != authority
    ]
    if strangers:
        raise SecretError(
            f"{', '.join(strangers)}: {comparison.deployment(seen, strangers)}, and {store.directory} does not have "
            f"the secrets. {UNCHANGED} deploy from the folder with which they were deployed before, or copy its "
            "secrets here. To use these hosts for another platform, install them anew"
        )


def fetch_missing(store: Store, seen: Seen) -> list[str]:
    """Write the secrets that only the copies have, and return their names. Raises `SecretError` without their key."""
    if any(found["copy"] for found in seen.values()) and not store.place(KEY).exists():
        raise SecretError(
            f"{store.directory} lacks {KEY}, the key of all backups. {UNCHANGED} write it into that file. On the "
            "witness, this prints it: sudo grep -rh cipher-pass /etc/pgbackrest"
        )
    present = files_of(store.directory)
    missing = {name: content for name, content in _opened(store, seen).items() if name not in present}
    write(store, missing)
    return sorted(missing)


def is_copy(files: dict[str, bytes], key: str) -> bool:
    """Return whether these files, which a key has opened, are such a copy. Only it can have encrypted files."""
    content = files.get(KEY, b"")
    return content.strip() == key.encode() or content.startswith(b"$ANSIBLE_VAULT;")


def write(store: Store, files: dict[str, bytes]) -> None:
    """Write the files of such a copy as they are: they may be encrypted with a password of the user's own."""
    for name, content in files.items():
        make_private_directories(store.place(name).parent)
        write_private(store.place(name), content)


def _opened(store: Store, seen: Seen) -> dict[str, bytes]:
    if not store.place(KEY).exists():
        return {}
    key = store.get(KEY)
    opened = [archive.decrypt(found["copy"], key) for found in seen.values() if found["copy"]]
    return {name: content for packed in opened if packed for name, content in archive.unpack(packed).items()}
