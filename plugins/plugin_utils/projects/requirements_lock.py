# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Read a requirements lock: exact versions with hashes, as `uv pip compile --generate-hashes` writes them."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import unquote, urlsplit

from packaging.requirements import InvalidRequirement, Requirement
from packaging.utils import canonicalize_name

from .target import Target, without_marker

HASH = re.compile(r"--hash[= ]sha256:([0-9a-f]{64})")
FIND_LINKS = re.compile(r"(?:--find-links|-f)[= ](?P<place>\S+)")
# A line with a folder: uv export writes one for the project itself, and for others of its workspace.
FOLDER = re.compile(
    r"(?:(?:-e |--editable[= ])\s*(?![\w+.-]+:)(?P<editable>[\w.][^\s;\[]*)"
    r"|(?:-e |--editable[= ])?\s*(?:[\w.\[\]-]+ @ )?(?P<path>file://[^\s;\[]+|\.{0,2}/[^\s;\[]*|\.{1,2}))"
    r"(\[[^\]]*\])?(\s*;.*)?"
)
GIT = re.compile(r"git\+(?P<url>\S+)@(?P<commit>[0-9a-f]{40})(?:#(?P<options>\S*))?")
# Poetry and Pipenv write the name of a package at the end of its address.
EGG = re.compile(r"(?:(?:-e|--editable)[= ]\s*)?(?P<address>git\+\S+[#&]egg=(?P<name>[\w.-]+)\S*)")
LOCAL = re.compile(r"--find-links (?P<folder>'/[^']*'|(/|file:)[^\s'\"\\]*)$|[^\s@]+ ?@ ?(?P<file>file:\S+)")
OTHER_FILES = ("-r", "--requirement", "-c", "--constraint")


class LockError(Exception):
    """A lock can't be used; the message names the line and the fix."""


@dataclass(frozen=True)
class Pin:
    """One package of a lock: its normal name, the requirement without marker, the hashes of its files."""

    name: str
    requirement: str
    hashes: frozenset[str]

    def line(self) -> str:
        """Return it as a line that pip reads."""
        return " ".join([self.requirement, *(f"--hash=sha256:{digest}" for digest in sorted(self.hashes))])


@dataclass(frozen=True)
class Commit:
    """One package of a lock that comes from git: the address of the repository, its commit, the folder in it."""

    name: str
    url: str
    commit: str
    folder: str = ""


@dataclass(frozen=True)
class Lock:
    """What a lock asks for on the hosts: package pins, option lines such as `--index-url`, commits of repositories."""

    pins: tuple[Pin, ...]
    options: tuple[str, ...]
    commits: tuple[Commit, ...] = ()


def parse_lock(text: str, target: Target, folder: Path, how: str = "") -> Lock:
    """Return the pins that apply on the hosts. Raises `LockError`, which lists every wrong line.

    `folder`: where the lock is. Folders of wheels (`--find-links`) are relative to it. `how`: the command that locks.
    """
    found: list[Pin | Commit] = []
    options: list[str] = []
    problems: list[str] = []
    for line in _logical_lines(text):
        if FOLDER.fullmatch(line):
            continue  # see `local_folders`
        if egg := EGG.match(line):
            line = f"{egg['name']} @ {egg['address']}{line[egg.end() :]}"
        try:
            if line.startswith("-"):
                options.append(_option(line, folder))
            elif package := _package(line, target):
                found.append(package)
        except LockError as error:
            problems.append(str(error))
    names = [package.name for package in found]
    problems += [f"{name} is pinned twice" for name in sorted(set(names)) if names.count(name) > 1]
    if problems:
        raise LockError("\n".join([*problems, f"Next: {how}"] if how else problems))
    return Lock(
        tuple(package for package in found if isinstance(package, Pin)),
        tuple(options),
        tuple(package for package in found if isinstance(package, Commit)),
    )


def _option(line: str, folder: Path) -> str:
    if line.startswith(OTHER_FILES):
        raise LockError(f"'{line[:80]}' refers to another file, which is not locked")
    if line.startswith(("-e", "--editable")):
        raise LockError(f"'{line[:80]}' does not end with the name of the package, as in #egg=name")
    found = FIND_LINKS.fullmatch(line)
    if found and "://" not in found["place"]:
        return f"--find-links {shlex.quote(str((folder / found['place']).resolve()))}"
    return line


def _package(line: str, target: Target) -> Pin | Commit | None:
    """Return what a line locks; None if the hosts do not need it."""
    try:
        requirement = Requirement(line.split(" --hash", 1)[0].strip())
    except InvalidRequirement as error:
        raise LockError(f"'{line[:80]}' is not a requirement ({error})") from None
    if not target.applies(requirement.marker):
        return None
    name, hashes = canonicalize_name(requirement.name), frozenset(HASH.findall(line))
    if hashes:
        return Pin(name, without_marker(requirement), hashes)
    if commit := GIT.fullmatch(requirement.url or ""):
        options = dict(part.partition("=")[::2] for part in (commit["options"] or "").split("&"))
        return Commit(name, commit["url"], commit["commit"], options.get("subdirectory", ""))
    if (requirement.url or "").startswith("git+"):
        raise LockError(f"{requirement.name} comes from git, and the lock does not name the whole commit")
    raise LockError(f"{requirement.name} has no sha256 hash")


def local_folders(text: str, folder: Path) -> list[Path]:
    """Return the folders of other projects that a lock names, as for members of a workspace. Raises `LockError`."""
    found = []
    for line in _logical_lines(text):
        if match := FOLDER.fullmatch(line):
            named = unquote((match["editable"] or match["path"]).removeprefix("file://"))
            # uv export writes them relative to the workspace, whose lock is above.
            places = [folder, *(above for above in folder.resolve().parents if (above / "uv.lock").exists())]
            found_at = [(place / named).resolve() for place in places]
            path = next((path for path in found_at if path.is_dir()), found_at[0])
            if not path.is_dir():
                raise LockError(f"'{line[:80]}': {path} is not a folder")
            if path != folder.resolve():
                found.append(path)
    return found


def local_paths(lines: Iterable[str]) -> list[Path]:
    """Return what options and pins name on this machine: wheels, folders of wheels, and the links in these folders."""
    found = []
    for line in lines:
        if named := LOCAL.match(line):
            (place,) = shlex.split(named["folder"]) if named["folder"] else [named["file"]]
            path = Path(unquote(urlsplit(place).path) if place.startswith("file:") else place)
            found += [path, *(file for file in path.glob("*") if named["folder"] and file.is_symlink())]
    return found


def _logical_lines(text: str) -> list[str]:
    """Return lines without comments, with continuation lines joined."""
    joined = re.sub(r"\\\r?\n", " ", re.sub(r"(?m)^\s*#.*$", "", text))
    lines = (re.sub(r"(^|\s)#.*$", "", line).strip() for line in joined.splitlines())
    return [re.sub(r"\s+", " ", line) for line in lines if line]
