# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What a release is made from, and its id: the hash of the app's files, its lock and the hosts' Python."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from ..projects.layout import is_node_project
from ..projects.lock_commands import MAKE_LOCK, lock_command, lock_file, pinned
from ..projects.requirements_lock import Lock, local_folders, parse_lock
from ..projects.target import Target
from ..projects.texts import ENCRYPTED, decoded, read_text
from . import runtimes
from .cache import Cache, default_folder
from .images import dockerfiles, image_locks, images
from .isolation.sandbox import Sandbox
from .node.node_projects import NodeProject
from .python import own_packages
from .python.wheel import Wheel, identify
from .runtimes import Runtime
from .settings import Build, Command, Settings
from .sources.boundary import Boundary
from .sources.folders import Project, SourceError, hashed, read_node, read_site, with_local
from .sources.private_files import Filter, Private

# Part of every id: raise it when the same inputs shall give another release.
BUILDER = 1
ID_LENGTH = 12


@dataclass(frozen=True)
class App:
    """What a catalog entry's `app:` or `image:` is.

    `kind` is folder (or a single program), archive, wheel, requirement, site or image, `source` a path. That of a
    requirement ends with name==version; only its lock exists, as `<source>.lock`. That of an image can be a reference;
    `image`: what its catalog entry allows it (`images.check`), how a folder is built, and the `lock` of a tag.
    """

    service: str
    kind: str
    source: str
    target: Target = field(default_factory=Target)
    image: Mapping[str, Any] = field(default_factory=dict, hash=False)
    settings: Settings = field(default_factory=Settings, hash=False)

    @property
    def folder(self) -> Path:
        """Return the folder with the lock."""
        return Path(self.source) if Path(self.source).is_dir() else Path(self.source).parent

    @property
    def image_build(self) -> Mapping[str, Any]:
        """Return the keys of `build` that are for a Dockerfile."""
        return dict(self.image.get("build", {}))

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
    node: NodeProject | None = None  # if a host builds it; beside a project in Python, only for the build
    runtimes: tuple[Runtime, ...] = ()  # the first one runs it; none for entries that name no version
    notices: tuple[str, ...] = ()  # about files of the platform that it has
    removals: tuple[str, ...] = ()  # and about those that it is without

    @property
    def commands(self) -> Sequence[Command]:
        """The commands of its build on a host."""
        build = self.app.settings.build or Build()
        if build.commands is None:
            return self.node.commands() if self.node else []
        return build.commands

    @property
    def lacks_server(self) -> bool:
        """Whether the service starts gunicorn, which is not locked."""
        is_python = bool(self.projects or self.wheel or self.app.requirement)
        return is_python and "gunicorn" in self.app.settings.programs and not pinned("gunicorn", self.lock)

    @cached_property
    def id(self) -> str:
        """The release's id; where the app lies plays no part in it."""
        # Without these, it is the id that earlier versions of Tandem computed.
        further = {
            "settings": self.app.settings.facts(self.commands),
            "runtimes": [(runtime.name, runtime.version, runtime.key) for runtime in self.runtimes],
            "node": self.node and self.projects and hashed(self.node.folder, self.node.files),
            "server": self.lacks_server and own_packages.locked("gunicorn").pins[0].requirement,
        }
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
            **{key: value for key, value in further.items() if value},
        }
        return hashlib.sha256(json.dumps(facts, sort_keys=True).encode()).hexdigest()[:ID_LENGTH]

    @property
    def static(self) -> str:
        """The hash by which the cache knows the app's static files; empty where there are none."""
        if self.app.kind == "site":
            return f"site-{self.program}"
        return self.projects[0].digest if self.projects and self.projects[0].assets else ""


