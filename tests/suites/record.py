"""The commit at which each suite last passed, and what has changed since."""

from __future__ import annotations

import subprocess
from dataclasses import dataclass
from pathlib import Path

from tests.suites.selection import suites_of
from tests.suites.table import EVERY_CHANGE, Suite

FILE = "tests/suites/passed.txt"
HEADER = (
    "# Written by `python -m tests.suites`: the suite, or the saved lab that was created; the commit at which it last\n"
    "# passed; the date; its minutes; the seconds of ten million additions on that machine.\n"
)
# Each release changes this file, so a suite that passed before that has to run for the next one.
VERSION = "galaxy.yml"


def git(root: Path, *arguments: str) -> str:
    """Return the output of git in a checkout. Raises `CalledProcessError`."""
    return subprocess.run(["git", *arguments], cwd=root, capture_output=True, text=True, check=True).stdout


@dataclass(frozen=True)
class Passed:
    """A run in which a suite passed. `date` is written as 2026-01-31, and `speed` is that of `tests.bench.machine`."""

    commit: str
    date: str
    minutes: float
    speed: float


class Record:
    """The record of a checkout. Its methods raise `CalledProcessError` outside a repository."""

    def __init__(self, root: Path) -> None:
        self._root = root

    def read(self) -> dict[str, Passed]:
        """Return the last passed run of each suite that has one."""
        lines = (self._root / FILE).read_text(encoding="utf-8").splitlines()
        rows = [line.split() for line in lines if line.strip() and not line.startswith("#")]
        return {
            name: Passed(commit, date, float(took), float(speed)) for name, commit, date, took, speed in rows
        }

    def write(self, name: str, run: Passed) -> None:
        """Replace the line of a suite."""
        lines = [
            f"{key:<32} {one.commit} {one.date} {one.minutes:>5.1f} {one.speed:.2f}\n"
            for key, one in sorted({**self.read(), name: run}.items())
        ]
        (self._root / FILE).write_text("".join([HEADER, *lines]), encoding="utf-8")

    def head(self) -> str:
        """Return the commit of the checkout."""
        return git(self._root, "rev-parse", "--short=10", "HEAD").strip()

    def changed(self, commit: str) -> list[str]:
        """Return the files that differ from a commit, also uncommitted and new ones."""
        changed = git(self._root, "diff", "-z", "--name-only", "--no-renames", commit, "--")
        new = git(self._root, "ls-files", "-z", "--others", "--exclude-standard")
        return [path for path in (changed + new).split("\0") if path not in {"", FILE}]

    def due(self, suite: Suite, release: bool = False) -> str:
        """Return why a suite has to run, or an empty text. For a `release`, each has to pass once with its version.

        Without a recorded pass, only uncommitted changes count.
        """
        last = self.read().get(suite.name)
        if last is None and release:
            return "no passed run is recorded"
        commit = last.commit if last else "HEAD"
        try:
            changed = self.changed(commit)
        except subprocess.CalledProcessError:
            return f"this clone does not have {commit}"
        files = [
            path
            for path in changed
            if suite.name in {*EVERY_CHANGE, *suites_of(path)} or (release and path == VERSION)
        ]
        return f"{files[0]} and {len(files) - 1} more" if len(files) > 1 else "".join(files)
