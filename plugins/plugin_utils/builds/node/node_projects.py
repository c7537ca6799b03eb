# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Projects for Node.js that are built on a host. The controller only downloads their packages, and runs no script.

The source code, the packages and what the build writes are layers of their own, so the packages are sent once per lock.
"""

from __future__ import annotations

import json
import re
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path, PurePosixPath
from typing import Any

from ....module_utils.services import trees
from ...projects.layout import BY_IMAGE, NODE_LOCKS, PNPM_WORKSPACE
from ...projects.texts import read_text
from .. import programs
from ..cache import Cache
from ..isolation.sandbox import Sandbox
from ..python.wheel import SCRIPT_NAME, Wheel, key_of
from ..sources.folders import SourceError, copy_files, hashed
from . import node_tools, npm

PNPM_LOCK = "pnpm-lock.yaml"
DEVELOPMENT = "--config.production=false"
# The files that decide which packages are installed.
MANIFESTS = re.compile(r"(.*/)?(package\.json|\.npmrc|.*\.(patch|tgz))")
# With secrets, or for the developer's machine. Builds on hosts get the variables of the catalog.
NOT_SENT = re.compile(r"\.npmrc|\.env(\..*)?")
# pnpm would download the version that a project names, and install packages before it runs a script.
PNPM_SETTINGS = {
    "manage-package-manager-versions": "false",
    "package-manager-strict": "false",
    "pm-on-fail": "ignore",
    "verify-deps-before-run": "false",
    "update-notifier": "false",
}


@dataclass(frozen=True)
class Packages:
    """Installed packages: their layer, the paths of their programs by name, and of those that lack a compiled part."""

    layer: Wheel
    programs: dict[str, str]
    not_compiled: list[str]


@dataclass(frozen=True)
class NodeProject:
    """A folder, the files that count in it, and its package.json. `pnpm`: its major version; 0 for npm."""

    folder: Path
    files: tuple[str, ...]
    package: Mapping[str, Any]
    pnpm: int

    @classmethod
    def read(cls, folder: Path, files: Sequence[str]) -> NodeProject:
        """Read a project. Raises `SourceError`."""
        try:
            package = dict(json.loads(read_text(folder / "package.json")))
        except (ValueError, TypeError) as error:
            raise SourceError(f"{folder / 'package.json'}: {error}") from None
        locks = [name for name in NODE_LOCKS if name in files]
        if not locks:
            raise SourceError(f"{folder} has no lock of npm or pnpm. Next: create one, or {BY_IMAGE}")
        named = re.match(r"pnpm@(\d+)", str(package.get("packageManager", "")))
        if PNPM_LOCK not in locks or (len(locks) > 1 and not named):
            return cls(folder, tuple(files), package, 0)
        # Since 11, locks can have two documents, and settings have other names.
        is_new = read_text(folder / PNPM_LOCK).startswith("---") or "allowBuilds" in read_text(
            folder / PNPM_WORKSPACE
        )
        return cls(folder, tuple(files), package, int(named[1]) if named else 12 if is_new else 10)

    def commands(self) -> list[list[str]]:
        """Return the scripts that Heroku would run, in a workspace without a script `build` those of its members."""
        scripts, tool = self.package.get("scripts") or {}, "pnpm" if self.pnpm else "npm"
        build = next((name for name in ("heroku-postbuild", "build") if name in scripts), None)
        found = [[tool, "run", name] for name in ("postinstall", build) if name and name in scripts]
        if not build and self.pnpm and "packages:" in read_text(self.folder / PNPM_WORKSPACE):
            found.append(["pnpm", "--recursive", "--if-present", "run", "build"])
        elif not build and self.package.get("workspaces"):
            found.append(["npm", "run", "build", "--workspaces", "--if-present"])
        return found

    @property
    def variables(self) -> dict[str, str]:
        """The settings of pnpm for commands that run scripts."""
        kind = "npm" if self.pnpm <= 10 else "pnpm"
        settings = PNPM_SETTINGS if self.pnpm else {}
        return {f"{kind}_config_{name.replace('-', '_')}": value for name, value in settings.items()}

    def build_here(self, cache: Cache, sandbox: Sandbox) -> None:
        """Run the script `build` of a project of pnpm in its folder. Raises `NpmError` and `SandboxError`."""
        self._install_with_pnpm(self.folder, cache, sandbox, [DEVELOPMENT])
        pnpm = node_tools.of_pnpm(self.pnpm).program("pnpm", cache)
        npm.run_pnpm(self.folder, sandbox, pnpm, self.variables, "run", "build")

    def own_programs(self) -> dict[str, str]:
        """Return the paths of the project's programs by name."""
        found = self.package.get("bin") or {}
        if isinstance(found, str):
            found = {str(self.package.get("name", "")).rpartition("/")[2]: found}
        return {name: str(PurePosixPath(path)) for name, path in found.items() if SCRIPT_NAME.fullmatch(name)}

    def source(self, cache: Cache) -> Wheel:
        """Return the layer with the project's own files."""
        with tempfile.TemporaryDirectory(prefix="tandem-build-") as place:
            sent = [name for name in self.files if not NOT_SENT.fullmatch(PurePosixPath(name).name)]
            copy_files(self.folder, sent, Path(place))
            for path in (Path(place, name) for name in sent if name in self.own_programs().values()):
                path.chmod(0o755)
            return cache.add_layer(Path(place), sent)

    def packages(
        self, cache: Cache, sandbox: Sandbox, machine: str, node: str, development: bool
    ) -> Packages:
        """Install the locked packages for the hosts. `node`: their version. Raises `NpmError` and `SandboxError`."""
        deciding = [
            name for name in self.files if name in (*NODE_LOCKS, PNPM_WORKSPACE) or MANIFESTS.fullmatch(name)
        ]
        # pnpm copies the folders that a project depends on.
        has_copies = self.pnpm and "type: directory" in read_text(self.folder / PNPM_LOCK)
        digest = hashed(self.folder, self.files if has_copies else deciding)
        key = sandbox.key(key_of("node_modules", digest, machine, node, development))
        known, layer = cache.read("node-packages", key), cache.remembered(key)
        if not known or not layer:
            with tempfile.TemporaryDirectory(prefix="tandem-packages-") as place:
                folder = Path(place)
                copy_files(self.folder, self.files, folder)
                self._install(folder, cache, sandbox, machine, node, development)
                names = [name for name, _ in trees.walk(folder) if programs.PACKAGES in name.split("/")]
                layer = cache.remember(key, cache.add_layer(folder, names))
                known = {"programs": _programs(names), "not_compiled": _not_compiled(folder, names)}
                cache.write("node-packages", key, known)
        return Packages(layer, known["programs"], known["not_compiled"])

    def _install(
        self, folder: Path, cache: Cache, sandbox: Sandbox, machine: str, node: str, development: bool
    ) -> None:
        hosts = ("--os=linux", f"--cpu={programs.NODE_MACHINES.get(machine, machine)}", "--libc=glibc")
        if not self.pnpm:
            npm.install(folder, sandbox, "--include=dev" if development else "--omit=dev", *hosts)
            return
        options = [*hosts, DEVELOPMENT if development else "--prod", f"--config.node-version={node}"]
        self._install_with_pnpm(folder, cache, sandbox, options)

    def _install_with_pnpm(
        self, folder: Path, cache: Cache, sandbox: Sandbox, options: Sequence[str]
    ) -> None:
        settings = {**PNPM_SETTINGS, "prefer-symlinked-executables": "true"}
        options = [*options, *(f"--config.{name}={value}" for name, value in settings.items())]
        npm.install_with_pnpm(folder, sandbox, node_tools.of_pnpm(self.pnpm).program("pnpm", cache), options)


def _programs(names: Sequence[str]) -> dict[str, str]:
    """Return the programs of packages by name; those at the top win over those of a workspace's members."""
    paths = [
        path for path in map(PurePosixPath, names) if path.parent.parts[-2:] == (programs.PACKAGES, ".bin")
    ]
    own = [
        path
        for path in paths
        if path.parts.count(programs.PACKAGES) == 1 and SCRIPT_NAME.fullmatch(path.name)
    ]
    return {path.name: str(path) for path in sorted(own, key=lambda path: -len(path.parts))}


def _not_compiled(folder: Path, names: Sequence[str]) -> list[str]:
    """Return the folders of the packages that lack their compiled part."""
    found = (str(PurePosixPath(name).parent) for name in names if name.endswith("/binding.gyp"))
    return sorted(name for name in found if programs.lacks_compiled_part(folder / name))
