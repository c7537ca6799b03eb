"""Which suites a changed file makes due."""

from __future__ import annotations

import re
from dataclasses import dataclass
from fnmatch import translate
from functools import cache
from pathlib import Path

import yaml

from tests.suites.table import EVERY_CHANGE, ROOT, SUITES, in_order

PRODUCT = ("roles/", "plugins/", "playbooks/", "src/", "meta/", "site.yml")
ABBREVIATIONS = (
    (r"^P/", "plugins/plugin_utils/"),
    (r"^M/", "plugins/module_utils/"),
    (r"^A/(.*)", r"plugins/{action,modules,filter,lookup}/\1.*"),
)
IMPORT = re.compile(r"^from (tests[\w.]*) import (\([^)]*\)|.*)", re.MULTILINE)


@dataclass(frozen=True)
class Component:
    """An entry of `components.yml`. `paths` are as written there."""

    suites: tuple[str, ...]
    paths: tuple[str, ...]


def expand(path: str) -> list[str]:
    """Return the alternatives of a path with braces."""
    if not (inner := re.search(r"\{([^{}]*)\}", path)):
        return [path]
    before, after = path[: inner.start()], path[inner.end() :]
    return list(dict.fromkeys(one for word in inner[1].split(",") for one in expand(before + word + after)))


@cache
def pattern(path: str) -> re.Pattern[str]:
    """Return what matches the files of a path in `components.yml`."""
    for short, long in ABBREVIATIONS:
        path = re.sub(short, long, path)
    return re.compile("|".join(map(translate, expand(path))))


@cache
def components() -> list[Component]:
    """Return the entries of `components.yml`."""
    entries = yaml.safe_load(Path(__file__).with_name("components.yml").read_text(encoding="utf-8"))
    return [Component(tuple(entry["suites"]), tuple(entry["paths"].split())) for entry in entries]


def component_of(file: str) -> Component | None:
    """Return the first entry that has a file."""
    return next((one for one in components() if any(pattern(path).match(file) for path in one.paths)), None)


@cache
def imports(file: Path) -> set[Path]:
    """Return the modules of the tests that a file imports."""
    found = set()
    for module, names in IMPORT.findall(file.read_text(encoding="utf-8")):
        path = ROOT / module.replace(".", "/")
        found |= {path.with_suffix(".py"), *(path / f"{name}.py" for name in re.findall(r"\w+", names))}
    return {path for path in found if path.is_file()}


@cache
def first_users() -> dict[str, str]:
    """Return for each module of the tests the first suite that loads it, also indirectly."""
    users: dict[str, str] = {}
    for suite in in_order(SUITES):
        places = [ROOT / path for path in suite.tests]
        waiting = [
            file for place in places for file in (place.parent / "conftest.py", place, *place.rglob("*.py"))
        ]
        while waiting:
            file = waiting.pop()
            if file.is_file() and (name := str(file.relative_to(ROOT))) not in users:
                users[name] = suite.name
                waiting += imports(file)
    return users


@cache
def suites_of(file: str) -> set[str]:
    """Return the names of the suites that a change of a file makes due, beyond those for every change.

    These are the suites of its component, and those that have it as a test. Of the many suites that use a helper of
    the tests, one is enough.
    """
    if file.endswith(".md"):
        return set()
    component = component_of(file)
    names = {suite.name for suite in SUITES if file.startswith(suite.tests)}
    if not names and file in first_users():
        names.add(first_users()[file])
    return {*names, *(component.suites if component else ())} - set(EVERY_CHANGE)
