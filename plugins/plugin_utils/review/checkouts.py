# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The commits that are checked out on the controller, and whether they contain those that were deployed."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from pathlib import Path
from typing import Any

from ..builds.deployer import repository_of
from ..builds.sources import git

# `id`; `time` of the commit, in seconds of time.time(); `dirty`: tracked files are changed.
Commit = Mapping[str, Any]


def commits(folders: Mapping[str, str]) -> dict[str, Commit]:
    """Return by name the commit of each folder that has one."""
    found = {name: _head(place) for name, folder in folders.items() if (place := repository_of(Path(folder)))}
    return {name: commit for name, commit in found.items() if commit}


def contains(folder: str, commit: Commit) -> bool:
    """Return whether the checkout of a folder is this commit or a later one.

    The shallow clones of pipelines lack the history, so there the times of the commits decide.
    """
    repository = repository_of(Path(folder))
    head = _head(repository) if repository else None
    if repository is None or head is None:
        return False
    if (
        head["id"] == commit["id"]
        or _git(repository, "merge-base", "--is-ancestor", "--", commit["id"], "HEAD")[0]
    ):
        return True
    is_shallow = _git(repository, "rev-parse", "--is-shallow-repository")[1] == "true"
    return is_shallow and bool(head["time"] >= commit["time"])


@cache
def _head(repository: Path) -> Commit | None:
    done, text = _git(repository, "log", "-1", "--no-show-signature", "--format=%H %ct")
    if not done:
        return None
    name, time = text.split()
    return {"id": name, "time": int(time), "dirty": not _git(repository, "diff", "--quiet", "HEAD")[0]}


@cache
def _git(repository: Path, *words: str) -> tuple[bool, str]:
    """Return whether git succeeds, and its output. A checkout does not change during a task."""
    said = git.ask(repository, *words)
    return said is not None, (said or "").strip()
