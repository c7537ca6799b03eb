# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Compare a project with the wheel that its build backend has packed, and name what the application may miss."""

from __future__ import annotations

import zipfile
import zlib
from collections.abc import Iterable
from pathlib import Path, PurePosixPath

from ...projects.layout import INCLUDED, TOOLS
from ...projects.texts import listed

NOTICE = (
    "{folder}: its build settings leave out {names}. Next: add `[tool.tandem]` with `package = false` to {file}, "
    "and the release has the whole folder; `package = true` confirms that they are not needed"
)


def left_out(folder: Path, names: Iterable[str], wheel: Path) -> list[str]:
    """Return the folders and files of an application that its wheel does not have.

    These are files in the folders of packed modules, and other folders at the top with Python files. The same content
    at another place of the wheel counts as packed.
    """
    paths = [PurePosixPath(name) for name in names]
    with zipfile.ZipFile(wheel) as archive:
        packed = {(PurePosixPath(info.filename).name, info.CRC) for info in archive.infolist()}
    missing = [path for path in paths if (path.name, zlib.crc32((folder / path).read_bytes())) not in packed]
    present = {
        path.parent for path in set(paths) - set(missing) if path.suffix == ".py" and len(path.parts) > 1
    }
    found = set()
    for path in missing:
        inside = next((above for above in path.parents if above in present), None)
        if inside is not None and path.suffix not in INCLUDED:
            found.add("/".join(path.parts[: len(inside.parts) + 1]) + ("/" if path.parent != inside else ""))
        elif inside is None and path.suffix == ".py" and len(path.parts) > 1 and not set(path.parts) & TOOLS:
            found.add(f"{path.parts[0]}/")
    return sorted(found)


def notice(folder: Path, names: Iterable[str]) -> str:
    """Return what a user should know about files that are left out."""
    return NOTICE.format(folder=folder, names=listed(list(names)), file=folder / "pyproject.toml")
