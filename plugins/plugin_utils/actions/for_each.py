# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Repeat an entry of a role's files or units for each item of a list."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any


def for_each(
    items: Iterable[Any], entry: Mapping[str, Any], names: Sequence[str] = ()
) -> list[dict[str, Any]]:
    """Return the entry once per item, with the item in its texts and variables.

    The texts are formats of Python: `{}` is the item, `{[site]}` a key of it. An item that is a list has several parts:
    `{0}`, `{1[site]}`. With `names`, one for each part, the entry's `vars` have the parts, for its template. Raises
    KeyError or IndexError if an item lacks what a format names.
    """
    found = []
    for item in items:
        parts = list(item) if isinstance(item, list | tuple) else [item]
        one = {key: _formatted(value, parts) for key, value in entry.items()}
        if names:
            one["vars"] = {**one.get("vars", {}), **dict(zip(names, parts, strict=True))}
        found.append(one)
    return found


def _formatted(value: Any, parts: Sequence[Any]) -> Any:
    return value.format(*parts) if isinstance(value, str) else value