def read_inputs(app: App, sandbox: Sandbox | None = None, cache: Cache | None = None) -> Inputs:
    """Read and hash what an app's release is made from, and lock its runtimes or its image if that was not done before.

    Raises `SourceError`, `LockError`, `BoundaryError`, `RuntimeLockError` and `PipError`.
    """
    found, settings = _confined(app, sandbox), app.settings
    for name, path in settings.files.items():
        if not Path(path).is_file() or Path(path).read_bytes().startswith(ENCRYPTED):
            raise SourceError(
                f"{path}, for {name}, is no plain file. All services of a host can read a release. Next: remove the "
                "secrets from the file, and let it read them from variables"
            )
    versions = {"python": settings.python, "node": settings.node or (found.node and runtimes.DEBIAN["node"])}
    cache = cache or Cache(default_folder())
    locked = (
        runtimes.locked(name, version, app.target.machine, settings.locks, cache)
        for name, version in versions.items()
        if version
    )
    return replace(found, runtimes=tuple(locked))


def _confined(app: App, sandbox: Sandbox | None) -> Inputs:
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
    lock = inputs.boundary.confined(lock, sandbox.reads or ()) if inputs.boundary else lock
    server = own_packages.locked("gunicorn").pins if inputs.lacks_server else ()
    return replace(lock, pins=(*lock.pins, *server))


def _read(app: App, boundary: Boundary | None) -> Inputs:
    private = Filter(app.service, app.kind, Private(**app.settings.private))
    found = _read_source(app, boundary, private)
    return replace(
        found, notices=(*dict.fromkeys(private.notices),), removals=(*dict.fromkeys(private.removals),)
    )


def _read_source(app: App, boundary: Boundary | None, private: Filter) -> Inputs:
    path = Path(app.source)
    if app.kind == "image":
        if path.is_dir():
            dockerfile = dockerfiles.Dockerfile(path, **app.image_build)
            private.kept(path, list(dockerfiles.context(dockerfile)), read_text(dockerfile.path))
            build = {**app.image_build, "left_out": frozenset(private.left_out)}
            app = replace(app, image={**app.image, "build": build})
        if "lock" in app.image:
            app = replace(app, source=image_locks.locked(app.source, Path(app.image["lock"])))
        return Inputs(app, program=images.digest(app.source, app.image_build))
    if app.kind == "wheel" and not path.is_file():
        raise SourceError(f"wheel {path} does not exist")
    if app.kind in ("requirement", "wheel"):
        lock = _lock_text(path.with_name(f"{path.name}.lock"), app, boundary)
        return Inputs(app, lock=lock, wheel=identify(path) if app.kind == "wheel" else None)
    if path.is_file():
        return Inputs(app, program=hashlib.sha256(path.read_bytes()).hexdigest())
    if not path.is_dir():
        raise SourceError(f"folder {path} does not exist")
    return _read_folder(app, path, boundary, private)


def _read_folder(app: App, path: Path, boundary: Boundary | None, private: Filter) -> Inputs:
    settings, names = app.settings, _names(path)
    has_node = bool(settings.node) and "package.json" in names
    is_node = not settings.python and (has_node or is_node_project(names))
    files: list[str] = []
    if app.kind == "site" or is_node or has_node:
        files = read_site(path) if app.kind == "site" else read_node(path)
        if boundary:
            boundary.check_links(path, files)
        files = private.kept(path, files)
    # Without these keys, a project that npm has locked is built on the controller.
    on_host = has_node or (is_node and (settings.build is not None or "package-lock.json" not in names))
    node = NodeProject.read(path, files) if on_host and app.kind != "site" else None
    if app.kind == "site" or is_node:
        return Inputs(app, program=hashed(path, files), files=tuple(files), node=node)
    lock = _lock_text(path / lock_file(names, reader(path)), app, boundary)
    projects = with_local(path, local_folders(lock, path), boundary, settings.package, private)
    return Inputs(app, lock=lock, projects=tuple(projects), node=node)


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
    return lock_command(app.source, _names(app.folder), reader(app.folder), app.target.python)


def _names(folder: Path) -> set[str]:
    return {path.name for path in folder.iterdir()} if folder.is_dir() else set()


def reader(folder: Path) -> Callable[[str], str | None]:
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
