# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The files of a project as they are in another branch of its repository."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

from . import children
from .boundary import REPOSITORIES
from .git import NO_HOOKS, TIMEOUT_SECONDS

REMOTE = "origin"


class BranchError(Exception):
    """A branch can't be checked out; the message contains the next step."""


def folder_of(project: Path, branch: str, place: Path) -> Path:
    """Return the project's folder in a branch: itself if that is checked out, otherwise in a worktree in `place`.

    Nobody has to remove the worktree from the repository: git forgets those whose folder is gone. Raises `BranchError`.
    """
    top = _git(project, "rev-parse", "--show-toplevel")
    if top is None:
        raise BranchError(
            f"{project} is in no Git repository. Next: use --app with a folder that has the branch"
        )
    if _git(project, "symbolic-ref", "--quiet", "HEAD") == f"refs/heads/{branch}":
        return project.resolve()
    commit = _commit(project, branch)
    if commit is None:
        raise BranchError(f"{top} does not have this branch. Next: git fetch {REMOTE}, or use --app")
    _git(project, "worktree", "prune")
    done = children.run(
        ["git", *NO_HOOKS, "-C", top, "worktree", "add", "--quiet", "--detach", str(place), commit],
        capture_output=True,
        text=True,
        errors="surrogateescape",
    )
    if done.returncode:
        raise BranchError(f"git can't check it out: {done.stderr.strip()}")
    found = place / project.resolve().relative_to(Path(top).resolve())
    if not found.exists():
        raise BranchError(f"the branch has no {found.relative_to(place)}")
    if (place / ".gitmodules").exists():
        if said := _fetch_submodules(place, found.relative_to(place)):
            raise BranchError(
                f"git can't fetch its submodules: {said}\nNext: give this machine access to them on a git server, or "
                "check out the branch with its submodules"
            )
        # The project may use those beside it, or not need them.
        _fetch_submodules(place, Path())
    return found


def _fetch_submodules(tree: Path, folder: Path) -> str:
    """Check out the submodules in a folder of a worktree; return git's message if that fails.

    They come only from servers: a branch must not name other repositories of this machine.
    """
    # `--init` would write the branch's URLs into the settings of the user's repository.
    command = ["git", *NO_HOOKS, "-c", "submodule.active=.", "-C", str(tree), "submodule", "update"]
    try:
        done = children.run(
            [*command, "--quiet", "--checkout", "--recursive", "--", f"./{folder}"],
            env={**os.environ, "GIT_TERMINAL_PROMPT": "0", "GIT_ALLOW_PROTOCOL": ":".join(REPOSITORIES)},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=TIMEOUT_SECONDS,
            text=True,
            errors="replace",
        )
    except subprocess.TimeoutExpired:
        return f"it did not end within {TIMEOUT_SECONDS} s"
    return str(done.stderr.strip()[-1000:] or "it failed") if done.returncode else ""


def _commit(project: Path, branch: str) -> str | None:
    """Return the commit of a branch, or that of its remote branch if this has further ones."""
    local, remote = (
        _git(project, "rev-parse", "--quiet", "--verify", f"{reference}/{branch}^{{commit}}")
        for reference in ("refs/heads", f"refs/remotes/{REMOTE}")
    )
    if local and remote and _git(project, "merge-base", "--is-ancestor", local, remote) is not None:
        return remote
    return local or remote


def _git(project: Path, *words: str) -> str | None:
    """Return what git prints, or None if it fails."""
    folder = project if project.is_dir() else project.parent
    try:
        done = children.run(
            ["git", "-C", folder, *words],
            capture_output=True,
            env={**os.environ, "GIT_TERMINAL_PROMPT": "0"},
        )
    except FileNotFoundError:
        raise BranchError("git is not installed. Next: install it, or use --app") from None
    return None if done.returncode else os.fsdecode(done.stdout).removesuffix("\n")
