# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Read the source archive of a package without running its code: what it is, and what its build on a host needs."""

from __future__ import annotations

import re
import tarfile
import tomllib
import zipfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from email.parser import HeaderParser
from functools import partial
from pathlib import Path
from typing import Any

from packaging.requirements import InvalidRequirement, Requirement

from .backend import DEFAULT
from .wheel import Metadata, WheelError, console_scripts

COMPILED = (".c", ".cc", ".cpp", ".pyx")
WANTED = re.compile(r"[^/]+/(PKG-INFO|pyproject\.toml|(src/)?[^/]+\.egg-info/entry_points\.txt)")
LARGEST = 4 * 1024**2  # bytes of one of these


@dataclass(frozen=True)
class Sdist:
    """`backends`: the requirements of its build. `is_compiled`: it has code in C or C++."""

    metadata: Metadata
    backends: tuple[str, ...]
    is_compiled: bool


def read(path: Path) -> Sdist:
    """Return what a source archive says of itself; old ones do not name their dependencies. Raises `WheelError`."""
    texts, is_compiled = {}, False
    try:
        for name, content in _members(path):
            is_compiled |= name.endswith(COMPILED)
            if WANTED.fullmatch(name):
                texts[name.rpartition("/")[2]] = content().decode("utf-8", "replace")
        headers = HeaderParser().parsestr(texts.get("PKG-INFO", ""))
        settings = tomllib.loads(texts.get("pyproject.toml", ""))
        requires = tuple(Requirement(line) for line in headers.get_all("Requires-Dist", []))
        backends = tuple(
            str(Requirement(one)) for one in settings.get("build-system", {}).get("requires", DEFAULT)
        )
    except (
        tarfile.TarError,
        zipfile.BadZipFile,
        EOFError,
        tomllib.TOMLDecodeError,
        InvalidRequirement,
    ) as error:
        raise WheelError(f"{path.name} is no source archive of a package ({error})") from None
    if addressed := [one for one in backends if Requirement(one).url]:
        raise WheelError(
            f"the build of {path.name} needs {addressed[0]}, and builds get packages only from an index"
        )
    declared = "".join(
        f"{name} = {point}\n" for name, point in settings.get("project", {}).get("scripts", {}).items()
    )
    scripts = console_scripts(path, texts.get("entry_points.txt") or f"[console_scripts]\n{declared}")
    return Sdist(Metadata(requires, str(headers.get("Requires-Python", "")), scripts), backends, is_compiled)


def _members(path: Path) -> Iterator[tuple[str, Callable[[], bytes]]]:
    """Return the name of each file, with a function that reads it."""
    if path.suffix == ".zip":
        with zipfile.ZipFile(path) as packed:
            yield from ((name, partial(_start, packed.open, name)) for name in packed.namelist())
        return
    with tarfile.open(path) as archive:
        yield from ((one.name, partial(_start, archive.extractfile, one)) for one in archive if one.isreg())


def _start(opener: Callable[[Any], Any], member: Any) -> bytes:
    with opener(member) as file:
        return bytes(file.read(LARGEST))
