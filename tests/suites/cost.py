"""Print what the suites cost by their recorded passes: `python -m tests.suites.cost [COMMITS]`.

COMMITS is a range of git. For its commits that change the product, it prints the minutes that they make due.
"""

from __future__ import annotations

import statistics
import sys
from collections.abc import Iterable

from tests.suites.labs import LABS
from tests.suites.record import Record, git
from tests.suites.runner import lab_row
from tests.suites.selection import PRODUCT, suites_of
from tests.suites.table import ROOT, SUITES

SINCE_0_2 = "99bccd7d..8382da88"


def rows(names: Iterable[str]) -> set[str]:
    """Return suites with the saved labs that have to be created for them."""
    found = set(names)
    waiting = [suite.lab for suite in SUITES if suite.name in found]
    while waiting:
        if (kind := LABS.get(waiting.pop())) and kind.deployed:
            found.add(lab_row(kind.name))
            waiting.append(kind.parent)
    return found


def changed_files(commits: str) -> list[set[str]]:
    """Return for each commit the files of the product that it changed, by their present names."""
    renames = git(
        ROOT, "log", "--reverse", "--format=", "--name-status", "-M", "--diff-filter=R", commits, "HEAD"
    )
    present: dict[str, str] = {}
    for line in filter(None, renames.splitlines()):
        _, old, new = line.split("\t")
        present = {name: new if now == old else now for name, now in present.items()} | {old: new}
    log = git(ROOT, "log", "--no-merges", "--format=%x00", "--name-only", commits, "--", *PRODUCT)
    return [{present.get(name, name) for name in entry.split()} for entry in log.split("\0")[1:]]


def main(commits: str = SINCE_0_2) -> None:
    """Print the figures, and the suites that they lack."""
    passed = Record(ROOT).read()

    def minutes(names: set[str]) -> float:
        return sum(passed[name].minutes for name in names if name in passed)

    everything = rows(suite.name for suite in SUITES if not suite.by_hand)
    due = [
        minutes(rows(name for file in files for name in suites_of(file))) for files in changed_files(commits)
    ]
    print(f"all suites, with their labs: {minutes(everything):.0f} minutes")
    print(
        f"due for one of {len(due)} commits: median {statistics.median(due):.1f}, most {max(due):.0f} minutes"
    )
    print(f"ten million additions: {statistics.median(run.speed for run in passed.values()):.2f} s")
    if missing := sorted(everything - set(passed)):
        print(f"Too low: {len(missing)} have no recorded pass, and count as 0: {', '.join(missing)}")


if __name__ == "__main__":
    main(*sys.argv[1:])
