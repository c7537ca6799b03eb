"""What a project says about itself, and what became of it. Each sign is used for a key, or named to the user.

A reader first collects all signs. Rules then use those that they understand. `Signs.remarks` names the rest, so a
sign for which there is no rule can't get lost.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple

Place = tuple[str, ...]  # the way to a sign, such as ("Procfile", "worker") or ("web", "deploy", "replicas")
MARK = "TODO"  # begins the comments about what the user has to decide


class Remark(NamedTuple):
    """A text for the user. It is a TODO if ignoring it can lose data, expose something, or leave a process out."""

    text: str
    is_todo: bool = False
    place: Place = ()


def describe(place: Place) -> str:
    """Return a place as users read it, such as `fly.toml: deploy.release_command`."""
    return f"{place[0]}: {'.'.join(place[1:])}" if place[1:] else "".join(place)


def printable(text: str) -> str:
    """Return a text of any file for a terminal or a comment, with line breaks and other control characters escaped."""
    return "".join(character if character.isprintable() else repr(character)[1:-1] for character in text)


class Signs:
    """A tree of signs. Mappings are its branches; all other values, also lists, are single signs."""

    def __init__(self) -> None:
        self._tree: dict[str, Any] = {}
        self._used: set[Place] = set()
        self._remarks: list[Remark] = []

    def collect(self, value: Any, *place: str) -> None:
        """Add a sign, or a mapping of them to any depth."""
        if isinstance(value, Mapping) and value:
            for key, inner in value.items():
                self.collect(inner, *place, str(key))
            return
        branch = self._tree
        for name in place[:-1]:
            if not isinstance(branch.get(name), dict):
                branch[name] = {}
            branch = branch[name]
        if place and not (isinstance(value, Mapping) and place[-1] in branch):
            branch[place[-1]] = {} if isinstance(value, Mapping) else value

    def get(self, *place: str, default: Any = None) -> Any:
        """Return a sign or a branch. To look at it is not to use it."""
        value: Any = self._tree
        for name in place:
            if not isinstance(value, dict) or name not in value:
                return default
            value = value[name]
        return value

    def names(self, *place: str) -> list[str]:
        """Return the names in a branch; none if there is no branch."""
        branch = self.get(*place)
        return list(branch) if isinstance(branch, dict) else []

    def places(self, *place: str) -> list[Place]:
        """Return the places of all signs in a branch."""
        inner = [(*place, name) for name in self.names(*place)]
        return [found for one in inner for found in self.places(*one) or [one]]

    def use(self, *place: str) -> str:
        """Record that a sign is translated, and return its description. The signs in a branch are used one by one."""
        self._used.add(place)
        return describe(place)

    def is_used(self, *place: str) -> bool:
        """Return whether a sign is translated."""
        return place in self._used

    def take(self, *place: str, default: Any = None) -> Any:
        """Use a sign, and return its value. A branch is not a value: it stays unused, and gives the default."""
        if self.names(*place):
            return default
        self.use(*place)
        return self.get(*place, default=default)

    def note(self, text: str, *place: str) -> None:
        """Tell the user something that needs no decision. With a place, that names a sign or a whole branch."""
        self._remarks.append(Remark(text, False, place))

    def todo(self, text: str, *place: str) -> None:
        """Ask the user for a decision. With a place, that names a sign or a whole branch."""
        self._remarks.append(Remark(text, True, place))

    def remarks(self, explain: Callable[[Place], Remark]) -> dict[Remark, list[Place]]:
        """Return the notes and TODOs, then the reasons that `explain` gives for all other signs that are not used.

        Each reason has the places of its signs.
        """
        found: dict[Remark, list[Place]] = {remark: [] for remark in self._remarks}
        for place in self._left(self._tree, (), {remark.place for remark in self._remarks}):
            found.setdefault(explain(place), []).append(place)
        return found

    def _left(self, branch: dict[str, Any], above: Place, named: set[Place]) -> Iterator[Place]:
        for key, value in branch.items():
            place = (*above, key)
            if place in named:
                continue
            if isinstance(value, dict) and value:
                yield from self._left(value, place, named)
            elif place not in self._used:
                yield place


@dataclass
class Entry:
    """An entry of the catalog. `sources`: for each key, the comment that says where it comes from."""

    keys: dict[str, Any] = field(default_factory=dict)
    sources: dict[str, str] = field(default_factory=dict)

    def set(self, key: str, value: Any, source: str) -> None:
        """Set a key. In `environment.NAME`, the part after the first dot is a key of a mapping."""
        outer, _, inner = key.partition(".")
        self.keys[outer] = {**self.keys.get(outer, {}), inner: value} if inner else value
        self.sources[key] = source


def count_todos(catalog: str) -> int:
    """Return how many TODOs the text of a catalog has. The user closes one by removing its line."""
    return len(re.findall(rf"(?m)^\s*# {MARK}: ", catalog))
