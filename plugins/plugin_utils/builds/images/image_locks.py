# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The lock of images that the catalog names by a tag: with it, all hosts and controllers get the same code."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from pathlib import Path
from threading import Lock as Mutex

from ...projects.texts import read_text, write_text
from . import images
from .images import ImageError

HEAD = "# The digests of the images that the catalog names by a tag. Commit this file. `tandem pull` updates it.\n"
LINE = re.compile(r"(\S+)\s+(sha256:[0-9a-f]{64})")
_WRITING = Mutex()


def read(lock: Path) -> dict[str, str]:
    """Return the digests by reference; none if there is no lock yet. Raises `ImageError`."""
    found: dict[str, str] = {}
    for number, line in enumerate(map(str.strip, read_text(lock).splitlines()), 1):
        if not line or line.startswith("#"):
            continue
        entry = LINE.fullmatch(line)
        if not entry:
            raise ImageError(
                f"{lock}, line {number}, is no image with its digest. Next: restore the file, or remove the line"
            )
        if found.setdefault(entry[1], entry[2]) != entry[2]:
            raise ImageError(f"{lock} has two digests for {entry[1]}. Next: remove one of the lines")
    return found


def locked(reference: str, lock: Path) -> str:
    """Return a reference with its digest, which is added to the lock if it is missing. Raises `ImageError`."""
    with _WRITING:
        known = read(lock)
        if reference not in known:
            known[reference] = images.present_digest(reference)
            _write(lock, known)
    return f"{reference}@{known[reference]}"


def update(references: Iterable[str], lock: Path, write: bool = True) -> dict[str, tuple[str, str]]:
    """Lock the present digests, of all references or of none; return the former and the present one of each.

    The former one is empty if there was none. Raises `ImageError`.
    """
    known = read(lock)
    present = {reference: images.present_digest(reference) for reference in sorted(set(references))}
    if write and known | present != known:
        _write(lock, known | present)
    return {reference: (known.get(reference, ""), digest) for reference, digest in present.items()}


def _write(lock: Path, digests: Mapping[str, str]) -> None:
    try:
        write_text(lock, HEAD + "".join(f"{name} {digests[name]}\n" for name in sorted(digests)))
    except OSError as error:
        raise ImageError(f"{lock} can't be written: {error.strerror}") from None
