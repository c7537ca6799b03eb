# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What a release is made from, and its id: the hash of the app's files, its lock and the hosts' Python."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from . import images
from .boundary import Boundary
from .layout import is_node_project
from .lock import Lock, local_folders, parse_lock
from .locking import MAKE_LOCK, lock_command, lock_file
from .sandbox import Sandbox
from .sources import Project, SourceError, hashed, read_node, read_site, with_local
from .target import Target
from .texts import decoded
from .wheel import Wheel, identify

# Part of every id: raise it when the same inputs shall give another release.
BUILDER = 1
ID_LENGTH = 12


@dataclass(frozen=True)
class App:
    """What a catalog entry's `app:` or `image:` is.

    `kind` is folder (or a single program), archive, wheel, requirement, site or image, `source` a path. That of a
    requirement ends with name==version; only its lock exists, as `<source>.lock`. That of an image can be a reference;
    `image`: what its catalog entry allows it (`images.check`).
    """

    service: str
    kind: str
    source: str
    target: Target = field(default_factory=Target)
    image: Mapping[str, Any] = field(default_factory=dict, hash=False)

    @property
    def folder(self) -> Path:
        """Return the folder with the lock."""
        return Path(self.source) if Path(self.source).is_dir() else Path(self.source).parent

    @property
    def requirement(self) -> str:
        """Return name==version; empty for other kinds."""
        return Path(self.source).name if self.kind == "requirement" else ""


@dataclass(frozen=True)
class Inputs:
    """Everything a release is made from; `projects[0]` is the app where it is a folder."""

    app: App
    lock: str = ""
    projects: tuple[Project, ...] = ()
    wheel: Wheel | None = None
    program: str = ""  # the hash of the files of a program that is no Python package
    files: tuple[str, ...] = ()  # those of a program's folder
    boundary: Boundary | None = None  # of a branch

    @property
    def id(self) -> str:
        """The release's id; where the app lies plays no part in it."""
        facts = {
            "builder": BUILDER,
            "service": self.app.service,
            "python": self.app.target.python,
            "machine": self.app.target.machine,
            "lock": self.lock,
            "projects": [(project.name, project.digest) for project in self.projects],
            "wheel": self.wheel.sha256 if self.wheel else "",
            "requirement": self.app.requirement,
            **({"program": self.program} if self.program else {}),
        }
        return hashlib.sha256(json.dumps(facts, sort_keys=True).encode()).hexdigest()[:ID_LENGTH]

    @property
    def static(self) -> str:
        """The hash by which the cache knows the app's static files; empty where there are none."""
        if self.app.kind == "site":
            return f"site-{self.program}"
        return self.projects[0].digest if self.projects and self.projects[0].assets else ""


def read_inputs(app: App, sandbox: Sandbox | None = None) -> Inputs:
    """Read and hash what an app's release is made from. Raises `SourceError`, `LockError` and `BoundaryError`."""
    if sandbox is None or not sandbox.branch:
        return _read(app, None)
    if app.kind == "image":
        raise SourceError(
            "the image of a branch can't be built in the sandbox. Next: tandem preview --trusted"
        )
    boundary = Boundary.of(app.folder, sandbox.hidden)
    boundary.check(Path(app.source))
    found = _read(app, boundary)
    projects = tuple(replace(project, digest=sandbox.key(project.digest)) for project in found.projects)
    return replace(
        found, projects=projects, program=found.program and sandbox.key(found.program), boundary=boundary
    )


def read_lock(inputs: Inputs, sandbox: Sandbox) -> Lock:
    """Return the packages of a release. Raises `LockError` and `BoundaryError`."""
    app = inputs.app
    lock = parse_lock(inputs.lock, app.target, app.folder, make_lock(app))
    return inputs.boundary.confined(lock, sandbox.reads or ()) if inputs.boundary else lock


def _read(app: App, boundary: Boundary | None) -> Inputs:
    path = Path(app.source)
    if app.kind == "image":
        return Inputs(app, program=images.digest(app.source))
    if app.kind == "wheel" and not path.is_file():
        raise SourceError(f"wheel {path} does not exist")
    if app.kind in ("requirement", "wheel"):
        lock = _lock_text(path.with_name(f"{path.name}.lock"), app, boundary)
        return Inputs(app, lock=lock, wheel=identify(path) if app.kind == "wheel" else None)
    if path.is_file():
        return Inputs(app, program=hashlib.sha256(path.read_bytes()).hexdigest())
    if not path.is_dir():
        raise SourceError(f"folder {path} does not exist")
    if app.kind == "site" or is_node_project(_names(path)):
        files = read_site(path) if app.kind == "site" else read_node(path)
        if boundary:
            boundary.check_links(path, files)
        return Inputs(app, program=hashed(path, files), files=tuple(files))
    lock = _lock_text(path / lock_file(_names(path), _reader(path)), app, boundary)
    return Inputs(app, lock=lock, projects=tuple(with_local(path, local_folders(lock, path), boundary)))


def make_lock(app: App) -> str:
    """Return the command that makes an app's lock."""
    if app.kind == "requirement":
        return f"echo '{app.requirement}' | " + MAKE_LOCK.format(
            python=app.target.python, source="-", lock=f"'{app.source}.lock'"
        )
    if app.kind == "wheel":
        return f"echo {app.source} | " + MAKE_LOCK.format(
            python=app.target.python, source="-", lock=f"{app.source}.lock"
        )
    return lock_command(app.source, _names(app.folder), _reader(app.folder), app.target.python)


def _names(folder: Path) -> set[str]:
    return {path.name for path in folder.iterdir()} if folder.is_dir() else set()


def _reader(folder: Path) -> Callable[[str], str | None]:
    """Return the function that reads a file in a folder."""

    def read(name: str) -> str | None:
        path = folder / name
        return decoded(path.read_bytes()) if path.is_file() else None

    return read


def _lock_text(path: Path, app: App, boundary: Boundary | None) -> str:
    if boundary:
        boundary.check(path)
    try:
        return decoded(path.read_bytes())
    except FileNotFoundError:
        how = make_lock(app)
        raise SourceError(
            f"{path} does not exist. A release needs a lock file; create it with:  {how}"
        ) from None
