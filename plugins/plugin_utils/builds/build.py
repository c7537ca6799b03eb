# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Build releases on the controller: all wheels that a service's app needs on the hosts.

A release is a description (JSON) that names wheels in the cache. Its id is the hash of what it is made
from: the app's files, its local packages' files, the lock, the hosts' Python and the way of building. While
that stays the same nothing is built or downloaded, and no index is asked.
"""

from __future__ import annotations

import hashlib
import shutil
import sysconfig
import tempfile
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from threading import Lock as Mutex
from typing import Any, TypeVar

from packaging.requirements import Requirement
from packaging.specifiers import InvalidSpecifier

from ...module_utils.services import builds
from ..projects import asked_versions
from ..projects.requirements_lock import Commit, Lock, LockError
from ..projects.texts import remove_mark
from . import descriptions, programs, runtimes
from .cache import Cache
from .descriptions import Content
from .images import dockerfiles, images
from .inputs import App, Inputs, make_lock, read_inputs, read_lock, reader
from .isolation.sandbox import Sandbox, SandboxError
from .node import assets, npm
from .python import folder_wheel, missing_files, packaging_hooks, pip
from .python.backend import build_lock
from .python.dependencies import Dependencies, debian_packages, is_unused_server
from .python.wheel import Metadata, Wheel, WheelError, missing, read_metadata
from .sources import git, unfetched_files
from .sources.boundary import Boundary, BoundaryError
from .sources.file_selection import links_out
from .sources.folders import Project, SourceError, copy_files, read_project
from .static import server_code, static_files, static_sites

PARALLEL = 4
AS_FOLDER = (
    "If this is an application and no library: add  package: false  to its entry, "
    "and the release has its whole folder"
)
NOT_COMPILED = (
    "{folder}: {names} can't start, because releases run no installation scripts, which would make its compiled part. "
    "Next: add `node` with its version to the entry; then a host compiles it (docs/how-to/builds.md)"
)
LINKED_FOLDER = (
    "{link} is a link out of the repository, so the release does not have it. "
    "Next: replace it with the folder"
)
LINKED_FILE = (
    "{link} is a link out of the repository. The release has its content, which all services of a host can read. "
    "Next: replace it with the file; for a secret, use `secrets` in the catalog"
)
Item = TypeVar("Item")
Made = TypeVar("Made")


class ReleaseError(Exception):
    """One or more releases can't be built; the message contains each service, the cause and the fix."""


@dataclass(frozen=True)
class Release:
    """A finished release: its id, its description's path, and whether it had to be made now.

    `static` is the path of an archive of static files; empty where the app has none. `notices` name files of the app
    that it does not have. `plan`: the path of what a host has to build, and `files`: that of the archive of its
    `static_files`, which may exist only after that; both can be empty. `packages`: of Debian.
    """

    service: str
    id: str
    archive: str
    built: bool
    static: str = ""
    notices: tuple[str, ...] = ()
    plan: str = ""
    files: str = ""
    packages: tuple[str, ...] = ()


def make_all(apps: Sequence[App], cache: Cache, sandbox: Sandbox | None = None) -> list[Release]:
    """Return a release per app, made only where the cache has none; builds run in the sandbox.

    Raises `ReleaseError` with every problem.
    """
    sandbox = sandbox or Sandbox()
    inputs = _each(apps, partial(read_inputs, sandbox=sandbox, cache=cache), lambda app: app.service)
    known = {item.app.service: _cached(cache, item) for item in inputs}
    todo = [item for item in inputs if not known[item.app.service]]
    if todo:
        _Maker(cache, sandbox).make(todo)
    _each([item for item in inputs if item.app.kind == "image"], partial(_check_image, cache), _service)
    _each([item for item in inputs if item.app.kind == "site"], partial(_check_site, cache), _service)
    return [_release(item, cache, not known[item.app.service]) for item in inputs]


def _release(item: Inputs, cache: Cache, built: bool) -> Release:
    key = f"{item.app.service}-{item.id}"
    description, plan = cache.read("releases", key), cache.description("builds", key)
    return Release(
        item.app.service,
        item.id,
        str(cache.description("releases", key)),
        built,
        str(cache.static(item.static)) if item.static else "",
        tuple(_notices(item, cache, built)),
        str(plan) if plan.exists() else "",
        str(static_files.archive(description, cache)) if "static_files" in description else "",
        tuple(description.get("packages", ())),
    )


