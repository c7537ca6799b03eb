"""Find files of an inventory that Ansible would read for hours, or crash on: too many aliases, or too deep nesting."""

from __future__ import annotations

import configparser
import os
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import yaml

from tandem_cli.runner.syntax import FOLDERS, SUFFIXES

# As in the collection's model/plain.py, which also sees encrypted files.
MAX_DEPTH = 100
MAX_VALUES = 200_000
TEXT_LENGTH = 100  # so many characters count as a further value
LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


@dataclass
class Node:
    """The size of a value with all its aliases: how many values and levels it has."""

    values: int
    levels: int
    is_complete: bool


def sources(named: Sequence[str]) -> list[Path]:
    """Return the inventory of the options, the environment or the project; Ansible takes 0.3 s to tell it."""
    if named:
        return [Path(source) for source in named if "," not in source]
    if variable := os.environ.get("ANSIBLE_INVENTORY"):
        return [Path(source.strip()) for source in variable.split(",") if source.strip()]
    file = Path(os.environ.get("ANSIBLE_CONFIG") or "ansible.cfg")
    settings = configparser.ConfigParser(inline_comment_prefixes=(";",), interpolation=None)
    with suppress(configparser.Error, UnicodeDecodeError):
        settings.read(file, encoding="utf-8")
    listed = settings.get("defaults", "inventory", fallback="").split(",")
    return [file.parent / source.strip() for source in listed if source.strip()]


def errors(inventory: Iterable[Path]) -> Iterator[str]:
    """Return the first place beyond a limit in each file, as PATH:LINE: error. Ansible reports all other errors."""
    for path in sorted({path for source in inventory for path in _files(source)}):
        with suppress(OSError, yaml.YAMLError):
            if found := beyond_limit(path.read_bytes()):
                yield f"{os.path.relpath(path)}:{found[0]}: {found[1]}. Nothing was changed."


def _files(source: Path) -> Iterator[Path]:
    base, paths = (source, list(source.glob("*"))) if source.is_dir() else (source.parent, [source])
    paths += [path for name in FOLDERS for path in (base / name).rglob("*")]
    return (
        path for path in paths if path.suffix in SUFFIXES and not path.name.startswith(".") and path.is_file()
    )


def beyond_limit(content: bytes) -> tuple[int, str] | None:
    """Return the first line beyond a limit, and what to do. Builds no value. Raises yaml.YAMLError."""
    anchors: dict[str | None, Node] = {}
    parents = [Node(0, 0, False)]
    repeated = 0
    for event in yaml.parse(content, Loader=LOADER):
        if isinstance(event, yaml.CollectionStartEvent):
            anchors[event.anchor] = Node(1, 1, False)
            parents.append(anchors[event.anchor])
            node = Node(0, 0, True)
        elif isinstance(event, yaml.CollectionEndEvent):
            node = parents.pop()
            node.is_complete = True
        elif isinstance(event, yaml.ScalarEvent):
            node = anchors[event.anchor] = Node(1 + len(event.value) // TEXT_LENGTH, 0, True)
        elif isinstance(event, yaml.AliasEvent) and event.anchor in anchors:
            node = anchors[event.anchor]
            repeated += node.values
        else:
            continue
        parents[-1].values += node.values
        parents[-1].levels = max(parents[-1].levels, node.levels + 1)
        line = event.start_mark.line + 1 if event.start_mark else 1
        if not node.is_complete:
            return (
                line,
                "this alias is a part of its own anchor, so the value contains itself. Next: remove it",
            )
        if len(parents) - 1 + node.levels > MAX_DEPTH:
            return line, f"lists and mappings have more than {MAX_DEPTH} levels here. Next: nest less deeply"
        if repeated > MAX_VALUES:
            return (
                line,
                f"the aliases up to here stand for more than {MAX_VALUES} values. Next: use fewer aliases",
            )
    return None
