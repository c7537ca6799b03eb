# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The files of the platform that lie among those of an app, or that its links lead to.

Every release, site and build context takes its files from `Filter.kept`. The secret store and the platform's data never
pass. Its other files do not pass with `strict_files`; without that key, a notice names them.
"""

from __future__ import annotations

import functools
import os
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from ...projects.texts import listed, read_text
from . import dump_files

# Files of every secret store, with a key that they have (secrets/identity.py, secrets/published.py).
STORE_FILES = {".platform.json": '"encrypted"', ".published.json": '"fingerprint"'}
PLATFORM_FILE = "inventory/group_vars/all/platform.yml"  # as `tandem new` writes it
# Beside the inventory, what belongs to the platform in a folder that it shares with an app.
OF_PLATFORM = re.compile(r"ansible\.cfg|images\.lock|[^/]+\.env|runtimes/[^/]+\.lock|(group|host)_vars/.+")
# If these name a file, the app does not need it for that.
NO_CODE = re.compile(r"(?i)(.*/)?(\.[^/]*|node_modules/.*|[^/]*compose[^/]*\.ya?ml|[^/]*\.(md|rst|txt|log))")
LONGEST_CODE = 1024**2  # bytes
ALL_SQL = re.compile(r"""[*"'`]\.sql\b""")
MIGRATIONS = {"migration", "migrations", "migrate"}
LEFT_OUT = (
    "{service}: these files of {folder} are left out, because they are secrets, dumps or files of the platform: "
    "{names}. Next: if the app needs one, list it in `files`, or move it out of the platform's folder"
)
INCLUDED = (
    "{service}: these dumps or files of the platform in {folder} are deployed with it, where others can read them: "
    "{names}. Next: add  strict_files: true  to its entry, and change the passwords that they have"
)


@dataclass(frozen=True)
class Private:
    """What the inventory says about the platform's files (views/releases.py). All paths are absolute.

    `folder`: the platform's. `files`: env files and those of build secrets. `init`: of all databases, and `owners`:
    their roles. `moved`: the folders into which a move from Compose has copied volumes; each has an archive beside it.
    `words`: the entry's commands and variables, which can name files that the app needs.
    """

    strict: bool = False
    folder: str = ""
    store: str = ""
    files: Sequence[str] = ()
    init: Sequence[str] = ()
    owners: Sequence[str] = ()
    moved: Sequence[str] = ()
    words: Sequence[str] = ()


class _Found(NamedTuple):
    """The file or folder that is private. `always`: also without `strict_files`; `is_data`: a dump, or secrets."""

    top: str
    always: bool = False
    is_data: bool = False