def check(app: App, sandbox: Sandbox) -> None:
    """Raise `ReleaseError` if the files or the lock of an app can't be used. Builds nothing."""
    _each([app], lambda app: read_lock(read_inputs(app, sandbox), sandbox), lambda app: app.service)


def _check_image(cache: Cache, item: Inputs) -> None:
    images.check(cache.read("releases", f"{item.app.service}-{item.id}")["image"], item.app.image)


def _check_site(cache: Cache, item: Inputs) -> None:
    if item.app.settings.private.get("strict") and (
        names := server_code.in_archive(cache.static(item.static))
    ):
        raise static_sites.SiteError(
            f"{server_code.PROBLEM.format(names=names)}. Next: {server_code.FIX}; {server_code.DOWNLOADS}"
        )


def common_machine(service: str, hosts: Mapping[str, Sequence[str]]) -> str:
    """Return the machine of all hosts of a service, given by machine; empty if there are none.

    Raises `ReleaseError` if they differ: a release has compiled parts for one.
    """
    if len(hosts) > 1:
        listed = "; ".join(f"{machine}: {', '.join(names)}" for machine, names in sorted(hosts.items()))
        raise ReleaseError(
            f"{service} runs on hosts with different processors ({listed}), and a release is built for one. "
            "Next: give it hosts of one kind, with `hosts` in its catalog entry"
        )
    return next(iter(hosts), "")


def _notices(item: Inputs, cache: Cache, built: bool) -> Iterator[str]:
    """Return all that the user must know about a release; `built`: whether it was made now."""
    yield from (*item.notices, *(item.removals if built else ()))
    if item.app.kind == "site" and (code := server_code.in_archive(cache.static(item.static))):
        yield (
            f"{item.app.service}: {server_code.PROBLEM.format(names=code)}. Next: {server_code.FIX}, and change "
            "the passwords that they have"
        )
    if item.app.kind == "image":
        yield from images.notices(item.app.source, item.app.image_build, built)
    else:
        yield from _file_notices(item, cache, built)


def _file_notices(item: Inputs, cache: Cache, built: bool) -> Iterator[str]:
    if item.app.kind in ("folder", "site") and item.app.folder == Path(item.app.source):
        folders = {project.folder: project.files for project in item.projects}
        for folder, files in (folders or {item.app.folder: item.files}).items():
            for link in (folder / name for name in links_out(folder, files)):
                yield (LINKED_FOLDER if link.is_dir() else LINKED_FILE).format(link=link)
        yield from unfetched_files.notices(item.app.folder, item.files or item.projects[0].files)
    if item.program and (names := cache.read("not-compiled", item.program)):
        yield NOT_COMPILED.format(folder=item.app.source, names=", ".join(names))
    if built:
        yield from _version_notices(item)
        for name in cache.read("unused", f"{item.app.service}-{item.id}") or ():
            yield f"{item.app.service}: the release is without {name}, because no command of the service starts it"
    for project in item.projects:
        if names := cache.read("left-out", project.digest):
            yield missing_files.notice(project.folder, names)


def _version_notices(item: Inputs) -> Iterator[str]:
    """Say that a project asks for another version than the one that it gets."""
    if item.app.kind != "folder" or item.app.folder != Path(item.app.source):
        return
    name, read = "python" if item.projects else "node", reader(item.app.folder)
    found = asked_versions.python(read) if item.projects else asked_versions.node(read)
    if found and not getattr(item.app.settings, name) and found.version != runtimes.DEBIAN[name]:
        yield (
            f"{item.app.service}: its {found.where} asks for {runtimes.TITLES[name]} {found.version}, and it gets "
            f'Debian\'s {runtimes.DEBIAN[name]}. Next: add  {name}: "{found.version}"  to its entry'
        )


