# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""A folder with a Dockerfile: which files its build can read, and the hash of all that it is built from.

Two builds of the same folder give different images. So a release's id comes from the files that the build can read.
"""

from __future__ import annotations

import hashlib
import json
import os
import re
import shutil
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from ...projects.texts import read_text

FILE = "Dockerfile"
OTHER_FILE = "Containerfile"  # which buildah would prefer
# Of these, the first that exists excludes files. Docker does not read those of buildah.
IGNORE_FILES = ("{}.dockerignore", "{}.containerignore", ".containerignore", ".dockerignore")
HISTORY = ".git"  # changes without the code
FROM = re.compile(r"(?im)^\s*from\s+(?:--\S+\s+)*(\S+)(?:\s+as\s+(\S+))?")
BUILT = (
    "{folder} was built with access to the network, outside of the build sandbox, because the steps of a Dockerfile "
    "need it"
)
NOT_LOCKED = (
    "{path}: FROM {names} has no digest, so another controller can build other code from the same files. "
    "Next: add it, as in {first}@sha256:…"
)


class DockerfileError(Exception):
    """The image can't be built; the message contains the end of the output."""


@dataclass(frozen=True)
class Dockerfile:
    """What an image is built from: a folder, and the keys of `build` in the catalog.

    `dockerfile`: relative to the folder. `secrets`: by id the `file` or the `environment` variable with the value.
    `left_out`: files and folders that the build does not get, whatever the patterns say (private_files.py).
    """

    folder: Path
    dockerfile: str = FILE
    target: str = ""
    args: Mapping[str, str] = field(default_factory=dict)
    secrets: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    left_out: frozenset[str] = frozenset()

    @property
    def path(self) -> Path:
        """The Dockerfile itself, which can be outside of the folder."""
        return Path(os.path.normpath(self.folder / self.dockerfile))

    @property
    def ignore_file(self) -> Path:
        """The file that excludes files from the build on this machine. It need not exist."""
        names = [name for name in IGNORE_FILES if shutil.which("buildah") or name.endswith(".dockerignore")]
        paths = [self.folder / name.format(self.path) for name in names]
        return next((path for path in paths if path.is_file()), paths[-1])


def digest(dockerfile: Dockerfile) -> str:
    """Return the hash of all files that the build can read: their paths, contents, executable bits and links.

    It also follows the Dockerfile, the target and the arguments; as for Docker's cache, secrets play no part.
    """
    folder = dockerfile.folder
    # Not the id of an image that was built from the other file.
    total = hashlib.sha256(FILE.encode() if (folder / OTHER_FILE).exists() else b"")
    if dockerfile.path != folder / FILE or dockerfile.target or dockerfile.args:
        options = [read_text(dockerfile.path), dockerfile.target, sorted(dockerfile.args.items())]
        total.update(json.dumps(options).encode())
    for name in sorted(context(dockerfile)):
        path = folder / name
        if path.is_symlink() and not (name == FILE and path.is_file()):
            kind, content = "link", os.fsencode(path.readlink())
        else:
            kind = "program" if path.stat().st_mode & 0o100 else "file"
            with path.open("rb") as file:
                content = hashlib.file_digest(file, "sha256").digest()
        total.update(os.fsencode(f"{name}\0{kind}\0") + content + b"\n")
    return total.hexdigest()


def context(dockerfile: Dockerfile) -> Iterator[str]:
    """Return the files and links that the build can read."""
    folder, always = dockerfile.folder, (dockerfile.path, dockerfile.ignore_file)
    rules = list(ignore_rules(read_text(dockerfile.ignore_file)))
    has_exceptions = any(not excluded for excluded, _ in rules)
    for place, folders, files in os.walk(folder):
        above = Path(place).relative_to(folder)
        links = [name for name in folders if (Path(place) / name).is_symlink()]
        for name in (*files, *links):
            path = (above / name).as_posix()
            if folder / path in always or not (path in dockerfile.left_out or is_ignored(path, rules)):
                yield path
        folders[:] = [
            name
            for name in folders
            if name != HISTORY
            and name not in links
            and (above / name).as_posix() not in dockerfile.left_out
            and (has_exceptions or not is_ignored((above / name).as_posix(), rules))
        ]


def copy_context(dockerfile: Dockerfile, destination: Path) -> None:
    """Copy what the build can read, with the history and empty folders. Raises `OSError`.

    Patterns would not be enough: buildah's `RUN --mount` shows files that they exclude.
    """
    rules, files = list(ignore_rules(read_text(dockerfile.ignore_file))), set(context(dockerfile))
    needed = files | {above.as_posix() for name in files for above in Path(name).parents}

    def skipped(place: str, names: list[str]) -> Iterator[str]:
        for path in (Path(place, name) for name in names):
            inner = path.relative_to(dockerfile.folder)
            name = inner.as_posix()
            is_unlisted = HISTORY in inner.parts or (path.is_dir() and not path.is_symlink())
            is_wanted = name in needed or (
                is_unlisted and name not in dockerfile.left_out and not is_ignored(name, rules)
            )
            if not is_wanted or path.is_socket():
                yield path.name

    shutil.copytree(
        dockerfile.folder, destination, symlinks=True, ignore=lambda *found: list(skipped(*found))
    )


def ignore_rules(text: str) -> Iterator[tuple[bool, re.Pattern[str]]]:
    """Return the patterns of a `.dockerignore` in their order, and whether each excludes files or includes them again.

    Source: https://docs.docker.com/build/concepts/context/#dockerignore-files
    """
    for line in text.splitlines():
        pattern = line.strip()
        if not pattern or pattern.startswith("#"):
            continue
        excluded = not pattern.startswith("!")
        pattern = os.path.normpath(pattern.lstrip("!").strip()).strip("/")
        yield excluded, re.compile(_expression(pattern))


def _expression(pattern: str) -> str:
    text = ""
    for part in re.findall(r"\*\*/?|\*|\?|\[[^]]*\]|\\.|.", pattern, re.DOTALL):
        if part.startswith("**"):
            text += "(?:.*/)?" if part.endswith("/") else ".*"
        else:
            known = {"*": "[^/]*", "?": "[^/]"}
            text += known.get(part) or (part if part.startswith("[") else re.escape(part.removeprefix("\\")))
    return text


def is_ignored(path: str, rules: Sequence[tuple[bool, re.Pattern[str]]]) -> bool:
    """Return whether the last pattern that matches a path, or a folder above it, excludes it."""
    parts = path.split("/")
    names = ["/".join(parts[: number + 1]) for number in range(len(parts))]
    found = [excluded for excluded, pattern in rules if any(pattern.fullmatch(name) for name in names)]
    return bool(found) and found[-1]


def not_locked(dockerfile: Dockerfile) -> str:
    """Return the notice about base images without a digest; empty if all have one."""
    stages, names = {"scratch"}, []
    for image, stage in FROM.findall(read_text(dockerfile.path)):
        if image not in stages and "@sha256:" not in image and "$" not in image:
            names.append(image)
        stages.add(stage)
    return NOT_LOCKED.format(path=dockerfile.path, names=" and ".join(names), first=names[0]) if names else ""
