"""List or run test suites, and record those that pass."""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from math import ceil, inf

from tests.suites.record import Passed, Record
from tests.suites.table import ROOT, SUITES, Needs, Suite

# Runs a command for a lab, and returns whether it succeeded.
Execute = Callable[[Sequence[str], Needs], bool]
# A failed suite can leave the secrets in the middle of a rotation.
NEW_SECRETS = ("rm", "-rf", "inventories/lab/.secrets", "inventories/lab-full/.secrets")
NEW_LAB = (("lab/lab", "down"), ("lab/lab", "clean"), NEW_SECRETS, ("make", "lab"))
NEW_VERSION = "a commit changed Tandem's version during this run, so a second deployment reports a change."


def execute(command: Sequence[str], needs: Needs) -> bool:
    """Run a command in the checkout, and return whether it succeeded."""
    # What an outer make has exported would choose the lab of every suite.
    outer = {"MAKEFLAGS", "LAB", "ANSIBLE_INVENTORY", "TANDEM_LAB_OBSERVABILITY"}
    environment = {name: value for name, value in os.environ.items() if name not in outer}
    if needs is Needs.SHOP:
        environment["TANDEM_LAB_OBSERVABILITY"] = "false"
    if needs is Needs.FULL:
        environment |= {"LAB": "full", "ANSIBLE_INVENTORY": "inventories/lab-full"}
    return subprocess.run(command, cwd=ROOT, env=environment, check=False).returncode == 0


def run(
    suites: Sequence[Suite], record: Record, minutes: float = inf, call: Execute = execute
) -> dict[str, str]:
    """Run suites, and return the result of each: passed, failed, no lab or not started.

    None is started after `minutes`. A failed suite can leave the lab damaged, so the next one gets a new lab.
    So does the one after a suite that loses orders.
    """
    end, lab, results = time.monotonic() + minutes * 60, Needs.NOTHING, {}
    for suite in suites:
        if time.monotonic() > end:
            results[suite.name] = "not started"
            continue
        print(f"\n== {suite.name}: {' '.join(suite.command)}", flush=True)
        if suite.needs and suite.needs != lab and not all(call(step, suite.needs) for step in NEW_LAB):
            results[suite.name], lab = "no lab", Needs.NOTHING
            continue
        commit, started = record.head(), time.monotonic()
        passed = call(suite.command, suite.needs)
        results[suite.name] = "passed" if passed else "failed"
        lab = suite.needs if passed and not suite.loses_orders else Needs.NOTHING
        if passed and record.changes(suite, commit):
            print(f"{suite.name} is not recorded: its files differ from {commit}.", flush=True)
        elif passed:
            taken = ceil((time.monotonic() - started) / 60)
            record.write(suite.name, Passed(commit, time.strftime("%Y-%m-%d"), taken))
        elif record.head() != commit:
            print(f"{suite.name}: {NEW_VERSION}", flush=True)
    return results


def choose(names: Sequence[str], record: Record, only_due: bool) -> list[Suite]:
    """Return suites by name, or else all: by their lab, and the one that passed longest ago first."""
    known, last = {suite.name: suite for suite in SUITES}, record.read()
    chosen = [known[name] for name in names] or sorted(
        (suite for suite in SUITES if not suite.by_hand),
        key=lambda suite: (suite.needs, not suite.in_ci, last[suite.name].date if suite.name in last else ""),
    )
    return [suite for suite in chosen if not only_due or record.due(suite)]


def show(record: Record) -> None:
    """Print each suite with its last passed run, and why it is due."""
    last = record.read()
    print(f"{'SUITE':<26} {'PASSED':<10} {'MINUTES':>7}  DUE BECAUSE OF")
    for suite in SUITES:
        date, minutes = (one.date, one.minutes) if (one := last.get(suite.name)) else ("", "")
        print(f"{suite.name:<26} {date:<10} {minutes:>7}  {record.due(suite)}".rstrip())


def main() -> int:
    """Return the exit code: 0 if every suite that was started has passed."""
    parser = argparse.ArgumentParser(prog="python -m tests.suites", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="SUITE", help="in this order; default: all except vm")
    parser.add_argument("--list", action="store_true", help="show the suites, and run none")
    parser.add_argument(
        "--changed", action="store_true", help="only those whose files changed since they passed"
    )
    parser.add_argument("--minutes", type=float, default=inf, help="start no further suite after this time")
    options, record = parser.parse_args(), Record(ROOT)
    if unknown := sorted(set(options.names) - {suite.name for suite in SUITES}):
        parser.error(f"no such suite: {', '.join(unknown)}. Next: make suites")
    if options.list:
        show(record)
        return 0
    results = run(choose(options.names, record, options.changed), record, options.minutes)
    print("\n".join(f"{result:<12} {name}" for name, result in results.items()) or "No suite is due.")
    return int(any(result in {"failed", "no lab"} for result in results.values()))


if __name__ == "__main__":
    sys.exit(main())
