# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Files that a project's repository has, and this checkout does not: of Git LFS, and of submodules."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterable, Iterator
from pathlib import Path

from ...projects.texts import read_text
from .file_selection import repository

POINTER = b"version https://git-lfs.github.com/spec/"
POINTER_BYTES = 1024  # pointers are smaller
SUBMODULE = re.compile(r"^\s*path\s*=\s*(.+?)\s*$", re.MULTILINE)
NOTICE = "{folder}: git has not fetched {names}, so the release is without the content. Next: git -C {place} {command}"


def notices(folder: Path, names: Iterable[str]) -> Iterator[str]:
    """Return what to fetch before a release. `names`: the files that the release is made from."""
    for missing, command in (
        ([name for name in names if _is_pointer(folder / name)], "lfs pull"),
        (_empty_submodules(folder), "submodule update --init --recursive"),
    ):
        if missing:
            listed = ", ".join(missing[:3]) + (f" and {len(missing) - 3} more" if len(missing) > 3 else "")
            yield NOTICE.format(folder=folder, names=listed, place=shlex.quote(str(folder)), command=command)


def _is_pointer(path: Path) -> bool:
    return path.stat().st_size < POINTER_BYTES and path.read_bytes().startswith(POINTER)


def _empty_submodules(folder: Path) -> list[str]:
    top, place = repository(folder), folder.resolve()
    paths = [top / path for path in SUBMODULE.findall(read_text(top / ".gitmodules"))] if top else []
    return [
        path.relative_to(place).as_posix()
        for path in paths
        if path.is_relative_to(place) and path.is_dir() and not any(path.iterdir())
    ]
