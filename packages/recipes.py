"""Recipes of the packages: names, versions and how to build them."""

from __future__ import annotations

import hashlib
import json
from dataclasses import asdict, dataclass
from pathlib import Path

from packages.places import RECIPES

FORMAT = 3
"""Increase it when packages change although their recipes are the same."""

_SOURCES = {".mod", ".sum", ".go"}


@dataclass(frozen=True)
class Patch:
    """A correction that the pinned source lacks: the path of a module's file, a text in it, and its replacement."""

    file: str
    old: str
    new: str


@dataclass(frozen=True)
class Recipe:
    """One Go program and its package.

    `source` is the folder of a Go module beside this file; its `go.sum` pins all modules. `version_variable` is the
    Go variable that holds the version that the program prints. `seconds` (on two cores, nothing cached) and
    `gigabytes` are estimates for messages and for the check of the disk. Increase `revision` when `patches` change.
    """

    name: str
    version: str
    source: str
    program: str
    version_variable: str
    description: str
    license: str
    homepage: str
    seconds: int
    gigabytes: int
    depends: tuple[str, ...] = ()
    user: str | None = None
    patches: tuple[Patch, ...] = ()
    revision: int = 0

    @property
    def package_version(self) -> str:
        """The version of the package: upstream's, and Debian's revision if there is one."""
        return f"{self.version}-{self.revision}" if self.revision else self.version


RECIPES_BY_NAME = {
    recipe.name: recipe
    for recipe in (
        Recipe(
            name="victoria-logs",
            version="1.52.2",
            source="victoria-logs",
            program="github.com/VictoriaMetrics/VictoriaLogs/app/victoria-logs",
            version_variable="github.com/VictoriaMetrics/VictoriaMetrics/lib/buildinfo.Version",
            description="Log database with a web interface",
            license="Apache-2.0",
            homepage="https://github.com/VictoriaMetrics/VictoriaLogs",
            seconds=40,
            gigabytes=1,
            user="victoria-logs",
            # It crashes on an entry that has a stream field twice, such as SYSLOG_IDENTIFIER:
            # https://github.com/VictoriaMetrics/VictoriaLogs/issues/1603
            patches=(
                Patch(
                    "github.com/VictoriaMetrics/VictoriaLogs/lib/logstorage/stream_tags.go",
                    "tagName <= prevTagName",
                    "tagName < prevTagName",
                ),
            ),
            revision=1,
        ),
    )
}


def key(recipe: Recipe, architecture: str) -> str:
    """Return the name of exactly this recipe: another one gives another package."""
    digest = hashlib.sha256(json.dumps([FORMAT, architecture, asdict(recipe)], sort_keys=True).encode())
    for file in sources(recipe):
        digest.update(file.name.encode() + b"\0" + file.read_bytes())
    return digest.hexdigest()[:12]


def sources(recipe: Recipe) -> list[Path]:
    """Return the recipe's files in the checkout."""
    folder = RECIPES / recipe.source
    return sorted(path for path in folder.glob("*") if path.suffix in _SOURCES) if folder.is_dir() else []
