# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""References to variables in values, as Docker Compose reads them: ``$NAME``, ``${NAME}``, ``${NAME:-default}`` …

A reference to a variable that is not set, and has no default, stays as it is written: it can be a part of a password.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator

from ..catalog.secret_references import REFERENCE
from .database_references import REFERENCE as OF_DATABASE

# Returns a variable's value; None if it is not set.
Lookup = Callable[[str], str | None]
# Gets the names of variables that are not set, and what is no complete reference.
Unset = Callable[[str], object]
Expand = Callable[[str, Lookup, Unset], str]

NAME = r"[A-Za-z_][A-Za-z0-9_]*"
BARE = re.compile(rf"\$({NAME})")
# A name, then the end, or an operator and a word.
BRACED = re.compile(rf"\$\{{({NAME})(?:(:?[-+?])(.*))?\}}", re.DOTALL)
# In the catalog, only references in braces count; two dollar signs before one make it plain text.
IN_CATALOG = re.compile(rf"(\$\$|\$)(?=\{{({NAME})(?:\}}|:?[-+?]))")
DOLLARS = re.compile(rf"\$\$(?!\{{{NAME}(?:\}}|:?[-+?]))")  # what Compose would read as one dollar sign
BRACES = re.compile(r"\$?\{|\}")

MAX_BYTES = 128 * 1024  # of NAME=value with its end; Linux starts no process with a longer variable
MAX_LEVELS = 50
TOO_LONG = (
    f"the variable is longer than {MAX_BYTES // 1024} KiB",
    "shorten it, or pass it as a file or secret",
)
TOO_DEEP = (f"the references have more than {MAX_LEVELS} levels", "write the value with fewer references")


class BeyondLimit(ValueError):
    """A variable is beyond a limit. The arguments: what is wrong, and the fix."""


def check_length(name: str, value: str) -> int:
    """Return the size of a variable in bytes. Raises `BeyondLimit`."""
    size = len(f"{name}={value}\0".encode(errors="replace"))
    if size > MAX_BYTES:
        raise BeyondLimit(*TOO_LONG)
    return size


def expand(text: str, lookup: Lookup, unset: Unset) -> str:
    """Return a value of an env file with all references replaced; ``$$`` is one dollar sign. Raises `BeyondLimit`."""
    return _joined(text, _parts(text, lookup, unset))


def expand_braced(text: str, lookup: Lookup, unset: Unset) -> str:
    """Return a value of the catalog with its references in braces replaced; ``$${NAME}`` stands for ``${NAME}``.

    Raises `BeyondLimit`.
    """
    return _joined(text, _braced_parts(text, lookup, unset))


def _joined(text: str, parts: Iterator[str]) -> str:
    """Return the parts of a text as one, but read none beyond a limit. Raises `BeyondLimit`."""
    levels = [0]  # for each open brace, how many references are open
    for brace in BRACES.findall(text):
        if brace != "}":
            levels.append(levels[-1] + (brace == "${"))
        elif len(levels) > 1:
            levels.pop()
        if levels[-1] > MAX_LEVELS:
            raise BeyondLimit(*TOO_DEEP)
    found, length = [], 0
    for part in parts:
        found.append(part)
        length += len(part)
        if length > MAX_BYTES:
            raise BeyondLimit(*TOO_LONG)
    return "".join(found)


def _braced_parts(text: str, lookup: Lookup, unset: Unset) -> Iterator[str]:
    position = 0
    while match := IN_CATALOG.search(text, position):
        yield text[position : match.start()]
        start = match.end() - 1
        position = _end(text, match.end())
        reference = text[start:position]
        yield reference if match[1] == "$$" else _replaced(reference, lookup, unset, expand_braced)
    yield text[position:]


def referenced_names(text: str) -> set[str]:
    """Return the variables to which a value of the catalog refers."""
    return {name for _, name in IN_CATALOG.findall(text)}


def _parts(text: str, lookup: Lookup, unset: Unset) -> Iterator[str]:
    position = 0
    while (start := text.find("$", position)) >= 0:
        yield text[position:start]
        if text.startswith("$$", start):
            yield "$"
            position = start + 2
        elif text.startswith("${", start):
            position = _end(text, start + 1)
            yield _replaced(text[start:position], lookup, unset, expand)
        elif bare := BARE.match(text, start):
            position = bare.end()
            yield _value(bare[1], bare[0], lookup(bare[1]), unset)
        else:
            yield "$"
            position = start + 1
    yield text[position:]


def _end(text: str, brace: int) -> int:
    """Return the position after the brace that closes the one at a position; after the opening one if none does."""
    depth = 0
    for position in range(brace, len(text)):
        depth += {"{": 1, "}": -1}.get(text[position], 0)
        if depth == 0:
            return position + 1
    return brace + 1


def _replaced(reference: str, lookup: Lookup, unset: Unset, expand_word: Expand) -> str:
    match = BRACED.fullmatch(reference)
    if match is None:
        if not REFERENCE.fullmatch(reference) and not OF_DATABASE.fullmatch(reference):
            unset(reference)
        return reference
    name, operator, word = match.groups()
    value = lookup(name)
    is_set = value is not None and (value != "" or not (operator or "").startswith(":"))
    if operator in ("-", ":-") and not is_set:
        return expand_word(word, lookup, unset)
    if operator in ("+", ":+"):
        return expand_word(word, lookup, unset) if is_set else ""
    if operator in ("?", ":?") and not is_set:
        unset(name)
        return reference
    return _value(name, reference, value, unset)


def _value(name: str, reference: str, value: str | None, unset: Unset) -> str:
    if value is None:
        unset(name)
        return reference
    return value
