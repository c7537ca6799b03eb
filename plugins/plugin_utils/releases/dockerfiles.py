# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Build the image of a folder with a Dockerfile, with buildah or Docker on the controller.

Two builds of the same folder give different images. So a release's id comes from the files that the build can read.
"""

from __future__ import annotations

import hashlib
import os
import re
import shutil
from collections.abc import Iterator, Sequence
from pathlib import Path

from . import children
from .texts import read_text

FILE = "Dockerfile"
OTHER_FILE = "Containerfile"  # which buildah would prefer
# Of these, the first that exists excludes files. Docker does not read those of buildah.
IGNORE_FILES = ("Dockerfile.dockerignore", "Dockerfile.containerignore", ".containerignore", ".dockerignore")
HISTORY = ".git"  # changes without the code
FROM = re.compile(r"(?im)^\s*from\s+(?:--\S+\s+)*(\S+)(?:\s+as\s+(\S+))?")
BUILT = (
    "{folder} was built with access to the network, outside of the build sandbox, because the steps of a Dockerfile "
    "need it"
)
NOT_LOCKED = (
    "{folder}: FROM {names} has no digest, so another controller can build other code from the same files. "
    "Next: add it, as in {first}@sha256:…"
)


class DockerfileError(Exception):
    """The image can't be built; the message contains the end of the output."""


def digest(folder: Path) -> str:
    """Return the hash of all files that the build can read: their paths, contents, executable bits and links."""
    # Not the id of an image that was built from the other file.
    total = hashlib.sha256(FILE.encode() if (folder / OTHER_FILE).exists() else b"")
    for name in sorted(context(folder)):
        path = folder / name
        if path.is_symlink() and not (name == FILE and path.is_file()):
            kind, content = "link", os.fsencode(path.readlink())
        else:
            kind = "program" if path.stat().st_mode & 0o100 else "file"
            with path.open("rb") as file:
                content = hashlib.file_digest(file, "sha256").digest()
        total.update(os.fsencode(f"{name}\0{kind}\0") + content + b"\n")
    return total.hexdigest()


def ignore_file(folder: Path) -> str:
    """Return the name of the file that excludes files from the build on this machine. It need not exist."""
    names = [name for name in IGNORE_FILES if shutil.which("buildah") or name.endswith(".dockerignore")]
    return next((name for name in names if (folder / name).is_file()), names[-1])


def context(folder: Path) -> Iterator[str]:
    """Return the files and links that the build can read."""
    excluding = ignore_file(folder)
    rules = list(ignore_rules(read_text(folder / excluding)))
    has_exceptions = any(not excluded for excluded, _ in rules)
    for place, folders, files in os.walk(folder):
        above = Path(place).relative_to(folder)
        links = [name for name in folders if (Path(place) / name).is_symlink()]
        for name in (*files, *links):
            path = (above / name).as_posix()
            if path in (FILE, excluding) or not is_ignored(path, rules):
                yield path
        folders[:] = [
            name
            for name in folders
            if name != HISTORY
            and name not in links
            and (has_exceptions or not is_ignored((above / name).as_posix(), rules))
        ]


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


def not_locked(folder: Path) -> str:
    """Return the notice about base images without a digest; empty if all have one."""
    stages, names = {"scratch"}, []
    for image, stage in FROM.findall(read_text(folder / FILE)):
        if image not in stages and "@sha256:" not in image and "$" not in image:
            names.append(image)
        stages.add(stage)
    return NOT_LOCKED.format(folder=folder, names=" and ".join(names), first=names[0]) if names else ""


def build(folder: Path, architecture: str, archive: Path) -> None:
    """Build the image of a folder and write it into an archive. Raises `DockerfileError`."""
    options = ["build", "--quiet", "--platform", f"linux/{architecture}", "--file", str(folder / FILE)]
    if shutil.which("buildah"):
        # The patterns from which the id comes, however the file is encoded.
        patterns = archive.with_name("ignored")
        patterns.write_text(read_text(folder / ignore_file(folder)), encoding="utf-8")
        number = _run(folder, ["buildah", *options, "--ignorefile", str(patterns), "--layers", str(folder)])
        _run(folder, ["buildah", "push", "--quiet", number, f"oci-archive:{archive}"])
    elif shutil.which("docker"):
        number = _run(folder, ["docker", *options, str(folder)])
        _run(folder, ["docker", "save", "--output", str(archive), number])
    else:
        raise DockerfileError(
            f"{folder} has a Dockerfile, which needs buildah or Docker. Next: apt-get install buildah, or write an "
            "image that your pipeline has built"
        )


def _run(folder: Path, command: Sequence[str]) -> str:
    """Run a command and return the last line of its output."""
    done = children.run(command, capture_output=True, text=True)
    if done.returncode:
        said = "\n".join((done.stderr or done.stdout).strip().splitlines()[-15:])
        raise DockerfileError(
            f"{folder}: {command[0]} {command[1]} failed:\n{said}\nNext: correct the cause, and run again"
        )
    return str(done.stdout).strip().rpartition("\n")[2]
