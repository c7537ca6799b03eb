"""Read the files of other platforms, whose keys platforms.yml explains."""

from __future__ import annotations

import json
import re
import tomllib
from pathlib import Path
from typing import Any, NamedTuple

import yaml
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.texts import read_text

from tandem_cli.scaffold.apps.tables import table
from tandem_cli.scaffold.signs import Place, Signs


class Declared(NamedTuple):
    """What a file declares. `text`: the value; a list is joined by `&&`. `name`: of the process or variable."""

    place: Place
    text: str
    name: str = ""


def collect(folder: Path, signs: Signs) -> None:
    """Add each key of these files as a sign. A file that can't be read is one sign."""
    for name in table("platforms")["files"]:
        try:
            found = _branches(_parse(name, text)) if (text := read_text(folder / name)) else None
        except (ValueError, RecursionError, yaml.YAMLError):
            found = text
        if found:
            signs.collect(found, name)
    for path in (path for pattern in table("platforms")["unread"] for path in sorted(folder.glob(pattern))):
        signs.collect(None, path.relative_to(folder).as_posix())


def _parse(name: str, text: str) -> Any:
    if name not in ("Aptfile", "Procfile"):
        return {".json": json.loads, ".toml": tomllib.loads}.get(Path(name).suffix, yaml.safe_load)(text)
    found: dict[str, str] = {}
    for line in map(str.strip, text.splitlines()):
        if (pair := re.fullmatch(r"([\w-]+)\s*:\s*(\S.*)", line)) and pair[1] not in found:
            found[pair[1]] = pair[2]
        elif line and not line.startswith("#"):
            found[line if name == "Aptfile" else f"`{line}`"] = line
    return found


def _branches(value: Any) -> Any:
    """Return a value in which lists of mappings are mappings, by `key` or by position."""
    if isinstance(value, list) and value and all(isinstance(item, dict) for item in value):
        value = {str(item.get("key", number)): item for number, item in enumerate(value)}
    return {key: _branches(item) for key, item in value.items()} if isinstance(value, dict) else value


def meaning(place: Place) -> tuple[str, str]:
    """Return the meaning of a key of such a file, and the name in it; empty texts if it has none."""
    for role, pattern in table("platforms")["files"].get(place[0], {}).items():
        if found := re.fullmatch(pattern, ".".join(place[1:])):
            return role, found[found.lastindex or 0]
    return "harmless" if place[1:] == ("$schema",) else "", ""


def declared(signs: Signs, role: str) -> list[Declared]:
    """Return the signs with a meaning, without using them."""
    found = []
    for place in (place for file in table("platforms")["files"] for place in signs.places(file)):
        (kind, name), value = meaning(place), signs.get(*place)
        if kind == role and value not in (None, {}, []):
            text = " && ".join(map(str, value)) if isinstance(value, list) else str(value)
            found.append(Declared(place, text.lower() if isinstance(value, bool) else text, name))
    return found
