# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Git repositories: commits that a lock names, and the versions that tags give to projects."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

from . import children
from .files import repository
from .lock import Commit

TIMEOUT_SECONDS = 600
# Hooks of a checkout often run the scripts of the branch.
NO_HOOKS = ("-c", f"core.hooksPath={os.devnull}")
# A build has no repository. These variables tell build backends the version that its tags would give.
VERSION_VARIABLES = ("SETUPTOOLS_SCM_PRETEND_VERSION", "PDM_BUILD_SCM_VERSION", "PBR_VERSION")
BYPASSES = ("POETRY_DYNAMIC_VERSIONING_BYPASS", "UV_DYNAMIC_VERSIONING_BYPASS")


class GitError(Exception):
    """A repository can't be read; the message contains git's."""


def checkout(commit: Commit, folder: Path) -> Path:
    """Clone a repository into a new folder, and return the folder of the project at the commit. Raises `GitError`.

    git uses the keys and settings of the user, and runs no code of the repository.
    """
    try:
        _git("clone", "--quiet", "--no-checkout", "--", commit.url, str(folder))
    except GitError as error:
        raise GitError(
            f"{error}\n{commit.name} comes from {commit.url}. Next: give this machine access to it, or keep its wheel "
            "in the folder `wheels` of the app, and lock the packages with --find-links wheels --emit-find-links"
        ) from None
    _git("-C", str(folder), "checkout", "--quiet", "--detach", commit.commit)
    if (folder / ".gitmodules").exists():
        _git("-C", str(folder), "submodule", "update", "--quiet", "--init", "--recursive")
    project = (folder / commit.folder).resolve()
    if not project.is_dir() or not project.is_relative_to(folder.resolve()):
        raise GitError(f"{commit.url} has no folder {commit.folder}")
    return project


def version_environment(folder: Path) -> dict[str, str]:
    """Return variables with a project's version from the last tag of its repository, or 0."""
    top = repository(folder)
    try:
        # At the top: git would take a folder with its kind of files for a repository, and obey the settings there.
        tag = _git("-C", str(top), "describe", "--tags", "--abbrev=0").strip() if top else ""
    except GitError:
        tag = ""
    number = tag.rpartition("/")[2].lstrip("vV")
    version = number if number[:1].isdigit() else "0"
    return dict.fromkeys((*VERSION_VARIABLES, *BYPASSES), version)


def is_tracked(file: Path) -> bool:
    """Return whether git tracks a file."""
    top = repository(file.parent)
    return bool(top and _git("-C", str(top), "--literal-pathspecs", "ls-files", "--", str(file)))


def _git(*words: str) -> str:
    try:
        done = children.run(
            ["git", *NO_HOOKS, *words],
            env={**os.environ, "GIT_TERMINAL_PROMPT": "0"},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=TIMEOUT_SECONDS,
            text=True,
        )
    except FileNotFoundError:
        raise GitError("git is not installed on the controller. Next: apt-get install git") from None
    except subprocess.TimeoutExpired:
        raise GitError(f"git {words[0]} did not end within {TIMEOUT_SECONDS} s") from None
    if done.returncode != 0:
        raise GitError(f"git failed: {done.stderr.strip()[-1000:]}")
    return str(done.stdout)
