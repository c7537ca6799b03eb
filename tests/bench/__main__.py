"""Measure deployments of the lab and print a table: `make bench`, some rows with ROWS="second status".

Nothing else should run meanwhile.
The rows `bare` and `lab` remove the disks of the lab; the others use it as it runs.
"""

from __future__ import annotations

import argparse
import time
from collections.abc import Collection

from tests.bench.machine import speed
from tests.bench.rows import NEW_DISKS, ROWS, Figures
from tests.bench.subject import Subject
from tests.support.playbook import observed


def measure(subject: Subject, chosen: Collection[str]) -> Figures:
    """Return the figures of the chosen rows, and the machine's speed before them."""
    if observed():
        subject.version.publish_packages()
    figures = {"ten million additions in Python": f"{speed():.2f} s of processor time"}
    for name, row in ROWS.items():
        if name in chosen:
            print(f"measuring: {name}", flush=True)
            figures |= row(subject)
    return figures


def main() -> None:
    """Measure the chosen rows and print them as a table."""
    parser = argparse.ArgumentParser(prog="make bench", description=__doc__)
    parser.add_argument("rows", nargs="*", metavar="ROW", help=f"default: all of {', '.join(ROWS)}")
    parser.add_argument("--deployed", metavar="COMMIT", help="measure this version first; both get new disks")
    options = parser.parse_args()
    chosen = set(options.rows or ROWS)
    if unknown := sorted(chosen - set(ROWS)):
        parser.error(f"unknown rows: {', '.join(unknown)}; known: {', '.join(ROWS)}")
    columns, subject = {}, Subject.of(None)
    if options.deployed:
        chosen |= set() if chosen & NEW_DISKS else {"lab"}
        columns[options.deployed] = measure(Subject.of(options.deployed), chosen)
    columns["this checkout"] = figures = measure(subject, chosen)
    print(f"\n| {time.strftime('%Y-%m-%d')}, {len(subject.hosts)} hosts | {' | '.join(columns)} |")
    print("|---" * (len(columns) + 1) + "|")
    for title in figures:
        print(f"| {title} | {' | '.join(column[title] for column in columns.values())} |")


if __name__ == "__main__":
    main()
