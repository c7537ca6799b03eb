"""The entry of an application, while rules turn the signs of its project into keys."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from tandem_cli.scaffold.apps.platforms import Declared, declared
from tandem_cli.scaffold.apps.project import Project
from tandem_cli.scaffold.apps.tables import Framework
from tandem_cli.scaffold.signs import Entry, Remark

# Stand for what is known only when the entry is written.
SERVICE, PUBLIC_NAME = "@SERVICE@", "@PUBLIC_NAME@"
NO_COMMAND = ["/usr/bin/false"]


@dataclass(kw_only=True)
class Application(Entry):
    """An entry without `hosts`, `port` and `routes`. Its texts can have `SERVICE` and `PUBLIC_NAME`.

    `source`: the key with its path. `home`: where its relative paths start in an image. `is_web`: it answers requests.
    `parts`: further processes, with the ends of their names. `files`: texts for the inventory's folder, by path.
    """

    project: Project
    name: str
    path: Path
    language: str = "other"
    source: str = "app"
    home: str = ""
    is_web: bool = True
    parts: list[tuple[str, Entry]] = field(default_factory=list)
    files: dict[str, str] = field(default_factory=dict)
    remarks: list[Remark] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.signs = self.project.signs
        self.use, self.note, self.todo = self.signs.use, self.signs.note, self.signs.todo

    @property
    def folders(self) -> list[str]:
        """The targets of its volumes."""
        return [volume.split(":")[1] for volume in self.get("volumes") or ()]

    def get(self, key: str) -> Any:
        """Return the value of a key such as `database.migrate`, or None."""
        outer, _, inner = key.partition(".")
        return self.keys.get(outer, {}).get(inner) if inner else self.keys.get(outer)

    def add(self, key: str, item: Any, source: str, first: bool = False) -> None:
        """Add an item to the list of a key, unless it is there."""
        items, known = self.get(key) or [], self.sources.get(key, "")
        if item not in items:
            both = known if source in known else f"{known}; {source}".lstrip("; ")
            self.set(key, [item, *items] if first else [*items, item], both)

    def declared(self, role: str) -> list[Declared]:
        """Return what the first file of another platform declares, without using it. What others repeat is used."""
        found = declared(self.signs, role)
        first = [one for one in found if one.place[0] == found[0].place[0]]
        for one in found[len(first) :]:
            if one.text in [other.text for other in first]:
                self.use(*one.place)
        return first

    def web_line(self) -> Declared | None:
        """Return the line with which another platform starts its server, without using it."""
        return next(iter(self.declared("web")), None)

    def take(self, *kinds: str) -> list[Framework]:
        """Use the project's frameworks and libraries of these kinds, and return them."""
        rows = self.project.frameworks(self.language, *kinds)
        for row in rows:
            self.use("framework", row.name)
        return rows

    def inside(self, name: str) -> str:
        """Return the path in the release or image of a folder that the code names."""
        return Path(self.home, self.keys.get("working_dir", ""), name).as_posix()

    def serves(self, route: str) -> bool:
        """Return whether it knows paths below a route, such as /notes/."""
        return re.search(rf"[\"'`\s/]{re.escape(route.strip('/'))}/", self.project.text) is not None
