# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Recognize dumps of Postgres and Redis by their content, also if they are compressed."""

from __future__ import annotations

import bz2
import gzip
import lzma
import re
import zlib
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

from ....module_utils.postgres import dumps

OPENERS: dict[bytes, Callable[[Path], Any]] = {
    dumps.GZIP: gzip.open,
    b"BZh": bz2.open,
    b"\xfd7zXZ": lzma.open,
}
BINARY = re.compile(dumps.ARCHIVE.pattern + rb"|REDIS\d{4}|VALKEY\d{3}")
HEADER = re.compile(rb"(?m)^-- PostgreSQL database (cluster )?dump\r?$")
ROWS = re.compile(rb"(?im)^(COPY .* FROM stdin|INSERT INTO )")
LONGEST_SCHEMA = 16 * 1024**2  # bytes


def is_binary(path: Path) -> bool:
    """Return whether a file is a dump of Redis, or one of pg_dump in the formats custom or tar."""
    return BINARY.match(_start(path, dumps.START_BYTES)) is not None


def is_dump(path: Path) -> bool:
    """Return whether a file is a binary dump, or a plain one of pg_dump that has rows."""
    start = _start(path, dumps.START_BYTES)
    return bool(BINARY.match(start) or (HEADER.search(start.replace(b"\0", b"")) and has_rows(path)))


def has_rows(path: Path) -> bool:
    """Return whether a file of SQL has more than a schema."""
    start = _start(path, LONGEST_SCHEMA)
    return len(start) == LONGEST_SCHEMA or ROWS.search(start.replace(b"\0", b"")) is not None  # also UTF-16


def has_owner(path: Path, roles: Iterable[str]) -> bool:
    """Return whether a dump names one of these roles."""
    start = _start(path, LONGEST_SCHEMA)
    return any(re.search(rb"\b%s\b" % re.escape(role.encode()), start) for role in roles)


def _start(path: Path, size: int) -> bytes:
    """Return the first bytes of a file, unpacked; none if it can't be read."""
    try:
        if not path.is_file():
            return b""
        with path.open("rb") as file:
            start = file.read(size)
        for magic, opener in OPENERS.items():
            if start.startswith(magic):
                with opener(path) as file:
                    return bytes(file.read(size))
    except (OSError, EOFError, zlib.error, lzma.LZMAError):
        return b""
    return start
