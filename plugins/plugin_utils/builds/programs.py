# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Programs that are no Python packages: archives, single files and Node.js projects.

Their files are packed as a wheel, so that hosts install, share and remove them like all others. The programs among them
get links in the release's `bin`, where the catalog's commands find them.
"""

from __future__ import annotations

import json
import os
import platform
import re
import shutil
import stat
import tempfile
import zipfile
from collections.abc import Iterable, Iterator
from pathlib import Path

from ..projects.texts import read_text
from .isolation.sandbox import Sandbox
from .node import npm
from .python.wheel import SCRIPT_NAME

LIBRARY = re.compile(r".*\.so(\.[0-9.]+)?")
NODE_MACHINES = {"x86_64": "x64", "aarch64": "arm64"}
PACKAGES = "node_modules"
NODE_PROGRAMS = Path(PACKAGES, ".bin")
EARLIEST = (1980, 1, 1, 0, 0, 0)  # the same files give the same wheel
METADATA = "Metadata-Version: 2.1\nName: {name}\nVersion: 0\n"


class ProgramError(Exception):
    """The program can't be packed; the message contains the problem and the fix."""


def unpack(source: Path, folder: Path) -> Path:
    """Unpack an archive, or copy a single program, and return the folder of its files. Raises `ProgramError`.

    If the archive has one folder, as in `server-1.2/`, the paths of the files start in it.
    """
    if zipfile.is_zipfile(source) and source.suffix == ".zip":
        _unzip(source, folder)
    elif ".tar" in source.name or source.suffix in (".tgz", ".txz"):
        command = ["tar", "--extract", "--no-same-owner", "--file", str(source.resolve())]
        done = Sandbox.find().run(command, folder, writable=[folder], readable=[source])
        if done.returncode != 0:
            raise ProgramError(f"{source} can't be unpacked: {done.stderr.strip()[-300:]}")
    else:
        shutil.copy(source, folder / source.name)
        (folder / source.name).chmod(0o755)
    found = list(folder.iterdir())
    return found[0] if len(found) == 1 and found[0].is_dir() and not found[0].is_symlink() else folder


def _unzip(source: Path, folder: Path) -> None:
    with zipfile.ZipFile(source) as archive:
        for member in archive.infolist():
            path = Path(archive.extract(member, folder))
            if not member.is_dir() and (member.external_attr >> 16) & stat.S_IXUSR:
                path.chmod(0o755)


def executables(folder: Path) -> dict[str, str]:
    """Return the paths of the programs in a folder by their names; of two with the same name, the shorter path."""
    found: dict[str, str] = {}
    for name in sorted(_files(folder), key=len, reverse=True):
        path = folder / name
        if os.access(path, os.X_OK) and SCRIPT_NAME.fullmatch(path.name) and not LIBRARY.fullmatch(path.name):
            found[path.name] = name
    return found


def build_node(folder: Path, sandbox: Sandbox, machine: str) -> dict[str, str]:
    """Install a project's packages, run its build script, remove packages for development; return its programs.

    `machine`: that of the hosts, as `uname -m` prints it. Packages with compiled parts are installed for it.
    Raises `NpmError`, `SandboxError` and `ProgramError`. Only the build script runs code, in the sandbox. It can change
    all settings of npm, so nothing is downloaded in its folder afterwards.
    """
    own = json.loads(read_text(folder / "package.json"))
    is_same = (platform.system(), platform.machine()) == ("Linux", machine)
    with tempfile.TemporaryDirectory(prefix="tandem-packages-") as place:
        if not is_same:
            shutil.copytree(folder, place, dirs_exist_ok=True)
            hosts = ("--os=linux", f"--cpu={NODE_MACHINES.get(machine, machine)}", "--libc=glibc")
            npm.install(Path(place), sandbox, "--omit=dev", *hosts)
        npm.install(folder, sandbox, "--include=dev")
        installed = _package_folders(folder)
        # In a workspace, the projects have scripts of their own, and the root may have none.
        members = ("--workspaces",) if own.get("workspaces") and "build" not in own.get("scripts", {}) else ()
        npm.run(folder, sandbox, "run", "build", "--if-present", *members)
        if is_same:
            npm.run(folder, sandbox, "prune", "--omit=dev", "--offline", *npm.QUIET)
        else:
            _replace_packages(folder, installed, Path(place))
    programs = own.get("bin", {})
    if isinstance(programs, str):
        programs = {str(own.get("name", "")).rpartition("/")[2]: programs}
    links = sorted((folder / NODE_PROGRAMS).glob("*"))
    found = {link.name: str(_inside(link, folder)) for link in links} | programs
    return {name: str(Path(path)) for name, path in found.items() if SCRIPT_NAME.fullmatch(name)}


