# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The whole secret store as one encrypted file, as the hosts have it.

The same secrets always result in the same file, so that a run copies it only after a change. Beside
the secrets, it has the hidden files with the platform's id, version and recovery key: unpacked, it is a whole store.
"""

from __future__ import annotations

import gzip
import hashlib
import hmac
import io
import tarfile
from collections.abc import Mapping

from ansible.errors import AnsibleError
from ansible.parsing.vault import VaultLib, VaultSecret

from .store import SecretError

LARGEST_BYTES = 64 * 1024 * 1024


def pack(contents: Mapping[str, bytes]) -> bytes:
    """Return secrets by name as a compressed tar archive."""
    packed = io.BytesIO()
    with (
        gzip.GzipFile(fileobj=packed, mode="wb", mtime=0) as compressed,
        tarfile.open(fileobj=compressed, mode="w") as archive,
    ):
        for name, content in sorted(contents.items()):
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(content), 0o600
            archive.addfile(entry, io.BytesIO(content))
    return packed.getvalue()


def unpack(packed: bytes) -> dict[str, bytes]:
    """Return the files of an archive by name. Raises `SecretError`."""
    contents = {}
    try:
        with gzip.GzipFile(fileobj=io.BytesIO(packed)) as compressed:
            plain = compressed.read(LARGEST_BYTES + 1)
        if len(plain) > LARGEST_BYTES:
            raise SecretError(f"the copy of the secret store has more than {LARGEST_BYTES} bytes")
        with tarfile.open(fileobj=io.BytesIO(plain)) as archive:
            for entry in archive:
                if entry.isfile() and (file := archive.extractfile(entry)):
                    contents[entry.name] = file.read()
    except (OSError, EOFError, tarfile.TarError) as error:
        raise SecretError(f"the copy of the secret store is damaged: {error}") from None
    return contents


def secrets_of(files: Mapping[str, bytes]) -> dict[str, bytes]:
    """Return the files of an archive without the hidden ones."""
    return {name: content for name, content in files.items() if not name.startswith(".")}


def fingerprint(archive: bytes) -> str:
    """Return what identifies the content of an archive."""
    return hashlib.sha256(archive).hexdigest()[:32]


def encrypt(archive: bytes, key: str, label: str = "") -> str:
    """Return the archive as `ansible-vault` reads it. `label`: the name of the password, by default its fingerprint."""
    password = VaultSecret(key.encode())
    # Another archive has another salt, as it must be.
    salt = hmac.digest(key.encode(), archive, "sha256")
    encrypted: bytes = VaultLib().encrypt(archive, password, label or fingerprint(archive), salt)
    return encrypted.decode()


def decrypt(encrypted: str, key: str) -> bytes | None:
    """Return the archive, or None if the key is another one."""
    try:
        return bytes(VaultLib([("key", VaultSecret(key.encode()))]).decrypt(encrypted.encode()))
    except AnsibleError:
        return None
