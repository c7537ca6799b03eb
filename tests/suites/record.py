"""The commit at which each suite last passed, and what has changed since."""

from __future__ import annotations

import subprocess
from dataclasses import dataclass
from pathlib import Path

from tests.suites.table import Suite

FILE = "tests/suites/passed.txt"
HEADER = "# Suite, commit at which it last passed, date, minutes. Written by `python -m tests.suites`.\n"


@dataclass(frozen=True)
class Passed:
    """A run in which a suite passed. `date` is written as 2026-01-31."""

    commit: str
    date: str
    minutes: int


class Record:
    """The record of a checkout. Its methods raise `CalledProcessError` outside a repository."""

    def __init__(self, root: Path) -> None:
        self._root = root

    def _git(self, *arguments: str) -> str:
        command = ["git", *arguments]
        return subprocess.run(command, cwd=self._root, capture_output=True, text=True, check=True).stdout

    def read(self) -> dict[str, Passed]:
        """Return the last passed run of each suite that has one."""
        lines = (self._root / FILE).read_text(encoding="utf-8").splitlines()
        rows = [line.split() for line in lines if line.strip() and not line.startswith("#")]
        return {name: Passed(commit, date, int(minutes)) for name, commit, date, minutes in rows}

    def write(self, name: str, run: Passed) -> None:
        """Replace the line of a suite."""
        runs = sorted({**self.read(), name: run}.items())
        lines = [f"{key:<26} {one.commit} {one.date} {one.minutes:>3}\n" for key, one in runs]
        (self._root / FILE).write_text("".join([HEADER, *lines]), encoding="utf-8")

    def head(self) -> str:
        """Return the commit of the checkout."""
        return self._git("rev-parse", "--short=10", "HEAD").strip()

    def changes(self, suite: Suite, commit: str) -> list[str]:
        """Return the files that a suite covers and that differ from a commit, also uncommitted and new ones."""
        changed = self._git("diff", "-z", "--name-only", "--no-renames", commit, "--")
        new = self._git("ls-files", "-z", "--others", "--exclude-standard")
        return [path for path in (changed + new).split("\0") if path not in {"", FILE} and suite.covers(path)]

    def due(self, suite: Suite) -> str:
        """Return why a suite has to run, or an empty text."""
        if (last := self.read().get(suite.name)) is None:
            return "no passed run is recorded"
        try:
            files = self.changes(suite, last.commit)
        except subprocess.CalledProcessError:
            return f"this clone does not have {last.commit}"
        return f"{files[0]} and {len(files) - 1} more" if len(files) > 1 else "".join(files)
