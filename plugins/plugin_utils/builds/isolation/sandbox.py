# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The one way to start a tool for a build, also for its downloads: `Sandbox.run`, with bubblewrap where it works.

| for | network | sees |
|---|---|---|
| a build | no | programs and `reads`; without `reads` all but keys, logins of SSH and GnuPG, and sockets |
| `without_logins` | yes | programs and `reads` |
| `with_logins` | yes | all but Tandem's keys and the sockets that lead to hosts. No code of a package may run here |
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path

from ...secrets import recovery_keys
from . import private_paths, user_environment
from .mounts import ROOT, TEMPORARY, Mounts

# No network and no other processes. With its capabilities, root could remove the mounts that hide the keys.
OPTIONS = ("--unshare-all", "--die-with-parent", "--new-session", "--cap-drop", "ALL")
SETTINGS = {"TMPDIR": str(TEMPORARY), "npm_config_cache": f"{TEMPORARY}/npm"}
TIMEOUT_SECONDS = 1200
NOT_FOUND = 127  # exit codes, as those of a shell and of `timeout`
TIMED_OUT = 124
HOW = (
    "install bubblewrap, and let users create namespaces"
    if sys.platform == "linux"
    else "deploy from Linux, because the sandbox exists only there"
)
NEEDED = (
    f"the tools that build a branch need a sandbox, and this machine has no sandbox. Next: {HOW}. "
    "For your own code: tandem preview --trusted"
)
# The secret stores that this process has named. Tools that know no platform don't see them either.
_STORES: set[str] = set()


class SandboxError(Exception):
    """Code that nobody has reviewed would run without a sandbox; the message contains the fix."""


@dataclass(frozen=True)
class Sandbox:
    """Where tools run: `program` is the path of bubblewrap, or empty for no sandbox; `hidden` can't be read.

    `reads` is the variable `platform_build_reads`. With None, builds see the environment and the home folder.
    `branch`: they are those of a branch. `network` and `logins`: for downloads.
    """

    program: str = ""
    hidden: tuple[str, ...] = ()
    reads: tuple[str, ...] | None = None
    branch: bool = False
    network: bool = False
    logins: bool = False

    @classmethod
    def find(cls, secrets: str = "", reads: Sequence[str] | None = None, branch: bool = False) -> Sandbox:
        """Return the sandbox that this machine allows, with the folder of secrets hidden."""
        _STORES.add(secrets)
        program = shutil.which("bwrap") or ""
        program = program if program and _works(program) else ""
        if not program and not branch:
            return cls()
        keys = [*private_paths.existing(sorted(_STORES)), *private_paths.keys(), *private_paths.logins()]
        listed = None if reads is None and not branch else tuple(reads or ())
        return cls(program, tuple(map(str, keys)), listed, branch)

    def for_downloads(self) -> Sandbox:
        """Return where the packages of this build are downloaded."""
        return self.without_logins() if self.branch else self.with_logins()

    def with_logins(self) -> Sandbox:
        """Return where a tool has the user's settings and logins. Only the user may have chosen what it does."""
        logins = set(map(str, private_paths.logins())) if self.hidden else set()
        hidden = tuple(name for name in self.hidden if name not in logins)
        return Sandbox(self.program, hidden, network=True, logins=True)

    def without_logins(self) -> Sandbox:
        """Return where code of others may use the network."""
        return replace(self, reads=self.reads or (), network=True)

    def key(self, digest: str) -> str:
        """Return the name in the cache of what is built from files with this hash.

        A branch is built with fewer variables, so the same files must be built again after it was merged.
        """
        return f"{digest}-branch" if self.branch else digest

    def run(
        self,
        command: Sequence[str | Path],
        folder: Path = ROOT,
        *,
        writable: Sequence[Path] = (),
        readable: Sequence[Path] = (),
        variables: Mapping[str, str | None] | None = None,
        given: str = "",
        merged: bool = False,
    ) -> subprocess.CompletedProcess[str]:
        """Run a tool in a folder, and return its result for any exit code. Raises `SandboxError`.

        `writable` and `readable`: what it needs, wherever that is. `variables`: further ones; None removes one.
        `given`: its input. `merged`: `stdout` also has its errors.
        """
        if self.branch and not self.program:
            raise SandboxError(NEEDED)
        own = SETTINGS if self.program and not self.logins else {}
        wanted = {**self.environment(), **own, **(variables or {}), recovery_keys.VARIABLE: None}
        environment = {name: value for name, value in wanted.items() if value is not None}
        words = list(map(str, command))
        if not shutil.which(words[0], path=environment.get("PATH")):
            return _failed(words, NOT_FOUND, f"{words[0]} is not installed on the controller")
        with tempfile.TemporaryDirectory(prefix="tandem-sandbox-") as place:
            before = self._options(folder, writable, readable, Path(place)) if self.program else []
            try:
                done = subprocess.run(
                    [*before, *words],
                    cwd=folder,
                    env=environment,
                    input=given,
                    stdout=subprocess.PIPE,
                    stderr=subprocess.STDOUT if merged else subprocess.PIPE,
                    timeout=TIMEOUT_SECONDS,
                    text=True,
                    errors="replace" if merged else "surrogateescape",
                    check=False,
                )
            except subprocess.TimeoutExpired:
                return _failed(words, TIMED_OUT, f"it did not end within {TIMEOUT_SECONDS} s")
        done.stderr = (done.stderr or "").encode(errors="replace").decode()
        return done

    def _options(
        self, folder: Path, writable: Sequence[Path], readable: Sequence[Path], copies: Path
    ) -> list[str]:
        mounts = Mounts()
        if self.logins:
            mounts.show_all(copies)
        else:
            mounts.show_for_build(self.reads)
        mounts.cover(private_paths.of_ansible())
        mounts.show([Path(sys.prefix), *readable])
        mounts.show(writable, "--bind")
        # Agents and key rings are logins.
        mounts.cover(
            path for path, is_master in private_paths.sockets().items() if is_master or not self.logins
        )
        mounts.hide(private_paths.existing(self.hidden))
        place = str(folder.resolve())
        network = ["--share-net"] if self.network else []
        return [self.program, *OPTIONS, *network, *mounts.options(), "--dir", place, "--chdir", place, "--"]

    def environment(self) -> dict[str, str]:
        """Return the variables that a tool gets."""
        if self.reads is not None:
            return (user_environment.for_downloads if self.network else user_environment.variables)(
                os.environ, self.reads
            )
        found = dict(os.environ)
        if self.logins:  # a relative folder could be one of a package
            found["PATH"] = os.pathsep.join(one for one in os.get_exec_path() if one.startswith("/"))
        return found

    def advice(self, output: str, readable: Sequence[Path] = ()) -> str:
        """Return what to do if a tool has failed because it could not read something; empty for other causes.

        `readable`: as for `run`.
        """
        if self.reads is None:
            return ""
        return user_environment.advice(output, Path.home().resolve(), self.reads, readable)


def _failed(words: list[str], code: int, reason: str) -> subprocess.CompletedProcess[str]:
    return subprocess.CompletedProcess(words, code, reason, reason)


@cache
def _works(program: str) -> bool:
    """Return whether this user may create the namespaces."""
    command = [program, *OPTIONS, "--ro-bind", "/", "/", "--dev", "/dev", "--proc", "/proc", "true"]
    return not subprocess.run(
        command, env={"PATH": os.pathsep.join(os.get_exec_path())}, capture_output=True, check=False
    ).returncode