def _cached(cache: Cache, inputs: Inputs) -> bool:
    description = cache.read("releases", f"{inputs.app.service}-{inputs.id}")
    if inputs.static and not cache.static(inputs.static).exists():
        return False
    if description is None:
        return False
    plan = cache.read("builds", f"{inputs.app.service}-{inputs.id}")
    if (
        plan is None
        and "static_files" in description
        and not static_files.archive(description, cache).exists()
    ):
        return False
    needed = builds.inputs(plan) if plan else description["wheels"]
    return all(cache.wheel(Wheel(**wheel)).exists() for wheel in needed)


def _check_python(item: Inputs) -> None:
    """Refuse a project for another Python, before pip says that its hashes are wrong. Raises `WheelError`."""
    for project in item.projects:
        wanted = str(project.settings.get("project", {}).get("requires-python", ""))
        try:
            fits = Metadata((), wanted, {}).runs_with(item.app.target)
        except InvalidSpecifier as error:
            raise WheelError(f"{project.folder / 'pyproject.toml'}: requires-python: {error}") from None
        if not fits:
            found = asked_versions.python(reader(project.folder))
            raise WheelError(
                f"{project.folder / 'pyproject.toml'}: requires-python is {wanted}, and the hosts have Python "
                f'{item.app.target.python}. Next: add  python: "{found.version if found else "3.X"}"  to the entry'
            )


ERRORS = (
    *(SourceError, LockError, WheelError, pip.PipError, BoundaryError, SandboxError),
    *(assets.AssetsError, npm.NpmError, programs.ProgramError, git.GitError, static_sites.SiteError),
    *(images.ImageError, dockerfiles.DockerfileError, runtimes.RuntimeLockError),
)


def _each(items: Iterable[Item], work: Callable[[Item], Made], name: Callable[[Item], str]) -> list[Made]:
    """Do something for every item, several at once; raise one `ReleaseError` with all problems."""
    listed = list(items)
    problems = []
    results = []
    with ThreadPoolExecutor(PARALLEL) as pool:
        futures = [(item, pool.submit(work, item)) for item in listed]
        for item, future in futures:
            try:
                results.append(future.result())
            except ERRORS as error:
                problems.append(f"{name(item)}: {error}")
    if problems:
        raise ReleaseError("\n".join(problems))
    return results


