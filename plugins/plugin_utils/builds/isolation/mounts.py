# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The file system of a sandbox, as options of bubblewrap."""

from __future__ import annotations

import os
import re
import shutil
import sys
import tempfile
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from . import private_paths, user_environment

ROOT = Path("/")
TEMPORARY = Path(tempfile.gettempdir())
EMPTY = ("--tmpfs",)
SSH_SETTINGS = Path("/etc/ssh/ssh_config")
INCLUDE = re.compile(r"(?mi)^\s*Include\s+(.+)")


class Mounts:
    """What is at each path. A mount replaces that part of the mounts above it. At first there is nothing."""

    def __init__(self) -> None:
        self._at: dict[Path, tuple[str, ...]] = {Path("/proc"): ("--proc",)}

    def show_all(self, copies: Path) -> None:
        """Show the machine as it is. `copies`: an empty folder that lasts as long as the sandbox."""
        self._at[ROOT] = ("--dev-bind", "/")
        # SSH refuses included files of other users than root, and in the sandbox those of root belong to nobody.
        for number, path in enumerate(sorted(_included(SSH_SETTINGS))):
            self._at[path] = ("--ro-bind", str(shutil.copy(path, copies / str(number))))

    def show_for_build(self, reads: Sequence[str] | None) -> None:
        """Show programs and `reads`, or with None all but the folders for sockets. Nothing can be changed."""
        home = Path.home().resolve()
        self._at[Path("/dev")] = ("--dev",)
        # Other programs have their sockets there; nothing is written to these paths.
        empty = ["/run", "/tmp", str(TEMPORARY), os.environ.get("XDG_RUNTIME_DIR")]  # noqa: S108
        for path in private_paths.existing([*empty, None if reads is None else home]):
            self._at[path] = EMPTY
        if reads is None:
            self._at[ROOT] = ("--ro-bind", "/")
        else:
            self._at.pop(ROOT, None)
            for path in (*user_environment.system(), *user_environment.paths(home, reads, everywhere=True)):
                is_merged = path.parent == ROOT and path.is_symlink()  # into /usr
                self._at[path] = (
                    ("--symlink", str(path.readlink())) if is_merged else ("--ro-bind", str(path))
                )
        self._link(Path.home())
        self._link(TEMPORARY)
        self.show([Path(sys.prefix)])

    def show(self, paths: Iterable[Path], option: str = "--ro-bind") -> None:
        """Show those of these files and folders that exist."""
        for path in paths:
            for real in private_paths.existing([path]):
                if option == "--bind" or not self._shows(real):
                    self._at[real] = (option, str(real))
                self._link(path)

    def cover(self, paths: Iterable[Path]) -> None:
        """Put an empty folder or no file in the place of each path, if it is shown. Mounts below it remain."""
        for path in sorted(paths):
            if self._shows(path):
                self._at[path] = EMPTY if path.is_dir() else ("--ro-bind", os.devnull)

    def hide(self, paths: Sequence[Path]) -> None:
        """Cover these paths, and remove the mounts below them."""
        self._at = {path: how for path, how in self._at.items() if set(paths).isdisjoint(path.parents)}
        self.cover(paths)

    def options(self) -> Iterator[str]:
        """Return the options of bubblewrap."""
        for path in sorted(self._at):
            yield from (*self._at[path], str(path))

    def _shows(self, path: Path) -> bool:
        return next((self._at[one] for one in (path, *path.parents) if one in self._at), EMPTY) != EMPTY

    def _link(self, path: Path) -> None:
        """Let a path with links lead where it does outside. bubblewrap can't mount on links."""
        named = Path(os.path.normpath(path.absolute()))
        is_free = not self._shows(named) and not any(one.is_relative_to(named) for one in self._at)
        if is_free and named != path.resolve():
            self._at[named] = ("--symlink", str(path.resolve()))


def _included(file: Path, depth: int = 8) -> set[Path]:
    """Return the files that a file with settings of SSH includes, without links."""
    if not depth or not os.access(file, os.R_OK):
        return set()
    patterns = " ".join(INCLUDE.findall(file.read_text(encoding="utf-8", errors="replace"))).split()
    named = (path for one in patterns for path in ROOT.glob(str(SSH_SETTINGS.parent / one.strip('"'))[1:]))
    found = {path for path in private_paths.existing(named) if path.is_file() and os.access(path, os.R_OK)}
    return found.union(*(_included(path, depth - 1) for path in found))
