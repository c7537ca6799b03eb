# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Who deploys from this machine, and from which commit."""

from __future__ import annotations

import getpass
import os
import socket
from collections.abc import Iterable, Mapping
from pathlib import Path

from .sources import git

# Variables of GitHub Actions and GitLab CI with the person who started the pipeline.
PIPELINE_USERS = ("GITHUB_ACTOR", "GITLAB_USER_LOGIN")


def deployer() -> str:
    """Return the user and the machine, as in `alice@laptop`."""
    found = (os.environ.get(name) for name in PIPELINE_USERS)
    return f"{next(filter(None, found), None) or getpass.getuser()}@{socket.gethostname()}"


def commits(folders: Mapping[str, Path]) -> dict[str, str]:
    """Return by name the commit of each folder, with `-dirty` if tracked files are changed; empty without git."""
    repositories = {name: repository_of(folder) for name, folder in folders.items()}
    known = {path: _commit(path) for path in set(repositories.values()) if path}
    return {name: known[path] if path else "" for name, path in repositories.items()}


def repository_of(folder: Path) -> Path | None:
    """Return the Git repository that contains a folder."""
    places: Iterable[Path] = [folder.resolve(), *folder.resolve().parents]
    return next((place for place in places if (place / ".git").exists()), None)


def _commit(repository: Path) -> str:
    return git.ask(repository, "describe", "--always", "--exclude=*", "--abbrev=10", "--dirty") or ""
