# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The sections of site.yml, and a hash of all that each one reads on the controller.

A play belongs to the section NAME if its hosts exclude the group `settled_NAME`. What a section reads is found in the
text of its plays and roles, so no list can be outdated.
"""

from __future__ import annotations

import hashlib
import json
import os
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

COLLECTION = Path(__file__).resolve().parents[3]
# In the order of site.yml.
SECTIONS = ("hosts", "postgres", "brokers", "haproxy", "services", "backups", "edge", "metrics", "logs")
SECTION = re.compile(r"!settled_([a-z]+)")
GROUPS = ("platform", "edge", "app", "data", "obs", "witness")
OWN_VIEW = "platform.views[inventory_hostname]"
# Of larger files, such as packages, only size and time count.
LARGEST_FILE_BYTES = 4 * 1024**2
LONGEST_PATH = 1024


@dataclass(frozen=True)
class Reads:
    """What a section reads: keys of `platform` and of the host's own view, other variables, releases and facts."""

    keys: frozenset[str]
    view_keys: frozenset[str]
    variables: frozenset[str]
    releases: bool
    facts: bool


def reads(section: str) -> Reads:
    """Return what the plays of a section, and the roles that they use, can read."""
    playbooks = COLLECTION / "playbooks"
    texts = [
        text for path in (playbooks / "plays").glob("*.yml") if f"!settled_{section}" in (text := _text(path))
    ]
    included: set[str] = set()
    for text in texts:  # grows
        for name in set(re.findall(r"_tasks: (?:\.\./tasks/)?(\w+\.yml)", text)) - included:
            included.add(name)
            texts.append(_text(playbooks / "tasks" / name))
    text = "\n".join(texts)
    variables = set(re.findall(r"\b(?:platform_\w+|\w+_version|\w+_package_file)", text))
    for role in set(re.findall(r"name: tandem\.platform\.(\w+)", text)):
        described = _text(COLLECTION / "roles" / role / "meta/argument_specs.yml")
        defaults = _text(COLLECTION / "roles" / role / "defaults/main.yml")
        variables |= set(re.findall(rf"\b{role}_\w+(?=:)", described + defaults))
    view_keys = re.findall(rf"{re.escape(OWN_VIEW)}\.(\w+)", text)
    keys = re.findall(r"(?<![\w.])platform\.(\w+)", text.replace(f"{OWN_VIEW}.", ""))
    facts = "gather_facts: true" in text
    return Reads(frozenset(keys), frozenset(view_keys), frozenset(variables), "service_built" in text, facts)


def fingerprint(found: Reads, host: str, variable: Callable[[str], Any], common: str) -> str:
    """Return the hash of a section's inputs for a host.

    `variable` returns the value of one, or None. `common`: the hash of what all sections read.
    """
    platform, built = variable("platform"), variable("service_built") if found.releases else {}
    own = {name: variable(name) for name in sorted(found.variables)}
    values = {
        "platform": {key: platform.get(key) for key in found.keys},
        "view": {key: platform["views"][host].get(key) for key in found.view_keys},
        "variables": own,
        "groups": {name: variable("groups").get(name) for name in GROUPS},
        "releases": [built.get("releases"), built.get("rolled_back")],
        "system": variable("host_state").get("system") if found.facts else None,
    }
    bases = [
        Path(str(variable(name) or ".")) for name in ("platform_project_dir", "inventory_dir", "playbook_dir")
    ]
    files = {path for path in _paths(values, bases) if _is_file(path)}
    # Such as a folder with dashboards.
    files |= {file for path in _paths(own, bases) for file in _files(path, deep=False)}
    return hashlib.sha256(
        json.dumps([common, values, digest(files)], sort_keys=True, default=str).encode()
    ).hexdigest()


def collection_digest() -> str:
    """Return the hash of the collection's code."""
    return digest(file for name in ("playbooks", "plugins", "roles") for file in _files(COLLECTION / name))


def folder_digest(folder: Path) -> str:
    """Return the hash of all files in and below a folder."""
    return digest(_files(folder))


def digest(files: Iterable[Path]) -> str:
    """Return the hash of the names and contents of files."""
    total = hashlib.sha256()
    for file in sorted(files):
        try:
            facts = file.stat()
            large = facts.st_size > LARGEST_FILE_BYTES
            content = f"{facts.st_size} {facts.st_mtime_ns}".encode() if large else file.read_bytes()
        except OSError as error:
            content = str(error).encode()
        total.update(os.fsencode(file) + hashlib.sha256(content).digest())
    return total.hexdigest()


def _text(path: Path) -> str:
    return path.read_text(encoding="utf-8") if path.exists() else ""


def _is_file(path: Path) -> bool:
    try:
        return path.is_file()
    except OSError:  # such as a name that is too long
        return False


def _files(folder: Path, deep: bool = True) -> Iterator[Path]:
    """Yield the regular files in a folder; none if it is no folder."""
    for place, folders, names in os.walk(folder):
        folders[:] = [name for name in folders if deep and name != "__pycache__"]
        yield from (Path(place, name) for name in names if _is_file(Path(place, name)))


def _paths(value: Any, bases: list[Path]) -> set[Path]:
    """Return all paths that the texts in a value could be."""
    texts = {
        text for text in _texts(value) if text.strip("./") and len(text) < LONGEST_PATH and text.isprintable()
    }
    texts |= {str(Path.home() / text[2:]) for text in texts if text.startswith("~/")}
    return {base / text for base in {*bases, Path.cwd()} for text in texts}


def _texts(value: Any) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, Mapping | list | tuple):
        for item in value.values() if isinstance(value, Mapping) else value:
            yield from _texts(item)