class Filter:
    """Selects the files of one service, whose app is of this `kind`, and collects what its user must know."""

    def __init__(self, service: str, kind: str, private: Private) -> None:
        self.service, self.kind, self.private = service, kind, private
        self.left_out: set[str] = set()  # files and folders
        self.removals: list[str] = []  # notices for a release that was made now
        self.notices: list[str] = []
        self._real = functools.cache(lambda path: Path(os.path.realpath(path)))
        self._is_platform = functools.cache(self._has_platform)
        self._is_store = functools.cache(self._has_store)
        self._files, self._init = (set(map(self._real, paths)) for paths in (private.files, private.init))
        moved = [path for path in private.moved if Path(f"{path}.tar").is_file()]
        self._moved = {self._real(path + end) for path in moved for end in ("", ".tar")}

    def kept(self, folder: Path, names: Sequence[str], code: str = "") -> list[str]:
        """Return those files of a folder that the service gets. `code`: of the app, from outside of the folder."""
        root = self._real(folder)
        found = {name: one for name in names if (one := self._by_place(root, name))}
        data = [
            name for name in names if self._is_data(root / name) and not found.get(name, _Found("")).always
        ]
        if not found and not data:
            return list(names)
        others = (name for name in names if name not in found and name not in data)
        code = "\n".join([code, *self.private.words, *_texts(root, others)])
        for name in data:
            always = self._is_never_kept(root / name, code, name in found)
            if always is None:
                found.pop(name, None)
            else:
                found[name] = _Found(name, always, is_data=True)
        out = {name: one for name, one in found.items() if one.always or self.private.strict}
        kept = [name for name in names if name not in out]
        needed = {str(above) for name in kept for above in Path(name).parents}
        self.left_out |= {name if one.top in needed else one.top for name, one in out.items()}
        # The steps of a Dockerfile can use a file without naming it.
        missed = {one.top for name, one in out.items() if one.is_data or self.kind == "image" or name in code}
        included = {one.top for name, one in found.items() if name not in out}
        for notices, text, tops in ((self.removals, LEFT_OUT, missed), (self.notices, INCLUDED, included)):
            if tops:
                notices.append(text.format(service=self.service, folder=folder, names=listed(sorted(tops))))
        return kept

    def _by_place(self, root: Path, name: str) -> _Found | None:
        """Return whether a file is private because of where it lies, or where it leads."""
        path = root / name
        real = self._target(path)
        places = [one for end in dict.fromkeys((path, real)) for one in (end, *end.parents)]
        places = [one for one in places if one != root and one not in root.parents]

        def top(place: Path) -> str:
            return str(place.relative_to(root)) if path.is_relative_to(place) else name

        for place in places:
            if place in self._moved or self._is_store(place):
                return _Found(top(place), always=True, is_data=True)
        # A package of the app can have the name of the platform.
        folders = (one for one in places if self._is_platform(one) and not (one / "__init__.py").exists())
        if own := next(folders, None) or self._of_platform(path, root) or self._of_platform(real, root):
            return _Found(top(own))
        # Bundlers read hidden env files, which only an image could have.
        is_sent = self.kind == "image" or not path.name.startswith(".")
        return _Found(name) if is_sent and real in self._files else None

    def _is_data(self, path: Path) -> bool:
        return self._target(path) in self._init or dump_files.is_dump(path)

    def _is_never_kept(self, path: Path, code: str, is_of_platform: bool) -> bool | None:
        """Return whether no entry may have a dump or init file; None if it is the app's own, such as its schema.

        `code`: that of the app. `is_of_platform`: whether the file lies among those of the platform.
        """
        is_dump, is_init = dump_files.is_dump(path), self._target(path) in self._init
        if is_dump and dump_files.has_owner(path, self.private.owners):
            return True
        if path.suffix and re.search(rf"(?<![\w.-]){re.escape(path.name)}(?![\w-]|\.\w)", code):
            return False if is_dump else None
        if is_of_platform or self.kind == "site" or dump_files.is_binary(path) or (is_dump and is_init):
            return True
        # Programs also read SQL without naming each file.
        if not dump_files.has_rows(path) or MIGRATIONS & {path.parent.name, path.parent.parent.name}:
            return None
        return False if is_dump else None if ALL_SQL.search(code) else True

    def _target(self, path: Path) -> Path:
        return self._real(path) if path.is_symlink() else self._real(path.parent) / path.name

    def _of_platform(self, path: Path, root: Path) -> Path | None:
        """Return the inventory that has a file, or the file itself if platforms have it beside their inventory."""
        for folder in filter(self._is_platform, path.parents):
            inner = path.relative_to(folder)
            if OF_PLATFORM.fullmatch(inner.as_posix()):
                return path
            for place in (folder.joinpath(*inner.parts[:depth]) for depth in (1, 2)):
                if not root.is_relative_to(place) and _exists(place / "group_vars"):
                    return place
        return None

    def _has_platform(self, folder: Path) -> bool:
        """Return whether a folder is that of a platform; also of another one, or in the checkout of a branch."""
        is_own = bool(self.private.folder) and folder == self._real(self.private.folder)
        return is_own or _exists(folder / PLATFORM_FILE)

    def _has_store(self, folder: Path) -> bool:
        is_own = bool(self.private.store) and folder == self._real(self.private.store)
        return (
            is_own
            or (folder.name == ".secrets" and _exists(folder.parent / "group_vars"))
            or any(
                _exists(folder / name) and key in read_text(folder / name)
                for name, key in STORE_FILES.items()
            )
        )


def _exists(path: Path) -> bool:
    """Return whether a path can be read; the folders above it may be closed to this user."""
    return os.access(path, os.R_OK)


def _texts(root: Path, names: Iterable[str]) -> Iterator[str]:
    """Return the texts of an app's code and settings."""
    for path in (root / name for name in names if not NO_CODE.fullmatch(name)):
        if not path.is_symlink() and path.is_file() and path.stat().st_size <= LONGEST_CODE:
            yield read_text(path)
