# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Access to the controller's files; tests replace it by a table."""

from __future__ import annotations

import posixpath
from collections.abc import Callable
from pathlib import Path
from typing import Protocol

from ..projects.texts import ENCRYPTED


def read_text(path: str, read: Callable[[str], str]) -> str:
    """Return a file's text; bytes that are no UTF-8 become surrogates, by which their encoding can be named.

    ``read`` is Ansible's: it decrypts, and raises its errors for files that can't be read.
    """
    try:
        data = Path(path).read_bytes()
    except OSError:
        return read(path)
    return read(path) if data.startswith(ENCRYPTED) else data.decode("utf-8", "surrogateescape")


class ProjectFiles(Protocol):
    """Questions about files on the controller; every path is absolute."""

    def exists(self, path: str) -> bool:
        """Return whether a file or folder is there."""

    def text(self, path: str) -> str | None:
        """Return a file's text, or None when it can't be read."""

    def start(self, path: str, size: int) -> bytes:
        """Return the first bytes of a file, not decrypted; none when it can't be read."""

    def names(self, folder: str) -> list[str]:
        """Return the names in a folder, an empty list when it can't be read."""


class ControllerFiles:
    """The real file system of the controller. ``read`` returns a file's text, decrypted; it may raise OSError."""

    def __init__(self, read: Callable[[str], str]) -> None:
        self._read = read

    def exists(self, path: str) -> bool:
        """Return whether a file or folder is there."""
        return Path(path).exists()

    def text(self, path: str) -> str | None:
        """Return a file's text, or None when it can't be read."""
        try:
            return read_text(path, self._read)
        except (OSError, UnicodeDecodeError):
            return None

    def start(self, path: str, size: int) -> bytes:
        """Return the first bytes of a file, not decrypted; none when it can't be read."""
        try:
            with Path(path).open("rb") as file:
                return file.read(size)
        except OSError:
            return b""

    def names(self, folder: str) -> list[str]:
        """Return the names in a folder, an empty list when it can't be read."""
        try:
            return sorted(entry.name for entry in Path(folder).iterdir())
        except OSError:
            return []


def absolute(project_dir: str, path: str) -> str:
    """Return a catalog's path as an absolute one; relative paths start in the project's folder."""
    return posixpath.normpath(posixpath.join(project_dir, path))
