"""The suites, with the command and the lab of each.

A test file with the marker `lab` is a suite: `tests/FOLDER/test_NAME.py` is called FOLDER-NAME.
The others are listed here.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from tests.suites.labs import LABS

ROOT = Path(__file__).resolve().parents[2]
OUTPUTS = ROOT / ".cache/suites"
MARKER = re.compile(
    r'^pytestmark = .*\bmark\.lab\("(?P<lab>[a-z-]+)"(?P<keeps>, keeps=True)?\)', re.MULTILINE
)
VERBOSE = ("-v", "-s", "--durations=15")
# `make test` runs them, for every change.
EVERY_CHANGE = ("lint", "unit", "e2e-platform")


@dataclass(frozen=True)
class Suite:
    """Tests that pass or fail together.

    `tests`: the file or the folders that have them. `lab`: a name of `LABS`; empty if it leaves the lab alone.
    `keeps`: it leaves the lab as deployed, so the next suite can share it. `by_hand`: it only runs if it is named.
    """

    name: str
    command: tuple[str, ...]
    tests: tuple[str, ...] = ()
    lab: str = ""
    keeps: bool = False
    by_hand: bool = False


def name_of(file: Path) -> str:
    """Return the name of a test file's suite. `tests/acme/test_acme.py` is called only `acme`."""
    parts = dict.fromkeys([file.parent.name, file.stem.removeprefix("test_")])
    return "-".join(parts).replace("_", "-")


def in_order(suites: Iterable[Suite]) -> list[Suite]:
    """Return suites in the order of a run: those for every change, then by lab; first those that keep their lab."""
    labs = ["", *LABS]
    return sorted(suites, key=lambda one: (one.name not in EVERY_CHANGE, labs.index(one.lab), not one.keeps))


def marked() -> list[Suite]:
    """Return the suites of the files that name their lab."""
    suites = []
    for file in sorted(ROOT.glob("tests/*/test_*.py")):
        if found := MARKER.search(file.read_text(encoding="utf-8")):
            path = str(file.relative_to(ROOT))
            command = ("pytest", path, *VERBOSE)
            suites.append(Suite(name_of(file), command, (path,), found["lab"], bool(found["keeps"])))
    return suites


def slow_units() -> list[Suite]:
    """Return a suite for each folder of unit tests that has tests which `make unit` leaves out."""
    files = ROOT.glob("tests/unit/*/test_*.py")
    folders = {file.parent.name for file in files if "mark.slow" in file.read_text(encoding="utf-8")}
    return [
        Suite(f"unit-{name}", ("pytest", "-n2", "-mslow", f"tests/unit/{name}"), (f"tests/unit/{name}/",))
        for name in sorted(folders)
    ]


def roles() -> list[Suite]:
    """Return a suite for each molecule scenario."""
    names = sorted(path.parent.name for path in ROOT.glob("molecule/*/converge.yml"))
    return [
        Suite(f"role-{name}", ("make", "molecule", f"ROLE={name}"), (f"molecule/{name}/",), "none")
        for name in names
    ]


def upgrade(commit: str, without: Iterable[str] = ()) -> Suite:
    """Return the suite that upgrades from a released commit. `without`: files that another one has run."""
    left_out = [f"--ignore=tests/upgrade/test_{name}.py" for name in without]
    command = ("pytest", "tests/upgrade", f"--deployed={commit}", *left_out, *VERBOSE)
    return Suite(f"upgrade-{commit}", command, ("tests/upgrade/",), "none")


SUITES = (
    Suite("lint", ("make", "lint")),
    Suite("unit", ("make", "unit")),
    Suite("apps", ("make", "apps"), ("apps/", "sdk/")),
    Suite("newest-core", ("make", "newest-core")),
    Suite("collection", ("make", "collection"), ("tests/collection/",)),
    Suite("s3", ("make", "s3"), ("tests/s3/",)),
    Suite("lab", ("make", "lab-test"), ("tests/lab/", "lab/"), "none"),
    Suite("vm", ("make", "vm-test"), ("tests/vm/",), "none", by_hand=True),
    upgrade("8382da88"),
    # The documented commands are those of all releases. A first Redis is added in the same way to both older ones.
    upgrade("99bccd7d", without=["5_commands"]),
    upgrade("ed14efa", without=["5_commands", "8_redis"]),
    *slow_units(),
    *roles(),
    *marked(),
)
