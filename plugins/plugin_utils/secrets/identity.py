# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Which platform a secret store belongs to, and how its files are encrypted."""

from __future__ import annotations

import json
import secrets
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from ansible.parsing.vault import VaultLib, VaultSecret

from ..controller.ansible_internals import vault
from . import recovery_keys
from .private_files import make_private_directories, write_private
from .store import SecretError

FILE = ".platform.json"
LABEL = "tandem"


@dataclass(frozen=True)
class Identity:
    """The id of the platform, and whether new files of the store are encrypted with its recovery key.

    Stores that were created without a recovery key keep plain files, for the programs that read them.
    """

    platform: str
    encrypted: bool


def read(directory: Path) -> Identity | None:
    """Return the identity of a store, or None if it has none yet."""
    path = directory / FILE
    return Identity(**json.loads(path.read_text(encoding="utf-8"))) if path.exists() else None


def write(directory: Path, identity: Identity) -> None:
    """Save the identity of a store."""
    make_private_directories(directory)
    write_private(directory / FILE, json.dumps(asdict(identity)).encode())


def new_platform() -> str:
    """Return the id of a new platform: 32 hexadecimal digits."""
    return secrets.token_hex(16)


def key_of(directory: Path) -> str | None:
    """Return the recovery key of a store, or None."""
    identity = read(directory)
    return recovery_keys.find(identity.platform, directory) if identity else None


def open_vault(loader: Any, directory: Path) -> VaultLib:
    """Return the vault of Ansible's data loader, which can also decrypt the files of this store afterwards."""
    known = list(vault(loader).secrets or [])
    identity, key = read(directory), key_of(directory)
    keys = [key, *recovery_keys.former(identity.platform)] if identity and key else []
    present = {secret.bytes for _, secret in known}
    missing = [VaultSecret(item.encode()) for item in keys if item.encode() not in present]
    if missing:
        loader.set_vault_secrets([*known, *((LABEL, secret) for secret in missing)])
    return vault(loader)


def encrypt(loader: Any, directory: Path, plain: bytes) -> bytes:
    """Return a secret as its file has it. Raises `SecretError` without the recovery key."""
    identity = read(directory)
    if identity and identity.encrypted:
        key = key_of(directory)
        if key is None:
            raise SecretError(no_key(directory))
        return bytes(VaultLib().encrypt(plain, VaultSecret(key.encode()), LABEL))
    own = [(label, secret) for label, secret in vault(loader).secrets or [] if label != LABEL]
    return bytes(VaultLib(own).encrypt(plain)) if own else plain


def no_key(directory: Path) -> str:
    """Return what to do without the recovery key."""
    return (
        f"the secrets in {directory} are encrypted, and this user does not have the recovery key. "
        f"Next: tandem secrets join, or set {recovery_keys.VARIABLE}"
    )
