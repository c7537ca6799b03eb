# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The folders that wheels are built from: which files count, their hash, and what lies beside them.

Only the files that are hashed are ever copied to where a wheel is built, so a release's id covers all of it.
"""

from __future__ import annotations

import hashlib
import re
import shutil
import tomllib
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ...projects.layout import is_package
from ...projects.lock_commands import LOCK_NAME
from ...projects.texts import read_text
from .boundary import Boundary
from .file_selection import (
    LEFT_OUT,
    LEFT_OUT_AT_TOP,
    OUTPUTS,
    Rules,
    made_by_npm,
    made_by_packaging,
    selected,
)
from .private_files import Filter

# Settings of hatchling with which a package has all files of its folder.
EVERYTHING = re.compile(r"""include\s*=\s*\[\s*["']\*\*?(/\*)?["']""")


class SourceError(Exception):
    """A source folder can't be used; the message names it and the fix."""


@dataclass(frozen=True)
class Project:
    """A folder with a Python project: its name, its hash, its local packages' folders, the files that count.

    `assets` is the folder, relative to it, whose files a bundler makes; empty where there is none. `settings` is its
    pyproject.toml. If `is_package` is false, the folder is packed as it is. `boundary`: if it is the code of others.
    """

    folder: Path
    name: str
    digest: str
    local: tuple[Path, ...]
    assets: str = ""
    files: tuple[str, ...] = ()
    settings: dict[str, Any] = field(default_factory=dict)
    is_package: bool = True
    boundary: Boundary | None = None

    @property
    def is_confirmed(self) -> bool:
        """Return whether its settings say that a build backend packs all that it needs."""
        return self.settings.get("tool", {}).get("tandem", {}).get("package") is True


def read_project(
    folder: Path, boundary: Boundary | None = None, package: bool | None = None, private: Filter | None = None
) -> Project:
    """Read a project folder. Raises `SourceError` for an unusable pyproject.toml, and `BoundaryError`.

    `package`: the key of the catalog, which wins over the project's settings. `private`: selects its files.
    """
    file = folder / "pyproject.toml"
    if boundary:
        boundary.check(folder)
        boundary.check(file)
    try:
        text = read_text(file)
        settings = tomllib.loads(text)
    except tomllib.TOMLDecodeError as error:
        raise SourceError(f"{file}: {error}") from None
    if package is not None:
        settings.setdefault("tool", {}).setdefault("tandem", {})["package"] = package
    local = tuple(_local_folders(file, settings))
    assets = _assets_folder(file, settings)
    bundler = folder / assets if assets else None
    files = selected(folder, Rules(lambda path: _is_output(path, folder, bundler, text), bundler))
    complete = is_package(folder, settings, files)
    if not complete:
        files = selected(
            folder, Rules(lambda path: _is_made(path, folder, bundler), bundler, development=False)
        )
    if boundary:
        boundary.check_links(folder, files)
    files = private.kept(folder, files) if private else files
    total = hashed(folder, files)
    about = settings.get("project") or settings.get("tool", {}).get("poetry", {})
    name = about.get("name")
    if not isinstance(name, str) or not name:
        name = "" if complete else f"tandem-{total[:8]}"
    return Project(
        folder,
        name,
        total if complete else f"{total}-folder",
        local,
        assets,
        tuple(files),
        settings,
        complete,
        boundary,
    )


def _is_output(path: Path, folder: Path, bundler: Path | None, text: str) -> bool:
    """Return whether a folder `build` or `dist` can't be part of the packages that a build backend packs."""
    if bundler and path.is_relative_to(bundler):
        return made_by_npm(path)
    name = path.relative_to(folder)
    if EVERYTHING.search(text):
        return _is_made(path, folder, bundler)
    inside = any((folder / above / "__init__.py").exists() for above in list(name.parents)[:-1])
    return not inside and (len(name.parts) == 1 or name.as_posix() not in text)


def _is_made(path: Path, folder: Path, bundler: Path | None) -> bool:
    """Return whether a build creates a folder `build` or `dist` of an application again."""
    if bundler and path.is_relative_to(bundler):
        return made_by_npm(path)
    return path.parent == folder and made_by_packaging(path)


def read_node(folder: Path) -> list[str]:
    """Return the files that count in a project for Node.js."""
    return selected(folder, Rules(made_by_npm, folder))


def read_site(folder: Path) -> list[str]:
    """Return the files that count in a static site or its project, also its folders `docs` and `tests`."""
    return selected(folder, Rules(made_by_npm, folder, left_out_at_top=()))


def with_local(
    folder: Path,
    locked: Iterable[Path] = (),
    boundary: Boundary | None = None,
    package: bool | None = None,
    private: Filter | None = None,
) -> list[Project]:
    """Return a project, the projects that it names as local, and theirs, each once; itself first.

    `locked`: further local projects, which its lock names. `package`: for the first one, see `read_project`.
    """
    found: dict[Path, Project] = {}
    todo = [folder.resolve(), *locked]
    while todo:
        current = todo.pop(0)
        if current not in found:
            found[current] = read_project(current, boundary, None if found else package, private)
            todo += [path.resolve() for path in found[current].local]
    return list(found.values())


def _can_have_sources(folder: Path) -> bool:
    excluded = (*LEFT_OUT, *OUTPUTS)
    return folder.parts[:1] not in [(name,) for name in LEFT_OUT_AT_TOP] and not any(
        part in excluded or part.startswith(".") for part in folder.parts
    )


def copy_files(folder: Path, names: Iterable[str], destination: Path) -> None:
    """Copy files into an empty folder, where a build may leave what it likes."""
    for relative in names:
        target = destination / relative
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(folder / relative, target)


def _local_folders(file: Path, settings: dict[str, Any]) -> Iterator[Path]:
    listed = settings.get("tool", {}).get("tandem", {}).get("local", [])
    if not isinstance(listed, list) or not all(isinstance(item, str) for item in listed):
        raise SourceError(f'{file}: tool.tandem.local must be a list of folders, as in ["../common"]')
    for item in listed:
        folder = file.parent / item
        if not folder.is_dir():
            raise SourceError(f"{file}: tool.tandem.local names {item}, but {folder} is not a folder")
        yield folder


def _assets_folder(file: Path, settings: dict[str, Any]) -> str:
    named = settings.get("tool", {}).get("tandem", {}).get("assets", "")
    if not isinstance(named, str):
        raise SourceError(f'{file}: tool.tandem.assets must be a folder, as in "assets"')
    if not named:
        return ""
    folder = Path(named)
    if folder.is_absolute() or not _can_have_sources(folder):
        raise SourceError(
            f"{file}: tool.tandem.assets is {named}, which does not belong to a release. "
            "Next: name a folder of the project, without dots, build, dist and tests"
        )
    for needed in ("package.json", "package-lock.json"):
        if not (file.parent / folder / needed).is_file():
            raise SourceError(
                f"{file}: tool.tandem.assets names {named}, which has no {needed}. Next: in it, npm install"
            )
    return str(folder)


def hashed(folder: Path, names: Iterable[str]) -> str:
    """Return the hash of paths, contents and executable bits of files, except the lock."""
    total = hashlib.sha256()
    for relative in names:
        if relative == LOCK_NAME:
            continue
        path = folder / relative
        executable = bool(path.stat().st_mode & 0o100)
        content = hashlib.sha256(path.read_bytes()).hexdigest()
        total.update(f"{relative}\0{executable}\0{content}\n".encode())
    return total.hexdigest()
