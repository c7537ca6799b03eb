# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Git repositories: commits that a lock names, and the versions that tags give to projects."""

from __future__ import annotations

import os
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from ...projects.requirements_lock import Commit
from ..isolation import user_environment
from ..isolation.sandbox import NOT_FOUND, Sandbox
from .file_selection import repository

# Hooks of a checkout often run the scripts of the branch.
NO_HOOKS = ("-c", f"core.hooksPath={os.devnull}")
REPOSITORIES = ("https", "http", "ssh", "git")
LOGINS = (
    "A branch gets no logins of git. If every branch may have them, add ~/.netrc to platform_build_reads. "
    "For your own code: tandem preview --trusted"
)
BYPASSES = ("POETRY_DYNAMIC_VERSIONING_BYPASS", "UV_DYNAMIC_VERSIONING_BYPASS")


class GitError(Exception):
    """A repository can't be read; the message contains git's."""


def checkout(commit: Commit, folder: Path, sandbox: Sandbox) -> Path:
    """Clone a repository into a new folder, and return the folder of the project at the commit. Raises `GitError`.

    git runs no code of the repository. Unless it is for a branch, it has the keys and settings of the user.
    """
    place = sandbox.for_downloads()
    folder.mkdir()
    try:
        run(place, folder, "clone", "--quiet", "--no-checkout", "--", commit.url, ".")
    except GitError as error:
        raise GitError(
            f"{error}\n{commit.name} comes from {commit.url}. Next: give this machine access to it, or keep its wheel "
            "in the folder `wheels` of the app, and lock the packages with --find-links wheels --emit-find-links"
            + (f". {LOGINS}" if place.branch else "")
        ) from None
    run(place, folder, "checkout", "--quiet", "--detach", commit.commit)
    if (folder / ".gitmodules").exists():
        run(place, folder, "submodule", "update", "--quiet", "--init", "--recursive")
    project = (folder / commit.folder).resolve()
    if not project.is_dir() or not project.is_relative_to(folder.resolve()):
        raise GitError(f"{commit.url} has no folder {commit.folder}")
    return project


def version_environment(folder: Path) -> dict[str, str]:
    """Return variables with a project's version from the last tag of its repository, or 0."""
    top = repository(folder)
    # At the top: git would take a folder with its kind of files for a repository, and obey the settings there.
    tag = (top and ask(top, "describe", "--tags", "--abbrev=0")) or ""
    number = tag.rpartition("/")[2].lstrip("vV")
    version = number if number[:1].isdigit() else "0"
    return dict.fromkeys((*user_environment.VERSION_VARIABLES, *BYPASSES), version)


def is_tracked(file: Path) -> bool:
    """Return whether git tracks a file."""
    top = repository(file.parent)
    return bool(top and ask(top, "--literal-pathspecs", "ls-files", "--", str(file)))


def ask(folder: Path, *words: str, readable: Sequence[Path] = ()) -> str | None:
    """Return what git says about the user's own repository, without the last line break; None if it fails."""
    top = repository(folder)
    if top is None or not folder.is_dir():
        return None
    try:
        return run(_for_repository(top), folder, *words, writable=[top], readable=readable).removesuffix("\n")
    except GitError:
        return None


def _for_repository(top: Path) -> Sandbox:
    """Return a sandbox with all files of a repository: git would take hidden ones for deleted."""
    sandbox = Sandbox.find().with_logins()
    return replace(
        sandbox, hidden=tuple(name for name in sandbox.hidden if not Path(name).is_relative_to(top))
    )


def run(
    sandbox: Sandbox,
    folder: Path,
    *words: str,
    writable: Sequence[Path] = (),
    readable: Sequence[Path] = (),
    only_servers: bool = False,
) -> str:
    """Run git in a folder, which it can change, and return its output. Raises `GitError` and `SandboxError`.

    `only_servers`: it fetches from no repository of this machine.
    """
    variables = {"GIT_TERMINAL_PROMPT": "0"}
    if only_servers:
        variables["GIT_ALLOW_PROTOCOL"] = ":".join(REPOSITORIES)
    done = sandbox.run(
        ["git", *NO_HOOKS, *words],
        folder,
        writable=[folder, *writable],
        readable=[*readable, *user_environment.authorities()],
        variables=variables,
    )
    if done.returncode == NOT_FOUND:
        raise GitError(f"{done.stderr}. Next: apt-get install git")
    if done.returncode:
        raise GitError(f"git failed: {done.stderr.strip()[-1000:]}")
    return done.stdout
