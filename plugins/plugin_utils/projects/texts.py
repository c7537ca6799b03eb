# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Texts of projects, as editors and PowerShell save them."""

from __future__ import annotations

import codecs
import os
from collections.abc import Sequence
from pathlib import Path

ENCRYPTED = b"$ANSIBLE_VAULT"
SHOWN = 5


def decoded(content: bytes) -> str:
    """Return a text without its byte order mark; PowerShell writes UTF-16."""
    is_utf16 = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    return content.decode("utf-16" if is_utf16 else "utf-8-sig", errors="replace")


def listed(names: Sequence[str]) -> str:
    """Return the first names as a text, and how many more there are."""
    return ", ".join([*names[:SHOWN], *([f"{len(names) - SHOWN} more"] if len(names) > SHOWN else [])])


def read_text(path: Path) -> str:
    """Return the text of a file; an empty one if there is no file."""
    return decoded(path.read_bytes()) if path.is_file() else ""


def write_text(path: Path, text: str) -> None:
    """Replace a file in one step, so that another run never reads a part of it. Raises `OSError`."""
    new = path.with_name(f".{os.getpid()}-{path.name}")
    new.write_text(text, encoding="utf-8")
    new.replace(path)


def remove_mark(path: Path) -> None:
    """Remove the byte order mark of a file in UTF-8, which tools for TOML refuse."""
    content = path.read_bytes() if path.is_file() else b""
    if content.startswith(codecs.BOM_UTF8):
        path.write_bytes(content.removeprefix(codecs.BOM_UTF8))