def _package_folders(folder: Path) -> list[Path]:
    """Return the folders `node_modules` of a project and of its workspaces, relative to it."""
    found = []
    for place, folders, _ in os.walk(folder):
        if PACKAGES in folders:
            folders.remove(PACKAGES)
            found.append(Path(place, PACKAGES).relative_to(folder))
    return found


def _replace_packages(folder: Path, installed: Iterable[Path], other: Path) -> None:
    """Give a project the packages of another copy of it. Raises `ProgramError`."""
    for name in {*installed, *_package_folders(other)}:
        if (folder / name).resolve() != folder.resolve() / name:
            raise ProgramError(f"the build has made a link of {name}. Next: leave that folder in its place")
        shutil.rmtree(folder / name, ignore_errors=True)
        if (other / name).exists():
            shutil.move(other / name, folder / name)


def not_compiled(folder: Path) -> list[str]:
    """Return the packages of a project that lack their compiled part, which their installation scripts make."""
    packages = folder / PACKAGES
    found = (path.parent for path in packages.rglob("binding.gyp"))
    return sorted(
        package.relative_to(packages).as_posix() for package in found if lacks_compiled_part(package)
    )


def lacks_compiled_part(package: Path) -> bool:
    """Return whether a folder with binding.gyp is a package that has not been compiled."""
    return (
        (package / "package.json").exists()
        and not any(package.rglob("*.node"))
        # These have it in a package for each system.
        and '"optionalDependencies"' not in read_text(package / "package.json")
    )


def pack(folder: Path, programs: dict[str, str], service: str, destination: Path) -> Path:
    """Write the files of a folder into a wheel and return its path. Raises `ProgramError`."""
    name = f"tandem_{service.replace('-', '_')}"
    wheel = destination / f"{name}-0-py3-none-any.whl"
    runnable = set(programs.values())
    with zipfile.ZipFile(wheel, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        archive.writestr(
            zipfile.ZipInfo(f"{name}-0.dist-info/METADATA", EARLIEST), METADATA.format(name=name)
        )
        for file in sorted(_files(folder)):
            path = folder / _inside(folder / file, folder)
            entry = zipfile.ZipInfo(file, EARLIEST)
            mode = 0o755 if file in runnable or os.access(path, os.X_OK) else 0o644
            entry.external_attr = (stat.S_IFREG | mode) << 16
            entry.compress_type = zipfile.ZIP_DEFLATED
            with path.open("rb") as source, archive.open(entry, "w") as target:
                shutil.copyfileobj(source, target)
    return wheel


def _files(folder: Path) -> Iterator[str]:
    """Return the paths of all files below a folder, also those that links to its folders lead to.

    npm makes such links for the projects of a workspace. Raises `ProgramError` for links to other folders.
    """
    todo: list[tuple[Path, tuple[Path, ...]]] = [(folder, (folder.resolve(),))]
    while todo:
        place, above = todo.pop()
        here = place.relative_to(folder)
        if here == NODE_PROGRAMS:
            continue
        for path in place.iterdir():
            if not path.is_dir():
                yield str(here / path.name)
                continue
            real = path.resolve() if path.is_symlink() else above[-1] / path.name
            if not real.is_relative_to(above[0]):
                raise ProgramError(
                    f"{here / path.name} is a link to a folder outside of the app. Next: replace it with the folder"
                )
            if real not in above:
                todo.append((path, (*above, real)))


def _inside(path: Path, folder: Path) -> Path:
    """Return where a file or link leads, relative to the folder; elsewhere could be secrets."""
    target = path.resolve()
    if not target.is_file() or not target.is_relative_to(folder.resolve()):
        raise ProgramError(f"{path.relative_to(folder)} is no file, or a link to a file outside of the app")
    return target.relative_to(folder.resolve())
