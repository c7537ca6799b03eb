"""What `tandem new` knows about an application, and the files that it reads for this. No code of a project runs."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

# As in releases: neither tests nor what tools create.
LEFT_OUT = {"build", "dist", "docs", "node_modules", "test", "tests", "venv"}
SOURCES = {".cjs", ".js", ".jsx", ".mjs", ".prisma", ".py", ".ts", ".tsx"}
# Stand for what is known only when the entry is written.
SERVICE, PUBLIC_NAME = "@SERVICE@", "@PUBLIC_NAME@"


class NotReady(Exception):
    """An application can't be deployed yet. `steps`: what to do before."""

    def __init__(self, *steps: str) -> None:
        super().__init__(*steps)
        self.steps = steps


class NotLocked(NotReady):
    """Only the lock of an application's packages is missing. `command`: a line for the shell that writes it."""

    def __init__(self, command: str, folder: Path) -> None:
        super().__init__(f"Lock its packages: {command}")
        self.command = command
        self.folder = folder


@dataclass(frozen=True)
class Application:
    """An application and the keys of its catalog entry, except those that depend on the platform and its hosts.

    `keys`: without `hosts`, `port` and `routes`; `text`: its source code or program; `is_web`: it answers requests;
    `source`: the key with its path. `parts`: the keys of further processes, by the end of their names. `open`: what the
    user has to decide. `files`: the texts of files for the inventory's folder, by their paths there. All texts can have
    `SERVICE` and `PUBLIC_NAME`.
    """

    name: str
    path: Path
    keys: dict[str, Any]
    text: str = ""
    is_web: bool = True
    source: str = "app"
    parts: dict[str, dict[str, Any]] = field(default_factory=dict)
    open: list[str] = field(default_factory=list)
    files: dict[str, str] = field(default_factory=dict)

    def health(self) -> dict[str, str]:
        """Return the key for the health check: applications without the usual page need only accept connections."""
        is_known = "health" in self.keys or "health/ready" in self.text
        return {"health": "tcp"} if self.is_web and not is_known else {}

    def serves(self, route: str) -> bool:
        """Return whether it knows paths below a route, such as /notes/."""
        return re.search(rf"[\"'`\s/]{re.escape(route.strip('/'))}/", self.text) is not None


def label(text: str, default: str, longest: int = 20) -> str:
    """Return a text as a name of lower-case letters, digits and '-' that starts with a letter.

    `longest`: maximum number of characters; names of services have at most 20.
    """
    return re.sub(r"[^a-z0-9]+", "-", text.lower()).lstrip("-0123456789")[:longest].strip("-") or default


def source_files(folder: Path) -> list[Path]:
    """Return the files with source code of a project."""
    found = []
    for place, folders, names in os.walk(folder):
        folders[:] = [
            name
            for name in folders
            if name not in LEFT_OUT
            and not name.startswith(".")
            and not Path(place, name, "pyvenv.cfg").exists()
        ]
        found += [Path(place, name) for name in names if Path(name).suffix in SOURCES]
    return sorted(found)


def source_text(files: Iterable[Path]) -> str:
    """Return the content of all files."""
    return "\n".join(file.read_text(encoding="utf-8", errors="replace") for file in files)
