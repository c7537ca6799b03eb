"""Measure deployments of the lab and print a table: `make bench`, some rows with ROWS="second status".

Nothing else should run meanwhile.
The rows `bare` and `lab` remove the disks of the lab; the others use it as it runs.
ROWS=daily are the commands of each day, and the lab at rest.
The next deployment restores the example's original release.
"""

from __future__ import annotations

import argparse
import tempfile
import time
from collections.abc import Collection, Mapping
from pathlib import Path

from tests.bench.machine import speed
from tests.bench.rows import DAILY, NEW_DISKS, ROWS, Figure, Figures
from tests.bench.subject import Subject
from tests.support.playbook import observed


def measure(subject: Subject, chosen: Collection[str], new_disks: bool) -> Figures:
    """Return the figures of the chosen rows, the machine's speed before them, and the failed requests."""
    if observed():
        subject.version.publish_packages()
    figures: dict[str, Figure | str] = {
        "ten million additions in Python": f"{speed():.2f} s of processor time"
    }
    if NEW_DISKS.isdisjoint(chosen) and set(chosen) != {"help"}:
        print("deploying", flush=True)
        if new_disks:
            subject.lab.reset(with_packages=True)
        subject.tandem("deploy", "-e", "assume_yes=true")
    for name, row in ROWS.items():
        if name in chosen:
            print(f"measuring: {name}", flush=True)
            for title, figure in row(subject).items():
                print(f"  {title}: {figure}", flush=True)
                figures[title] = figure
    if answered := subject.example.answered:
        figures["failed requests"] = f"{answered[False]} of {answered.total()}"
    return figures


def table(corner: str, columns: Mapping[str, Figures]) -> str:
    """Return the figures of one version as Markdown, or those of two with the ratio of the second to the first."""
    compared = len(columns) == 2
    lines = [[corner, *columns, *["ratio"] * compared]]
    lines.append(["---"] * len(lines[0]))
    for title in next(iter(columns.values())):
        cells = [column[title] for column in columns.values()]
        old, new = cells[0], cells[-1]
        ratio = f"{new.value / old.value:.2f}" if isinstance(old, Figure) and isinstance(new, Figure) else ""
        lines.append([title, *map(str, cells), *[ratio] * compared])
    return "\n".join(f"| {' | '.join(line)} |" for line in lines)


def main() -> None:
    """Measure the chosen rows and print them as a table."""
    parser = argparse.ArgumentParser(prog="make bench", description=__doc__)
    parser.add_argument("rows", nargs="*", metavar="ROW", help=f"daily, or some of {', '.join(ROWS)}")
    parser.add_argument("--deployed", metavar="COMMIT", help="measure this version first; both get new disks")
    options = parser.parse_args()
    chosen = {row for word in options.rows or ROWS for row in (DAILY if word == "daily" else [word])}
    if unknown := sorted(chosen - set(ROWS)):
        parser.error(f"unknown rows: {', '.join(unknown)}; known: {', '.join(ROWS)}")
    columns = {}
    for commit in dict.fromkeys([options.deployed, None]):
        with tempfile.TemporaryDirectory() as folder:
            subject = Subject.of(commit, Path(folder))
            columns[commit or "this checkout"] = measure(subject, chosen, new_disks=bool(options.deployed))
    print("\n" + table(f"{time.strftime('%F')}, {len(subject.hosts)} hosts", columns))


if __name__ == "__main__":
    main()
