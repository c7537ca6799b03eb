# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Run the build of an app, which is code of others, away from the secrets: with bubblewrap, where it works."""

from __future__ import annotations

import os
import shutil
import sys
import tempfile
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from ..secrets import recovery_keys
from . import build_inputs, children

TEMPORARY = tempfile.gettempdir()
# No network and no other processes. The file system is read-only. In /run and /tmp are sockets of other programs.
OPTIONS = ("--unshare-all", "--die-with-parent", "--new-session")
EMPTY = ("--dev", "/dev", "--proc", "/proc", "--tmpfs", "/run", "--tmpfs", TEMPORARY)
SETTINGS = {"TMPDIR": TEMPORARY, "npm_config_cache": f"{TEMPORARY}/npm"}
KEYS = ("~/.ssh", "~/.gnupg")
NEEDED = (
    "the build runs code of the branch, and this machine has no sandbox for it. Next: install bubblewrap, and let "
    "users create namespaces. For your own code: tandem preview --trusted"
)


class SandboxError(Exception):
    """Code that nobody has reviewed would run without a sandbox; the message contains the fix."""


@dataclass(frozen=True)
class Sandbox:
    """Where builds run: `program` is the path of bubblewrap, or empty for no sandbox; `hidden` can't be read.

    `reads` is the variable `platform_build_reads`. With None, builds see the environment and the home folder.
    `branch`: they are those of a branch, and see only programs and `reads`. `network`: for downloads.
    """

    program: str = ""
    hidden: tuple[str, ...] = ()
    reads: tuple[str, ...] | None = None
    branch: bool = False
    network: bool = False

    @classmethod
    def find(cls, secrets: str = "", reads: Sequence[str] | None = None, branch: bool = False) -> Sandbox:
        """Return the sandbox that this machine allows, with the folder of secrets hidden."""
        program = shutil.which("bwrap") or ""
        folders = [*(Path(name).expanduser() for name in (secrets, *KEYS) if name), recovery_keys.folder()]
        hidden = tuple(str(folder.resolve()) for folder in folders if folder.is_dir())
        sandbox = cls(program, hidden, None if reads is None and not branch else tuple(reads or ()), branch)
        if (
            program
            and not children.run(sandbox.wrap(["true"], Path(TEMPORARY)), capture_output=True).returncode
        ):
            return sandbox
        return replace(sandbox, program="") if branch else cls()

    def for_downloads(self) -> Sandbox:
        """Return where npm downloads packages: for the user's own code outside of the sandbox, with their logins."""
        return replace(self, network=True) if self.branch else Sandbox()

    def key(self, digest: str) -> str:
        """Return the name in the cache of what is built from files with this hash.

        A branch is built with fewer variables, so the same files must be built again after it was merged.
        """
        return f"{digest}-branch" if self.branch else digest

    def wrap(self, command: Sequence[str], writable: Path, readable: Sequence[Path] = ()) -> list[str]:
        """Return a command that runs in the sandbox and can write only below `writable`. Raises `SandboxError`.

        `readable` are folders that it needs, wherever they are: those of /tmp and /run are not there otherwise.
        """
        if not self.program:
            if self.branch:
                raise SandboxError(NEEDED)
            return list(command)
        home = Path.home().resolve()
        limited = self.reads is not None and home.is_dir() and home != Path("/")
        words = [self.program, *OPTIONS, *(["--share-net"] if self.network else []), *self._root(home)]
        words += [*(("--tmpfs", str(home)) if limited else ()), *EMPTY]
        shown = build_inputs.paths(home, self.reads or (), self.branch) if limited or self.branch else []
        # bubblewrap can't mount on links.
        for path in map(str, (*shown, Path(sys.prefix).resolve(), *(path.resolve() for path in readable))):
            words += ["--ro-bind", path, path]
        words += ["--bind", str(writable.resolve()), str(writable.resolve())]
        for name in self.hidden:
            words += ["--tmpfs", name]
        for name, value in SETTINGS.items():
            words += ["--setenv", name, value]
        return [*words, "--", *command]

    def _root(self, home: Path) -> Iterator[str]:
        if not self.branch:
            yield from ("--ro-bind", "/", "/")
            return
        for path in build_inputs.system():
            is_merged = path.parent == Path("/") and path.is_symlink()  # into /usr
            yield from ("--symlink", str(path.readlink())) if is_merged else ("--ro-bind", str(path))
            yield str(path)
        if Path.home() != home:
            yield from ("--symlink", str(home), str(Path.home()))

    def environment(self) -> dict[str, str]:
        """Return the variables that a build gets."""
        if self.reads is None:
            return dict(os.environ)
        return (build_inputs.for_npm if self.network else build_inputs.variables)(os.environ, self.reads)

    def advice(self, output: str, readable: Sequence[Path] = ()) -> str:
        """Return what to do if a build has failed because it could not read something; empty for other causes.

        `readable`: as for `wrap`.
        """
        if self.reads is None:
            return ""
        return build_inputs.advice(output, Path.home().resolve(), self.reads, readable)
