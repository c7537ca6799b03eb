"""Turn passwords and the secrets of a Compose file into secrets of a service."""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from tandem_cli.runner.secret_files import value_of
from tandem_cli.scaffold.catalog import secret_name
from tandem_cli.scaffold.compose.containers import Container
from tandem_cli.scaffold.compose.reading import Project
from tandem_cli.scaffold.compose.syntax import ITEM

FOLDER = "/run/secrets/"
NAME = re.compile(
    r"(?i)(PASS(WORD|WD|PHRASE)?(_HASH)?|PWD|_PW|SECRET|TOKEN|(?<!PUBLIC_)KEY(_?BASE)?|SALT|PEPPER|CREDENTIALS|DSN)S?(_?\d+)?$"
)
IN_VALUE = re.compile(
    r"(?i)://[^/\s]*:[^/\s]+@|\b(password|pwd|secret|token)=[^\s;&]|-----BEGIN [A-Z ]*PRIVATE"
    r"|\$\{(secret|database):"  # the catalog could not have this as text
)
NO_SECRET = re.compile(r"(?i)true|false|yes|no|[01]|/run/secrets/.*|")


def is_secret(name: str, value: str) -> bool:
    """Return whether a variable has a password, by its name or by its value."""
    return bool(IN_VALUE.search(value) or (NAME.search(name) and not NO_SECRET.fullmatch(value)))


@dataclass
class Secrets:
    """The secrets of a service and its parts, by name. `values`: None for one that the user still has to provide."""

    values: dict[str, str | None] = field(default_factory=dict)

    def add(self, wanted: str, value: str | None) -> str:
        """Add a secret, and return its name, which no other value has."""
        name = secret_name(wanted)
        while self.values.setdefault(name, value) != value:
            name += "_2"
        return name

    def take_files(self, one: Container, rewritten: Collection[str]) -> dict[str, str]:
        """Add the `secrets` of a container, and return the variables whose paths change.

        `rewritten`: variables with new values. The file of a password that the platform replaces is not needed.
        """
        changed: dict[str, str] = {}
        for target in one.names("secrets"):
            source, path = one.take("secrets", target, ITEM), target if target[:1] == "/" else FOLDER + target
            naming = [name for name, value in one.variables.items() if value == path]
            value = _value(source, one.project)
            if naming and all(name in rewritten for name in naming):
                continue
            name = self.add(Path(path).name, value)
            if FOLDER + name != path:
                changed |= {variable: FOLDER + name for variable in naming if variable not in rewritten}
                if not naming:
                    one.todo(f"the secret {source} is now in {FOLDER}{name}: let it read that, not {path}")
        return changed

    def key(self) -> list[Any]:
        """Return the value of `secrets`."""
        return [{"name": name, "kind": "provided"} for name in self.values]


def _value(name: str, project: Project) -> str | None:
    if not (file := project.signs.take("secrets", name, "file")):
        return project.variables.get(str(project.signs.take("secrets", name, "environment")))
    try:
        return value_of(file.read_bytes()).decode() or None
    except (OSError, UnicodeDecodeError):
        return None
