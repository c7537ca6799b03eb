# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Secrets of one environment: one file each, generated once, in a folder on the controller.

The folder is private (0700), so are the files (0600). Values are never logged and appear in no message.
"""

from __future__ import annotations

import re
import secrets
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec

from . import published
from .guarded import is_irreplaceable
from .private_files import locked, make_private_directories, write_private

KINDS = ("random", "ec-p256")
PROVIDED = "provided"  # by the owner of the platform, never generated
RANDOM_LENGTH = 32
# 32 characters out of 62: about 190 bits, with nothing that a shell, a DSN or a URL would have to quote.
RANDOM_ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
PART = re.compile(r"[A-Za-z0-9_][A-Za-z0-9._@-]*")
PUBLIC = ".pem"
SHOWN = 5  # names in a message


class SecretError(Exception):
    """A secret can't be generated or read; the message contains its path and the fix, never its value."""


@dataclass(frozen=True)
class Store:
    """A folder of secrets.

    `encrypt` turns a secret's bytes into what is stored (it may return them as they are); `decrypt` gets
    a file's path and returns its plain bytes.
    """

    directory: Path
    encrypt: Callable[[bytes], bytes]
    decrypt: Callable[[Path], bytes]

    def get(self, name: str, kind: str = "random") -> str:
        """Return the secret of this name, such as "postgres/users"; make it if there is none yet.

        Safe when several processes ask for the same new secret at once: all get the same value.
        Raises `SecretError`.
        """
        path = self._path(name)
        if kind == PROVIDED:
            self.ensure(name, kind)
            kind = "random"
        if kind not in KINDS:
            raise SecretError(f"secret {name}: kind must be one of {', '.join(KINDS)}, not '{kind}'")
        try:
            if not path.exists():
                self._make(path, kind)
            value = self.decrypt(path).decode()
        except OSError as error:
            raise SecretError(f"secret {name}: {error.strerror} ({path})") from None
        if not value.strip():
            raise SecretError(
                f"secret {name}: {path} is empty. Next: remove it; the next run fetches or generates it."
            )
        # A file that was written by hand may end with a newline; spaces can be part of a password.
        return value if kind != "random" else value.removesuffix("\n")

    def ensure(self, name: str, kind: str) -> None:
        """Make the secret of this name if there is none yet.

        Raises `SecretError`, also if it is one that somebody has to provide.
        """
        path = self._path(name)
        if not path.exists():
            if kind == PROVIDED:
                owner, secret = name.split("/")[-2:]
                raise SecretError(f"the secret {name} is missing. Next: tandem secrets set {owner} {secret}")
            self._make(path, kind)

    def read(self, name: str) -> bytes:
        """Return the content of a file, as it was written. Raises `SecretError`."""
        try:
            return self.decrypt(self.place(name))
        except OSError as error:
            raise SecretError(f"secret {name}: {error.strerror}") from None

    def place(self, name: str) -> Path:
        """Return the path of any file of the store, also of one that was put there by hand."""
        parts = name.split("/")
        if not all(parts) or any(part.startswith(".") for part in parts):
            raise SecretError(f"{name!r} is no name for a file of the secret store")
        return self.directory.joinpath(*parts)

    def write(self, name: str, content: bytes) -> None:
        """Write any file of the store; certificates and public keys stay readable for other programs."""
        path = self.place(name)
        make_private_directories(path.parent)
        with locked(self.directory):
            write_private(path, content if name.endswith(PUBLIC) else self.encrypt(content))

    def find(self, name: str) -> str | None:
        """Return a secret, or None if there is none; makes nothing. Raises `SecretError`."""
        path = self._path(name)
        try:
            return self.decrypt(path).decode() if path.exists() else None
        except OSError as error:
            raise SecretError(f"secret {name}: {error.strerror} ({path})") from None

    def changed_at(self, name: str) -> float | None:
        """Return when a secret was written, in seconds of time.time(); None if there is none."""
        path = self._path(name)
        return path.stat().st_mtime if path.exists() else None

    def put(self, name: str, value: str) -> None:
        """Give a secret this value, in one step."""
        path = self._path(name)
        make_private_directories(path.parent)
        with locked(self.directory):
            write_private(path, self.encrypt(value.encode()))

    def rename(self, name: str, new: str) -> None:
        """Put a secret in the place of another one, in one step."""
        published.note_removal(self.directory, name)
        with locked(self.directory):
            self._path(name).replace(self._path(new))

    def remove(self, name: str) -> bool:
        """Remove a secret, also from the next copy on the hosts; return whether it existed."""
        path = self.place(name)
        if not path.exists():
            return False
        published.note_removal(self.directory, name)
        path.unlink()
        return True

    def check_complete(self) -> None:
        """Raise `SecretError` if the folder has lost secrets that the hosts have."""
        if names := published.lost(self.directory):
            raise SecretError(
                f"{self.directory} lacks {some_of(names)}. Next: tandem deploy --check fetches them from the hosts"
            )

    def _path(self, name: str) -> Path:
        parts = name.split("/")
        if not all(PART.fullmatch(part) for part in parts):
            raise SecretError(
                f"secret '{name}': a name consists of letters, digits, '_', '.', '@' and '-', in parts "
                "separated by '/'"
            )
        return self.directory.joinpath(*parts)

    def _make(self, path: Path, kind: str) -> None:
        self.check_complete()
        make_private_directories(path.parent)
        with locked(self.directory):
            if path.exists():  # another process was faster
                return
            value = generate(kind)
            write_private(path, self.encrypt(value.encode()))


def some_of(names: Sequence[str]) -> str:
    """Return the first names of secrets for a message; those that can't be replaced come first."""
    first = sorted(names, key=lambda name: (not is_irreplaceable(name), name))[:SHOWN]
    return ", ".join(first) + (f" and {len(names) - SHOWN} more" if len(names) > SHOWN else "")


def generate(kind: str) -> str:
    """Return a new secret: RANDOM_LENGTH letters and digits, or a P-256 private key as PEM (PKCS#8)."""
    if kind == "ec-p256":
        return (
            ec.generate_private_key(ec.SECP256R1())
            .private_bytes(
                serialization.Encoding.PEM,
                serialization.PrivateFormat.PKCS8,
                serialization.NoEncryption(),
            )
            .decode()
        )
    return "".join(secrets.choice(RANDOM_ALPHABET) for _ in range(RANDOM_LENGTH))


def public_key(name: str, private_pem: str) -> str:
    """Return the public half of a private key, as PEM. Raises `SecretError`."""
    try:
        key = serialization.load_pem_private_key(private_pem.encode(), password=None)
    except (ValueError, TypeError):
        raise SecretError(f"secret {name} is not a private key in PEM form") from None
    return (
        key.public_key()
        .public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo)
        .decode()
    )
