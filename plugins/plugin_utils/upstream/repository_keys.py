# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The OpenPGP key of a package repository: downloaded, and selected by its fingerprint (RFC 9580).

apt verifies all signatures, also those that bind subkeys. This only makes sure that it gets no other primary key.
"""

from __future__ import annotations

import base64
import hashlib
import re
import tempfile
import textwrap
from collections.abc import Iterator
from pathlib import Path

from ..model.platform.apt_repositories import KEY_BEGINS, KEY_ENDS
from .download import DownloadError, download

PUBLIC_KEY = 6
# Signature, public key, user id, subkey, user attribute. No other packet belongs to a public key.
TAGS = {2, PUBLIC_KEY, 13, 14, 17}
LARGEST_BYTES = 1 << 20


class WrongKey(Exception):
    """A file does not have the key with the fingerprint; the message says what it has."""


def fetch(url: str, fingerprint: str, cache: Path) -> tuple[str, str]:
    """Return the key as text, and a warning if it is the one of the last download, which is kept in the folder `cache`.

    Raises `DownloadError`, `WrongKey` and `OSError`.
    """
    cache.mkdir(parents=True, exist_ok=True)
    kept = cache / f"{fingerprint}.asc"
    with tempfile.TemporaryDirectory(dir=cache) as folder:
        new = Path(folder, "key")
        try:
            download(url, new)
        except DownloadError as error:
            if not kept.exists():
                raise
            return select(kept.read_bytes(), fingerprint), f"{error}; using the key of the last download"
        key = select(new.read_bytes(), fingerprint)
        new.write_text(key, encoding="ascii")
        new.replace(kept)
    return key, ""


def select(content: bytes, fingerprint: str) -> str:
    """Return one key of a file with keys in text form, with its subkeys and signatures. Raises `WrongKey`."""
    keys: dict[str, bytes] = {}
    name = ""
    try:
        for tag, body in _packets(_decoded(content)):
            if tag == PUBLIC_KEY:
                hashed = b"\x99" + len(body).to_bytes(2) + body
                name = hashlib.sha1(hashed).hexdigest().upper()  # noqa: S324 - the definition of a fingerprint
            keys[name] = keys.get(name, b"") + bytes([0xC0 | tag, 0xFF]) + len(body).to_bytes(4) + body
    except (ValueError, IndexError, OverflowError):
        raise WrongKey("it is not a public key in text form") from None
    if fingerprint not in keys:
        raise WrongKey(f"its fingerprint is {', '.join(filter(None, keys)) or 'missing'}, not {fingerprint}")
    return _encoded(keys[fingerprint])


def _encoded(data: bytes) -> str:
    """Return a block with its checksum, without which GnuPG fails for some lengths."""
    checksum = 0xB704CE
    for byte in data:
        checksum ^= byte << 16
        for _ in range(8):
            checksum = checksum << 1 ^ (0x1864CFB if checksum & 0x800000 else 0)
    text, last = (base64.b64encode(part).decode() for part in (data, checksum.to_bytes(3)))
    return "\n".join([KEY_BEGINS, "", *textwrap.wrap(text, 64), f"={last}", KEY_ENDS, ""])


def _decoded(content: bytes) -> bytes:
    """Return the data of all blocks, without their headers and checksums. Raises `ValueError`."""
    blocks = [part.partition(KEY_ENDS)[0] for part in content[:LARGEST_BYTES].decode().split(KEY_BEGINS)[1:]]
    if not blocks:
        raise ValueError
    lines = [re.findall(r"(?m)^[A-Za-z0-9+/]+=*(?=\s*$)", block) for block in blocks]
    return b"".join(base64.b64decode("".join(block)) for block in lines)


def _packets(data: bytes) -> Iterator[tuple[int, bytes]]:
    """Yield the tag and the body of each packet. Raises `ValueError` and `IndexError`."""
    place = 0
    while place < len(data):
        first, second = data[place], data[place + 1]
        if not first & 0x40:  # the legacy format
            tag, header = first >> 2 & 0xF, (2, 3, 5)[first & 3]
            size = int.from_bytes(data[place + 1 : place + header])
        elif second < 192:
            tag, header, size = first & 0x3F, 2, second
        elif second < 224:
            tag, header, size = first & 0x3F, 3, (second - 192 << 8) + data[place + 2] + 192
        else:
            tag, header, size = first & 0x3F, 6, int.from_bytes(data[place + 2 : place + 6])
        place += header + size
        if tag not in TAGS or place > len(data):
            raise ValueError
        yield tag, data[place - size : place]
