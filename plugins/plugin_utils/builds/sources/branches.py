# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The files of a project as they are in another branch of its repository."""

from __future__ import annotations

import shutil
from pathlib import Path

from ..isolation.sandbox import Sandbox
from . import git

REMOTE = "origin"


class BranchError(Exception):
    """A branch can't be checked out; the message contains the next step."""


def folder_of(project: Path, branch: str, place: Path, sandbox: Sandbox) -> Path:
    """Return the project's folder in a branch: itself if that is checked out, otherwise in a worktree in `place`.

    Nobody has to remove the worktree from the repository: git forgets those whose folder is gone.
    `sandbox`: that of its build. Raises `BranchError` and `SandboxError`.
    """
    if not shutil.which("git"):
        raise BranchError("git is not installed. Next: install it, or use --app")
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
    _forget_worktrees(project)
    place.mkdir(exist_ok=True)
    try:
        add = ("worktree", "add", "--quiet", "--detach", str(place), commit)
        git.run(sandbox.with_logins(), Path(top), *add, writable=[place])
    except git.GitError as error:
        raise BranchError(f"git can't check it out: {error}") from None
    found = place / project.resolve().relative_to(Path(top).resolve())
    if not found.exists():
        raise BranchError(f"the branch has no {found.relative_to(place)}")
    if (place / ".gitmodules").exists():
        if said := _fetch_submodules(place, found.relative_to(place), sandbox):
            raise BranchError(
                f"git can't fetch its submodules: {said}\nNext: give this machine access to them on a git server, or "
                "check out the branch with its submodules" + (f". {git.LOGINS}" if sandbox.branch else "")
            )
        # The project may use those beside it, or not need them.
        _fetch_submodules(place, Path(), sandbox)
    return found


def _forget_worktrees(project: Path) -> None:
    """Make git forget the worktrees whose folder is gone. The sandbox hides others, so it is shown those that exist."""
    listed = (_git(project, "worktree", "list", "--porcelain") or "").splitlines()
    trees = [Path(line.removeprefix("worktree ")) for line in listed if line.startswith("worktree ")]
    git.ask(project if project.is_dir() else project.parent, "worktree", "prune", readable=trees)


def _fetch_submodules(tree: Path, folder: Path, sandbox: Sandbox) -> str:
    """Check out the submodules in a folder of a worktree; return git's message if that fails.

    They come only from servers: a branch must not name other repositories of this machine.
    """
    own = Path((tree / ".git").read_text(encoding="utf-8").removeprefix("gitdir: ").removesuffix("\n"))
    own = (tree / own).resolve()  # worktrees/NAME in the folder of the repository
    # `--init` would write the branch's URLs into the settings of the user's repository.
    words = ("-c", "submodule.active=.", "submodule", "update", "--quiet", "--checkout", "--recursive")
    try:
        git.run(
            sandbox.for_downloads(),
            tree,
            *(*words, "--", f"./{folder}"),
            writable=[own],
            readable=[own.parents[1]],
            only_servers=True,
        )
    except git.GitError as error:
        return str(error)
    return ""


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
    return git.ask(project if project.is_dir() else project.parent, *words)
