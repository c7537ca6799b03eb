# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Pack files of a folder as a layer, on the controller and on hosts. Knows nothing of Ansible.

Layers keep links, which wheels can't. No link is ever followed: the folders are made by the code of others.
"""

from __future__ import annotations

import gzip
import os
import stat
import tarfile
from collections.abc import Iterable, Iterator
from pathlib import Path, PurePosixPath

from .layers import REMOVED

MODIFIED = 315532800  # 1980-01-01: the same files give the same layer


def walk(folder: Path) -> Iterator[tuple[str, os.stat_result]]:
    """Return the paths of all folders, files and links below a folder, each folder before its content."""
    todo = [""]
    while todo:
        above = todo.pop()
        with os.scandir(folder / above) as entries:
            for entry in sorted(entries, key=lambda entry: entry.name):
                yield above + entry.name, entry.stat(follow_symlinks=False)
                if entry.is_dir(follow_symlinks=False):
                    todo.append(f"{above}{entry.name}/")


def pack(
    folder: Path, names: Iterable[str], file: Path, removed: Iterable[str] = (), times: bool = False
) -> int:
    """Write a layer with these results of `walk`, and return the bytes of its files.

    `removed`: paths that it removes from the layers below. `times`: keep when files were changed.
    """
    total = 0
    with (
        file.open("wb") as plain,
        gzip.GzipFile("", "wb", compresslevel=1, fileobj=plain, mtime=0) as stream,
        tarfile.open(fileobj=stream, mode="w", format=tarfile.PAX_FORMAT) as archive,
    ):
        for name in sorted(removed):
            path = PurePosixPath(name)
            archive.addfile(tarfile.TarInfo(str(path.with_name(REMOVED + path.name))))
        for name in sorted(names):
            total += _add(archive, folder / name, name, times)
    return total


def _add(archive: tarfile.TarFile, path: Path, name: str, times: bool) -> int:
    found, entry = path.lstat(), tarfile.TarInfo(name)
    entry.mode = 0o755 if found.st_mode & stat.S_IXUSR else 0o644
    entry.mtime = int(found.st_mtime) if times else MODIFIED
    if stat.S_ISREG(found.st_mode):
        entry.size = found.st_size
        with path.open("rb") as content:
            archive.addfile(entry, content)
    elif stat.S_ISLNK(found.st_mode):
        entry.type, entry.linkname = tarfile.SYMTYPE, str(path.readlink())
        archive.addfile(entry)
    elif stat.S_ISDIR(found.st_mode):
        entry.type = tarfile.DIRTYPE
        archive.addfile(entry)
    return entry.size
