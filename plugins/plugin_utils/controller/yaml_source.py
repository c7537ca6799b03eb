# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Where an inventory's values are written, and their text where YAML reads something else: 3.10, 022, NO, 12:30."""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from collections.abc import Iterator
from datetime import date
from pathlib import Path
from typing import Any, NamedTuple

import yaml
from ansible.errors import AnsibleError
from ansible.parsing.vault import is_encrypted

from .ansible_internals import decrypt, origin

LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
Position = tuple[int, int]  # line and column, from 1


class Place(NamedTuple):
    """A position in a file."""

    path: str
    position: Position

    def __str__(self) -> str:
        path = Path(self.path)
        shown = path.relative_to(Path.cwd()) if path.is_relative_to(Path.cwd()) else path
        return f"{shown}:{self.position[0]}"


def place(value: Any) -> Place | None:
    """Return where a value or key is written, None if it is in no file. YAML's true, false and null have no place."""
    found = origin(value)
    return Place(found[0], found[1:]) if found else None


class Texts:
    """The texts of numbers, dates and truth values in YAML files; each file is read once."""

    def __init__(self) -> None:
        self._files: dict[str, dict[Position, yaml.ScalarNode]] = {}

    def text(self, key: Any, value: Any) -> str | None:
        """Return what the file has for a value; None if the file has another value there, or can't be read.

        `key`: of the value, because the place of a truth value is unknown.
        """
        where = place(key if isinstance(value, bool) else value)
        if where is None:
            return None
        if where.path not in self._files:
            self._files[where.path] = _scalars(where.path)
        node = self._files[where.path].get(where.position)
        if node is None or node.style:  # in quotes
            return None
        text = str(node.value)
        return text if yaml.safe_load(text) == value else None


def is_changed_by_yaml(value: Any) -> bool:
    """Return whether the text of a value can differ from the value that YAML has read."""
    return isinstance(value, bool | float | date)


def _scalars(path: str) -> dict[Position, yaml.ScalarNode]:
    try:
        data = Path(path).read_bytes()
        if is_encrypted(data):
            data = decrypt(data)
        root = yaml.compose(data.decode(), Loader=LOADER)
    except (OSError, UnicodeDecodeError, ReferenceError, AnsibleError, yaml.YAMLError):
        return {}
    return dict(_positions(root, set()))


def _positions(node: yaml.Node | None, seen: set[int]) -> Iterator[tuple[Position, yaml.ScalarNode]]:
    """Return the scalars below a node by their own positions, and those of mappings also by their keys'."""
    if node is None or id(node) in seen:
        return
    seen.add(id(node))
    if isinstance(node, yaml.ScalarNode):
        yield _position(node), node
    elif isinstance(node, yaml.SequenceNode):
        for item in node.value:
            yield from _positions(item, seen)
    elif isinstance(node, yaml.MappingNode):
        for key, item in node.value:
            if isinstance(item, yaml.ScalarNode):
                yield _position(key), item
            yield from _positions(item, seen)


def _position(node: yaml.Node) -> Position:
    return node.start_mark.line + 1, node.start_mark.column + 1