class _Maker:
    """Builds several releases together: shared wheels are built and downloaded once."""

    def __init__(self, cache: Cache, sandbox: Sandbox) -> None:
        self.cache = cache
        self.sandbox = sandbox
        self._dependencies = Dependencies(cache, sandbox)
        self._downloading = Mutex()
        self._of_commits: dict[Commit, Wheel] = {}

    def make(self, todo: Sequence[Inputs]) -> None:
        """Build and describe all releases. Raises `ReleaseError`."""
        _each(todo, _check_python, _service)
        locks = _each(todo, partial(read_lock, sandbox=self.sandbox), _service)
        pairs = list(zip(todo, locks, strict=True))
        projects = {project.digest: project for item in todo for project in item.projects}
        # Downloads wait for the network, builds for the processor.
        with ThreadPoolExecutor(1) as pool:
            downloads = pool.submit(self._fetch_all, pairs)
            built = dict(_each(projects.values(), self._build, lambda project: str(project.folder)))
            commits = {commit for lock in locks for commit in lock.commits}
            self._of_commits = dict(_each(commits, self._build_commit, lambda commit: commit.name))
            downloads.result()
        _each(pairs, lambda pair: self._finish(*pair, built), lambda pair: pair[0].app.service)

    def _fetch_all(self, pairs: Sequence[tuple[Inputs, Lock]]) -> None:
        for target in {item.app.target for item, _ in pairs}:
            try:
                self._dependencies.fetch([lock for item, lock in pairs if item.app.target == target], target)
            except pip.PipError as error:
                names = [item.app.service for item, lock in pairs if item.app.target == target and lock.pins]
                raise ReleaseError(f"{', '.join(names)}: {error}") from None

    def _finish(self, item: Inputs, lock: Lock, built: dict[str, Wheel]) -> None:
        descriptions.write(item, self._content(item, lock, built), self.cache, self.sandbox)

    def _content(self, item: Inputs, lock: Lock, built: dict[str, Wheel]) -> Content:
        if item.app.kind == "site":
            self._make_site(item)
            return Content([], {"scripts": {}, "programs": {}})
        if item.app.kind == "image":
            image = images.make(item.app.source, item.app.image_build, self.cache, item.app.target.machine)
            return Content(image.layers, {"scripts": {}, "image": image.settings})
        if item.program and item.node:
            packages = descriptions.node_packages(
                item, item.node, self.cache, self.sandbox, development=False
            )
            found = packages.programs | item.node.own_programs()
            return Content([item.node.source(self.cache), packages.layer], {"scripts": {}, "programs": found})
        if item.program:
            packed, found = self._pack(item)
            return Content(packed, {"scripts": {}, "programs": found})
        wheels = [built[project.digest] for project in item.projects]
        wheels += [self._provided(item.app)] if item.wheel else []
        return self._python(item, lock, [*wheels, *(self._of_commits[commit] for commit in lock.commits)])

    def _make_site(self, item: Inputs) -> None:
        with tempfile.TemporaryDirectory(prefix="tandem-build-") as place:
            folder, archive = Path(place, "source"), Path(place, "static.tar")
            copy_files(item.app.folder, item.files, folder)
            static_sites.pack(static_sites.build(folder, self.cache, self.sandbox), archive)
            self.cache.add_static(item.static, archive)

    def _pack(self, item: Inputs) -> tuple[list[Wheel], dict[str, str]]:
        """Return the wheel with the files of a program, and the paths of its programs by name."""
        source = Path(item.app.source)
        with tempfile.TemporaryDirectory(prefix="tandem-build-") as place:
            folder, output = Path(place, "source"), Path(place, "output")
            folder.mkdir()
            output.mkdir()
            if source.is_dir():
                copy_files(source, item.files, folder)
                found = programs.build_node(folder, self.sandbox, item.app.target.machine)
                self.cache.write("not-compiled", item.program, programs.not_compiled(folder))
                _remove_hidden(folder, item.files)
            else:
                folder = programs.unpack(source, folder)
                found = programs.executables(folder)
            return [self.cache.add_wheel(programs.pack(folder, found, item.app.service, output))], found

    def _build(self, project: Project) -> tuple[str, Wheel]:
        known = self.cache.remembered(project.digest)
        if known and (not project.assets or self.cache.static(project.digest).exists()):
            return project.digest, known
        backends = self._backends(project) if project.is_package else Path()
        with tempfile.TemporaryDirectory(prefix="tandem-build-") as place:
            source, output = Path(place, "source"), Path(place, "output")
            source.mkdir()
            output.mkdir()
            copy_files(project.folder, project.files, source)
            if project.assets:
                self._make_assets(project, source / project.assets, output / "static.tar")
            _remove_hidden(source, project.files)
            if project.is_package:
                remove_mark(source / "pyproject.toml")
                version = git.version_environment(project.folder)
                try:
                    packaging_hooks.build(source, output, backends, self.sandbox, version)
                except pip.PipError as error:
                    raise pip.PipError(f"{error}\n{AS_FOLDER}") from None
            else:
                folder_wheel.pack(source, project.settings, project.name, output)
            file = next(output.glob("*.whl"))
            if not file.resolve().is_relative_to(Path(place).resolve()):
                raise WheelError(f"the build has left a link in the place of {file.name}")
            if not file.name.endswith("-none-any.whl"):
                raise WheelError(
                    f"{file.name} has compiled parts, which fit this machine and not the hosts. "
                    "Next: build it for the hosts elsewhere and name the wheel in `app:`"
                )
            if project.is_package and not project.is_confirmed:
                lacking = missing_files.left_out(project.folder, project.files, file)
                self.cache.write("left-out", project.digest, lacking)
            wheel = self.cache.add_wheel(file)
        return project.digest, self.cache.remember(project.digest, wheel)

    def _build_commit(self, commit: Commit) -> tuple[Commit, Wheel]:
        """Build the package of a git repository, which the lock names by its commit."""
        facts = "\n".join([commit.url, commit.commit, commit.folder])
        key = self.sandbox.key(f"git-{hashlib.sha256(facts.encode()).hexdigest()}")
        if known := self.cache.remembered(key):
            return commit, known
        with tempfile.TemporaryDirectory(prefix="tandem-git-") as place:
            folder = git.checkout(commit, Path(place, "repository"), self.sandbox)
            project = read_project(folder, Boundary(Path(place, "repository").resolve(), folder))
            _, wheel = self._build(replace(project, digest=self.sandbox.key(project.digest)))
        return commit, self.cache.remember(key, wheel)

    def _backends(self, project: Project) -> Path:
        """Return a folder with the wheels of a project's build backends, downloaded once."""
        lock = build_lock(project.folder)
        if self.sandbox.branch and project.boundary:
            lock = project.boundary.confined(lock, self.sandbox.reads or ())
        facts = [sysconfig.get_platform(), sysconfig.get_python_version(), *(pin.line() for pin in lock.pins)]
        target = self.cache.backends(hashlib.sha256("\n".join(facts).encode()).hexdigest())
        with self._downloading:
            if not target.exists():
                target.parent.mkdir(parents=True, exist_ok=True)
                with tempfile.TemporaryDirectory(prefix=".new-", dir=target.parent) as place:
                    new = Path(place, "wheels")
                    new.mkdir()
                    pip.download_backends(lock, new, self.sandbox)
                    new.rename(target)
        return target

    def _make_assets(self, project: Project, folder: Path, archive: Path) -> None:
        assets.build(folder, self.sandbox)
        assets.pack(folder / "dist", archive)
        self.cache.add_static(project.digest, archive)

    def _provided(self, app: App) -> Wheel:
        path = Path(app.source)
        if not app.target.fits(path.name):
            raise WheelError(f"{path.name} does not fit Python {app.target.python} of the hosts")
        with tempfile.TemporaryDirectory(prefix="tandem-wheel-") as place:
            return self.cache.add_wheel(Path(shutil.copy(path, place)))

    def _python(self, item: Inputs, lock: Lock, own: Sequence[Wheel]) -> Content:
        """Return the content of a release with these wheels and those of its lock, if they are complete."""
        target, runtime = item.app.target, item.runtimes[0].key if item.app.settings.python else ""
        found = {pin: self._dependencies.wheel(pin, target) for pin in lock.pins}
        plain = [pin for pin, wheel in found.items() if wheel is None]
        unused = [pin.name for pin in plain if is_unused_server(pin.name, item.app.settings.programs)]
        self.cache.write("unused", f"{item.app.service}-{item.id}", unused)
        sources = [
            self._dependencies.source(pin, lock.options, target, runtime)
            for pin in plain
            if pin.name not in unused
        ]
        wheels = [*own, *filter(None, found.values())]
        metadata = {wheel.name: (wheel.version, read_metadata(self.cache.wheel(wheel))) for wheel in wheels}
        metadata |= {one.wheel.name: (one.wheel.version, one.metadata) for one in sources}
        wheels += [source.wheel for source in sources]
        roots = (
            [item.app.requirement]
            if item.app.requirement
            else [one.name for one in own[: len(item.projects) or 1]]
        )
        lacking = missing(metadata, map(Requirement, roots), target, unused)
        if lacking:
            raise WheelError(f"the lock lacks {', '.join(sorted(lacking))}. Next: {make_lock(item.app)}")
        scripts: dict[str, str] = {}
        for wheel in reversed(wheels):  # the app's own come first in the list and win
            scripts |= metadata[wheel.name][1].scripts
        # Processes of a program start in the folder with the app's files.
        keys: dict[str, Any] = {"scripts": scripts, **({} if _is_package(item) else {"programs": {}})}
        return Content(sorted(wheels, key=lambda wheel: wheel.name), keys, sources, debian_packages(metadata))


def _is_package(item: Inputs) -> bool:
    return not item.projects or item.projects[0].is_package


def _remove_hidden(folder: Path, names: Iterable[str]) -> None:
    """Remove the settings of tools after a build: they can have tokens, and every user of a host can read a release."""
    for path in (folder / name for name in names):
        # The build can have replaced a folder by a link.
        if path.name.startswith(".") and path.parent.resolve().is_relative_to(folder.resolve()):
            path.unlink(missing_ok=True)


def _service(item: Inputs) -> str:
    return item.app.service
