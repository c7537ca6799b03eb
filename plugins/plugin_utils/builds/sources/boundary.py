# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What the code of others may name on the controller: only files of its own repository.

This is for a branch that gets a preview, and for packages from git. Their builds run in the sandbox, but links, local
packages and locks are read before, with the rights of the user.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from urllib.parse import unquote, urlsplit

from ...projects.requirements_lock import Lock, Pin
from . import git
from .file_selection import repository

WEB = r"https?://[^\s'\"\\]+"
HARMLESS = re.compile(
    rf"(-i|--index-url|--extra-index-url|--find-links|-f)[= ]{WEB}|--trusted-host[= ][\w.:\[\]-]+"
    r"|--no-index|--pre|--prefer-binary|--require-hashes"
)
# With them, pip takes source code, and runs it. Releases have only wheels.
FORMATS = re.compile(r"--(no|only)-binary[= ][\w:,.-]+")
BY_NAME = re.compile(r"[\w.,\[\]<>=!~*+-]+")
TRUSTED = "For your own code: tandem preview --trusted"


class BoundaryError(Exception):
    """Something leads out of the repository; the message names it and the fix."""


@dataclass(frozen=True)
class Boundary:
    """`top`: the repository, and `app`: the folder in it, both without links. `hidden`: folders with keys.

    Methods raise `BoundaryError`.
    """

    top: Path
    app: Path
    hidden: tuple[Path, ...] = ()

    @classmethod
    def of(cls, app: Path, hidden: Iterable[str] = ()) -> Boundary:
        """Return the boundary of a folder: its repository, or else itself. The folder itself can be a link."""
        folders = tuple(map(Path, hidden))
        for step in (app, *app.parents):
            if step.is_symlink() and (top := repository(step.parent)):
                cls(top, top, folders).check(step)
        return cls(repository(app) or app.resolve(), app.resolve(), folders)

    def check(self, path: Path) -> None:
        """Refuse a file or folder that is not part of the repository.

        A working tree also has hidden files that belong to no branch, such as `.git`, `.env` and `.secrets`.
        """
        try:
            real = path.resolve()
        except RuntimeError:
            return  # links in a circle lead nowhere
        if real.is_relative_to(self.top) and not any(real.is_relative_to(folder) for folder in self.hidden):
            parts = real.relative_to(self.app if real.is_relative_to(self.app) else self.top).parts
            if not any(part.startswith(".") for part in parts) or (real.is_file() and git.is_tracked(real)):
                return
        named = path.relative_to(self.top) if path.is_relative_to(self.top) else path
        raise BoundaryError(
            f"{named} is not part of the repository{'' if path == real else f': it leads to {real}'}. "
            f"Next: commit the files themselves. {TRUSTED}"
        )

    def check_links(self, folder: Path, names: Iterable[str]) -> None:
        """Refuse those files of a folder that links lead to, if they are not part of the repository."""
        place = folder.resolve()
        for path in (place / name for name in names):
            if path.resolve() != path or any(path.is_relative_to(folder) for folder in self.hidden):
                self.check(path)

    def confined(self, lock: Lock, variables: Sequence[str]) -> Lock:
        """Return a lock with which pip reads only the repository and these variables, and runs no code."""
        options = tuple(line for line in lock.options if not FORMATS.fullmatch(line))
        for line in (*options, *(pin.requirement for pin in lock.pins)):
            if names := set(re.findall(r"\$\{(\w+)", line)) - set(variables):
                raise BoundaryError(
                    f"the lock uses the variable {min(names)}. Next: if every branch may read it, add it to "
                    f"platform_build_reads. {TRUSTED}"
                )
        refused = [
            *(line for line in options if not self._allows_option(line)),
            *(pin.requirement for pin in lock.pins if not self._allows_pin(pin)),
            *(commit.url for commit in lock.commits if urlsplit(commit.url).scheme not in git.REPOSITORIES),
        ]
        if refused:
            raise BoundaryError(
                f"the lock of a branch can't have {refused[0][:120]!r}. Next: take packages from an index, from a git "
                f"server, or from wheels in the repository. {TRUSTED}"
            )
        return replace(lock, options=options)

    def _allows_option(self, line: str) -> bool:
        if not line.isprintable():
            return False
        if HARMLESS.fullmatch(line):
            return True
        option, _, place = line.partition(" ")
        try:
            (folder,) = shlex.split(place)
        except ValueError:
            return False
        if option != "--find-links" or not folder.startswith(("/", "file:")):
            return False
        path = _path(folder)
        self.check(path)
        self.check_links(path, (file.name for file in path.glob("*")))
        return True

    def _allows_pin(self, pin: Pin) -> bool:
        name, _, url = (part.strip() for part in pin.requirement.partition("@"))
        if url.startswith("file:"):
            self.check(_path(url))
        elif url and not re.fullmatch(WEB, url):
            return False
        return bool(BY_NAME.fullmatch(name)) and (not url or urlsplit(url).path.endswith(".whl"))


def _path(text: str) -> Path:
    return Path(unquote(urlsplit(text).path) if text.startswith("file:") else text)
