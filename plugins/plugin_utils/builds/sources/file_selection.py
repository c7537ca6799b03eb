# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Which files of a project count: they are hashed for the release's id, and copied to where it is built.

What tools create does not count: packages, caches, and folders `build` and `dist` that the build creates again.
"""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from ...projects.layout import build_script
from ...projects.texts import read_text

LEFT_OUT = ("__pycache__", "node_modules", "venv")
LEFT_OUT_AT_TOP = ("tests", "test", "docs")
OUTPUTS = ("build", "dist")
# Files for development in the folder of an application: Django's database, Flask's local settings, logs.
DEVELOPMENT = re.compile(r"db\.sqlite3.*|.*\.log")
DEVELOPMENT_AT_TOP = ("instance",)
# Python's build tools write these into `build` and `dist`.
PACKAGING = re.compile(r"lib|(lib|bdist|temp|scripts)[.-].*|.*\.(whl|tar\.gz|egg)|\.gitignore")
# Hidden files are excluded, except the settings of npm and bundlers, and what clients find at fixed addresses.
HIDDEN_FOLDERS = (".well-known",)
HIDDEN = (".npmrc",)
BUNDLER = re.compile(
    r"\.((babel|browserslist|parcel|posthtml|postcss|svgr|swc|terser)rc(\.\w+)?|env(\.production)?(\.local)?)"
)
RUN = r"\b(node|sh|bash|tsx|ts-node)\s+(\./)?{}/"


@dataclass(frozen=True)
class Rules:
    """What counts in a project, beside the general rules.

    `is_output` says of a folder named `build` or `dist` whether a build creates it again. `bundler` is the folder in
    which `npm run build` runs; there, the settings of bundlers count. Without `development`, virtual environments
    of any name and files for development are excluded. `left_out_at_top` are folders that only developers need.
    """

    is_output: Callable[[Path], bool]
    bundler: Path | None = None
    development: bool = True
    left_out_at_top: tuple[str, ...] = LEFT_OUT_AT_TOP


def selected(folder: Path, rules: Rules) -> list[str]:
    """Return the paths of all files that count, relative to the folder, sorted."""
    return sorted(str(path.relative_to(folder)) for path in _walk(folder, rules))


def _walk(folder: Path, rules: Rules) -> Iterator[Path]:
    limit = repository(folder) or folder.resolve().parent
    todo: list[tuple[Path, tuple[Path, ...]]] = [(folder, (folder.resolve(),))]
    while todo:
        place, above = todo.pop()
        bundled = (
            rules.bundler is not None and place.is_relative_to(rules.bundler) and bool(_build_script(place))
        )
        for path in place.iterdir():
            local = DEVELOPMENT.fullmatch(path.name) or (place == folder and path.name in DEVELOPMENT_AT_TOP)
            if local and not rules.development:
                continue
            if path.is_dir():
                real = path.resolve() if path.is_symlink() else above[-1] / path.name
                # A link must not lead around in circles, nor to files that others did not mean to publish.
                ends = path.is_symlink() and (real in above or not real.is_relative_to(limit))
                if ends or _left_out(path, place == folder, rules):
                    continue
                if rules.development or not (path / "pyvenv.cfg").exists():
                    todo.append((path, (*above, real)))
            elif path.is_file() and _counts(path.name, bundled):
                yield path


def _counts(name: str, bundled: bool) -> bool:
    if name.startswith("."):
        return name in HIDDEN or (bundled and BUNDLER.fullmatch(name) is not None)
    return not name.endswith((".pyc", ".egg-info"))


def _left_out(path: Path, top: bool, rules: Rules) -> bool:
    name = path.name
    return (
        (name.startswith(".") and name not in HIDDEN_FOLDERS)
        or name.endswith(".egg-info")
        or name in LEFT_OUT
        or (top and name in rules.left_out_at_top)
        or (name in OUTPUTS and rules.is_output(path))
    )


def links_out(folder: Path, names: Iterable[str]) -> list[str]:
    """Return the links that lead out of a project's repository: to folders, and among these files."""
    limit = repository(folder) or folder.resolve().parent
    paths = [folder / name for name in names]
    for place, folders, _ in os.walk(folder):
        folders[:] = [name for name in folders if name not in LEFT_OUT and not name.startswith(".")]
        paths += [Path(place, name) for name in folders]
    links = (path for path in paths if path.is_symlink() and not path.resolve().is_relative_to(limit))
    return sorted(str(path.relative_to(folder)) for path in links)


def repository(folder: Path) -> Path | None:
    """Return the folder of the git repository to which a folder belongs."""
    place = folder.resolve()
    return next((parent for parent in (place, *place.parents) if (parent / ".git").exists()), None)


def _build_script(folder: Path) -> str:
    return build_script(read_text(folder / "package.json"))


def made_by_npm(path: Path) -> bool:
    """Return whether `npm run build` creates a folder again. It does not if programs in it are its steps."""
    script = _build_script(path.parent)
    return bool(script) and not re.search(RUN.format(re.escape(path.name)), script)


def made_by_packaging(path: Path) -> bool:
    """Return whether a folder has only what Python's build tools leave."""
    return all(PACKAGING.fullmatch(inner.name) for inner in path.iterdir())
