# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The version of this collection: 1.2.3 for a release, 1.2.3-dev.20260131235959+g1a2b3c4d for a commit before it.

The time of the commit, in UTC, puts commits in order, also in a shallow clone. The build of the wheel reads this file
alone, so it imports nothing of the collection.
"""

from __future__ import annotations

import json
import math
import os
import re
import subprocess
from contextlib import suppress
from functools import cache
from pathlib import Path

COLLECTION = Path(__file__).resolve().parents[3]
UNRELEASED = "-dev"
LINE = re.compile(r"(?m)^version: *(\S+)")
# Commits before this release had its number, and hosts have recorded it.
ALSO_OF_COMMITS = "0.3.0"


@cache
def collection_version(folder: Path = COLLECTION) -> str:
    """Return the version of an installed collection or of a checkout. Raises `OSError` and `ValueError`."""
    manifest = folder / "MANIFEST.json"
    if manifest.exists():
        return str(json.loads(manifest.read_text(encoding="utf-8"))["collection_info"]["version"])
    found = LINE.search((folder / "galaxy.yml").read_text(encoding="utf-8"))
    if found is None:
        raise ValueError(f"{folder}/galaxy.yml has no version")
    return found[1] + (_commit(folder) if found[1].endswith(UNRELEASED) else "")


def _commit(folder: Path) -> str:
    """Return the end of the version that names the commit; empty if the folder is no checkout."""
    # Named, because the folder can be inside the repository of the user's project.
    git = ["git", f"--git-dir={folder / '.git'}", "log", "-1", "--no-show-signature", "--abbrev=10"]
    form = ["--date=format-local:%Y%m%d%H%M%S", "--format=.%cd+g%h"]
    with suppress(OSError, subprocess.CalledProcessError):
        environment = {**os.environ, "TZ": "UTC"}
        return subprocess.check_output(
            [*git, *form], env=environment, stderr=subprocess.DEVNULL, text=True
        ).strip()
    return ""


def galaxy_text(version: str, folder: Path = COLLECTION) -> str:
    """Return a checkout's galaxy.yml with another version."""
    return LINE.sub(f"version: {version}", (folder / "galaxy.yml").read_text(encoding="utf-8"))


def for_python(version: str) -> str:
    """Return a version as Python's packages write it."""
    return re.sub(rf"{UNRELEASED}(?:\.(\d+))?", lambda found: f".dev{found[1] or 0}", version)


def is_older(version: str, other: str) -> bool:
    """Return whether a version is known to be older than another one."""
    if _numbers(version) != _numbers(other):
        return _numbers(version) < _numbers(other)
    return _time(version) < _time(other)


def _numbers(version: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", version.partition("-")[0])]


def _time(version: str) -> float:
    """Return what orders versions with the same number; NaN, which is neither before nor after, if it is unknown."""
    if found := re.search(rf"{UNRELEASED}\.(\d+)", version):
        return int(found[1])
    return math.nan if "-" in version or version == ALSO_OF_COMMITS else math.inf
