"""List or run test suites, and record those that pass. Options after `--` go to pytest, and nothing is recorded."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence

from tests.suites.record import Record
from tests.suites.runner import Runner
from tests.suites.table import ROOT, SUITES, Suite, in_order


def choose(names: Sequence[str]) -> list[Suite]:
    """Return suites by name, or else all."""
    known = {suite.name: suite for suite in SUITES}
    return [known[name] for name in names] or in_order(suite for suite in SUITES if not suite.by_hand)


def show(record: Record) -> None:
    """Print each suite with its last passed run, and why it is due."""
    last = record.read()
    print(f"{'SUITE':<32} {'LAB':<14} {'PASSED':<10} {'MINUTES':>7}  DUE BECAUSE OF")
    for suite in SUITES:
        date, minutes = (one.date, one.minutes) if (one := last.get(suite.name)) else ("never", "")
        print(f"{suite.name:<32} {suite.lab:<14} {date:<10} {minutes:>7}  {record.due(suite)}".rstrip())


def main(words: Sequence[str]) -> int:
    """Return the exit code: 0 if every suite has passed."""
    own, more = (words[: words.index("--")], words[words.index("--") + 1 :]) if "--" in words else (words, [])
    parser = argparse.ArgumentParser(prog="python -m tests.suites", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="SUITE", help="in this order; default: all except vm")
    parser.add_argument("--list", action="store_true", help="show the suites, and run none")
    parser.add_argument("--changed", action="store_true", help="only those that a change has made due")
    parser.add_argument("--release", action="store_true", help="only those that the next release still needs")
    options, record = parser.parse_args(own), Record(ROOT)
    if unknown := sorted(set(options.names) - {suite.name for suite in SUITES}):
        parser.error(f"no such suite: {', '.join(unknown)}. Next: make suites")
    if options.list:
        show(record)
        return 0
    suites = choose(options.names)
    if options.changed or options.release:
        suites = [suite for suite in suites if record.due(suite, options.release)]
    runner = Runner(record, more)
    results = {suite.name: runner.run(suite) for suite in suites}
    print("\n".join(f"{result:<7} {name}" for name, result in results.items()) or "No suite is due.")
    return int(any(result != "passed" for result in results.values()))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
