# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What a catalog entry says about its release, beside the app (views/releases.py)."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

Command = Sequence[str]


@dataclass(frozen=True)
class Build:
    """The key `build`. `commands`: None for the default."""

    commands: Sequence[Command] | None = None
    check: Command | None = None
    network: bool = False
    packages: Sequence[str] = ()
    environment: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Settings:
    """Keys of the entry, and what follows from it and its parts.

    `files`: paths on the controller by those in the app. `folders`: where volumes and empty folders are mounted;
    relative ones are in the app. `programs`: the first words of all commands. `variables`: of the build commands.
    `user`: who builds on a host. `locks`: the folder with the locks of runtimes. `private`: the keys of `Private`.
    """

    python: str = ""
    node: str = ""
    package: bool | None = None
    working_dir: str = ""
    files: Mapping[str, str] = field(default_factory=dict)
    static_files: Mapping[str, str] = field(default_factory=dict)
    build: Build | None = None
    folders: Sequence[str] = ()
    programs: Sequence[str] = ()
    variables: Mapping[str, str] = field(default_factory=dict)
    user: str = "svc-build"
    locks: str = ""
    private: Mapping[str, Any] = field(default_factory=dict)

    @property
    def mount_points(self) -> list[str]:
        """The folders that the release must have in the app's folder."""
        return [folder for folder in self.folders if not folder.startswith("/")]

    def facts(self, commands: Sequence[Command]) -> dict[str, Any]:
        """Return what the release's id depends on; nothing for an entry without these keys.

        `commands`: those that its build runs. Raises `OSError` if a file can't be read.
        """
        build = self.build or Build()
        facts: dict[str, Any] = {
            "files": {
                name: hashlib.sha256(Path(path).read_bytes()).hexdigest() for name, path in self.files.items()
            },
            "static_files": dict(self.static_files),
            "mount_points": self.mount_points,
            "build_packages": list(build.packages),
        }
        if commands or build.check:
            variables = {**self.variables, **build.environment}
            facts["build"] = [commands, build.check, build.network, self.working_dir, self.folders, variables]
        return {key: value for key, value in facts.items() if value}
