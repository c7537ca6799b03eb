# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Read wheels: names, dependencies and console scripts."""

from __future__ import annotations

import configparser
import hashlib
import json
import re
import zipfile
from collections.abc import Collection, Iterable
from dataclasses import asdict, dataclass
from email.parser import HeaderParser
from pathlib import Path

from packaging.requirements import Requirement
from packaging.specifiers import SpecifierSet
from packaging.utils import canonicalize_name, parse_wheel_filename

from ...projects.target import Target

SCRIPT_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")
NEWEST_PATCH = 99
ENTRY_POINT = re.compile(r"([\w.]+):([\w.]+)")


class WheelError(Exception):
    """A wheel can't be used on the hosts; the message contains its name and the reason."""


@dataclass(frozen=True)
class Wheel:
    """A wheel in the cache: normal name, version, file name, sha256 of the file."""

    name: str
    version: str
    file: str
    sha256: str

    def as_dict(self) -> dict[str, str]:
        """Return plain data for a release's description."""
        return asdict(self)


def identify(path: Path) -> Wheel:
    """Return what a wheel file is; reads the whole file once for its hash."""
    name, version, _, _ = parse_wheel_filename(path.name)
    return Wheel(name, str(version), path.name, digest_of(path))


def digest_of(path: Path) -> str:
    """Return the SHA-256 of a file."""
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def key_of(*facts: object) -> str:
    """Return a hash of plain data, which has the form of a file's."""
    return hashlib.sha256(json.dumps(facts, sort_keys=True).encode()).hexdigest()


@dataclass(frozen=True)
class Metadata:
    """Metadata of a wheel."""

    requires: tuple[Requirement, ...]
    requires_python: str
    scripts: dict[str, str]

    def runs_with(self, target: Target) -> bool:
        """Return whether it supports the hosts' Python."""
        allowed = SpecifierSet(self.requires_python)
        return any(f"{target.python}.{patch}" in allowed for patch in (0, NEWEST_PATCH))


def read_metadata(path: Path) -> Metadata:
    """Return a wheel's requirements and console scripts. Raises `WheelError` for a broken wheel."""
    try:
        with zipfile.ZipFile(path) as archive:
            info = next(name for name in archive.namelist() if name.endswith(".dist-info/METADATA"))
            headers = HeaderParser().parsestr(archive.read(info).decode("utf-8"))
            points = info.removesuffix("METADATA") + "entry_points.txt"
            text = archive.read(points).decode("utf-8") if points in archive.namelist() else ""
    except (StopIteration, zipfile.BadZipFile, UnicodeDecodeError) as error:
        raise WheelError(f"{path.name} is not a wheel ({error or 'no METADATA'})") from None
    return Metadata(
        requires=tuple(Requirement(line) for line in headers.get_all("Requires-Dist", [])),
        requires_python=str(headers.get("Requires-Python", "")),
        scripts=console_scripts(path, text),
    )


def console_scripts(path: Path, text: str) -> dict[str, str]:
    """Return the console scripts in the entry_points.txt of a package. Raises `WheelError`."""
    parser = configparser.RawConfigParser(delimiters=("=",))
    parser.optionxform = str  # type: ignore[assignment, method-assign]
    parser.read_string(text)
    scripts = {}
    for name, point in parser.items("console_scripts") if parser.has_section("console_scripts") else ():
        bare = point.split("[", 1)[0].strip()
        if not SCRIPT_NAME.fullmatch(name) or not ENTRY_POINT.fullmatch(bare):
            raise WheelError(
                f"{path.name}: console script {name} = {point} is not of the form module:function"
            )
        scripts[name] = bare
    return scripts


def missing(
    wheels: dict[str, tuple[str, Metadata]],
    roots: Iterable[Requirement],
    target: Target,
    left_out: Collection[str] = (),
) -> list[str]:
    """Return what the roots need on the hosts, directly or not, and the wheels do not bring.

    `wheels` maps normal names to (version, metadata). Each answer is a requirement as text with who needs it.
    """
    problems: dict[str, None] = {}
    seen: set[tuple[str, frozenset[str]]] = set()
    todo = [(root, "the service") for root in roots]
    while todo:
        requirement, wanted_by = todo.pop()
        name, extras = canonicalize_name(requirement.name), frozenset(requirement.extras)
        if name in left_out:
            continue
        if name not in wheels:
            problems[f"{_plain(requirement)} (needed by {wanted_by})"] = None
            continue
        version, metadata = wheels[name]
        if not requirement.specifier.contains(version, prereleases=True):
            problems[f"{_plain(requirement)} (needed by {wanted_by}; locked: {version})"] = None
        if (name, extras) in seen:
            continue
        seen.add((name, extras))
        if not metadata.runs_with(target):
            problems[f"{name} {version} for Python {target.python} (it needs {metadata.requires_python})"] = (
                None
            )
        todo += [(need, name) for need in metadata.requires if target.applies(need.marker, extras)]
    return list(problems)


def _plain(requirement: Requirement) -> str:
    return f"{requirement.name}{requirement.specifier}"
