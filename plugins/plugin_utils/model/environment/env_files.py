# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Env files, as Docker Compose reads them. What is read here is what a process gets; validation reads the same.

Where Compose would stop, but a line is one NAME=value, the value is taken as it is written, with a notice. No text
here repeats a value: it may be a secret.
"""

from __future__ import annotations

import re
from bisect import bisect_right
from collections.abc import Mapping
from dataclasses import dataclass, field
from itertools import accumulate

from .. import names
from .references import BeyondLimit, Lookup, check_length, expand

STATEMENT = re.compile(r"(?:export\s+)?(?P<name>[\w.\[\]-]+)\s*[=:](?P<space>\s*)(?P<value>.*)", re.DOTALL)
NAME_ALONE = re.compile(r"(?:export\s+)?[A-Za-z_][A-Za-z0-9_]*")
COMMENT = re.compile(r"\s#")
AFTER_QUOTE = re.compile(r"[^\S\n]*(#|$)", re.MULTILINE)
DOUBLE_QUOTED = re.compile(r'"((?:[^"\\]|\\.)*)"', re.DOTALL)
SINGLE_QUOTED = re.compile(r"'((?:[^'\\]|\\.)*)'", re.DOTALL)
PAIR = re.compile(r"\\(.)", re.DOTALL)
ESCAPE = re.compile(r'\\(?:([abfnrtv$"\\])|0(?!000)([0-3][0-7]{2}))')
ESCAPED = {"a": "\a", "b": "\b", "f": "\f", "n": "\n", "r": "\r", "t": "\t", "v": "\v", '"': '"', "\\": "\\"}
DOLLAR = "\0"  # stands for an escaped dollar sign, which begins no reference
TYPOGRAPHIC = "\u201c\u201d\u201e\u00ab\u00bb\u2018\u2019"
MAX_FILE_BYTES = 6 * 1024 * 1024  # of all variables; Linux starts no process with more
QUOTING = "write NAME=value, and quotes around a value with several lines"


@dataclass(frozen=True, order=True)
class Remark:
    """What is wrong or unusual in a line; ``fix``: what to do."""

    line: int
    what: str
    fix: str


@dataclass
class EnvFile:
    """The variables of a file; problems, with which it can't be read; and notices."""

    values: dict[str, str] = field(default_factory=dict)
    lines: dict[str, int] = field(default_factory=dict)
    problems: list[Remark] = field(default_factory=list)
    notices: list[Remark] = field(default_factory=list)


def no_variables(_name: str) -> None:
    """Look up nothing."""


def read_env_file(text: str, first: Lookup = no_variables, then: Mapping[str, str] | None = None) -> EnvFile:
    """Read an env file.

    References take the values of ``first``, of the lines above, and of ``then``, in this order.
    """
    found = EnvFile()
    if problem := encoding_problem(text):
        found.problems.append(problem)
        return found
    reader = _Reader(text.removeprefix("\ufeff"), first, then or {}, found)
    while reader.number < len(reader.lines):
        line = reader.number + 1
        try:
            reader.read_statement()
        except BeyondLimit as error:
            found.problems.append(Remark(line, *error.args))
            break
    return found


def encoding_problem(text: str) -> Remark | None:
    """Return what is wrong with a text that was not UTF-8: it has surrogates for undecoded bytes."""
    data = text.encode("utf-8", "surrogateescape")
    if data.startswith((b"\xff\xfe", b"\xfe\xff")) or b"\0" in data:
        fix = "save it as UTF-8, as in: iconv -f UTF-16 -t UTF-8 FILE > NEW_FILE"
        return Remark(1, "the file's encoding is UTF-16, not UTF-8", fix)
    for number, line in enumerate(data.split(b"\n"), start=1):
        try:
            line.decode()
        except UnicodeDecodeError:
            fix = "save it as UTF-8, as in: iconv -f WINDOWS-1252 -t UTF-8 FILE > NEW_FILE"
            return Remark(
                number, "the file's encoding is not UTF-8, but probably Windows-1252 or similar", fix
            )
    return None


class _Reader:
    """Reads one statement after another; `number` is the index of the next line."""

    def __init__(self, text: str, first: Lookup, then: Mapping[str, str], found: EnvFile) -> None:
        self._text = text.replace("\r\n", "\n").replace("\r", "\n")
        self.lines = self._text.split("\n")
        self.number = self._size = 0
        self._starts = [0, *accumulate(len(line) + 1 for line in self.lines)]
        self._key_ends = [number for number, line in enumerate(self.lines, 1) if line.startswith("-----END ")]
        self._first, self._then, self._found = first, then, found

    def read_statement(self) -> None:
        """Read the next line, and those that continue it. Raises `BeyondLimit`."""
        line = self.lines[self.number].lstrip()
        number, self.number = self.number + 1, self.number + 1
        if not line or line.startswith("#"):
            return
        match = STATEMENT.fullmatch(line)
        if match is None:
            what = "has no value" if NAME_ALONE.fullmatch(line.rstrip()) else "is not NAME=value"
            self._found.problems.append(Remark(number, what, QUOTING))
            return
        value = self._value(number, match["space"], match["value"])
        self._size += check_length(match["name"], value)
        if self._size > MAX_FILE_BYTES:
            raise BeyondLimit(
                f"the variables have more than {MAX_FILE_BYTES >> 20} MiB", "pass long values as files"
            )
        if not names.ENVIRONMENT_NAME.fullmatch(match["name"]):
            what = "the variable is left out: systemd passes none with such a name"
            self._notice(number, what, "use a-z, A-Z, 0-9 and _, not a digit first")
            return
        self._found.values[match["name"]] = value
        self._found.lines[match["name"]] = number

    def _notice(self, number: int, what: str, fix: str) -> None:
        self._found.notices.append(Remark(number, what, fix))

    def _value(self, number: int, space: str, text: str) -> str:
        if text[:1] in ("'", '"'):
            return self._quoted(number, text)
        if space and text.startswith("#"):
            if not text.startswith(("# ", "##")) and text.rstrip() != "#":
                self._notice(
                    number, "# begins a comment, so the value is empty", "put a value with # in quotes"
                )
            return ""
        if text.startswith("-----BEGIN ") and (end := self._end_of_key()):
            self._found.problems.append(Remark(number, "a key has several lines without quotes", QUOTING))
            self.number = end
            return ""
        if text[:1] and text[0] in TYPOGRAPHIC:
            self._notice(number, "typographic quotes are a part of the value", "write \" or '")
        return self._expanded(number, COMMENT.split(text, maxsplit=1)[0].rstrip())

    def _end_of_key(self) -> int | None:
        """Return the number of the next line that ends a key in PEM form."""
        index = bisect_right(self._key_ends, self.number)
        return self._key_ends[index] if index < len(self._key_ends) else None

    def _quoted(self, number: int, text: str) -> str:
        """Return a value in quotes, which can end in a later line."""
        pattern = DOUBLE_QUOTED if text[0] == '"' else SINGLE_QUOTED
        match = pattern.match(self._text, self._starts[self.number] - 1 - len(text))
        if match is not None and AFTER_QUOTE.match(self._text, match.end()):
            self.number += match[0].count("\n")
            if text[0] == "'":
                return PAIR.sub(lambda pair: "'" if pair[1] == "'" else pair[0], match[1])
            return self._expanded(number, ESCAPE.sub(_unescaped, match[1])).replace(DOLLAR, "$")
        if match is None and not self._ends_here():
            self._found.problems.append(
                Remark(number, "the quote before the value has no end", "add the quote")
            )
            self.number = len(self.lines)
            return ""
        text = text.rstrip()
        whole = len(text) > 1 and text[0] == text[-1]
        what = (
            "the value has text after its closing quote" if match else "the quote before the value has no end"
        )
        taken = "without the outer quotes" if whole else "with its quotes"
        self._notice(number, f"{what}; it is taken as written, {taken}", f"put \\ before inner {text[0]}")
        return text[1:-1] if whole else text

    def _ends_here(self) -> bool:
        """Return whether all further lines are statements, so that no line continues a value."""
        lines = (line.strip() for line in self.lines[self.number :])
        return all(not line or line.startswith("#") or STATEMENT.fullmatch(line) for line in lines)

    def _expanded(self, number: int, text: str) -> str:
        if "$" not in text:
            return text
        if "$$" in text:
            self._notice(
                number, "$$ is one dollar sign", "put the value in single quotes, with the $ that it has"
            )
        unset: list[str] = []
        value = expand(text, self._lookup, unset.append)
        if unset:
            what = "a reference stays as written, because no such variable is set"
            self._notice(number, what, "set it above, or put the value in single quotes")
        return value

    def _lookup(self, name: str) -> str | None:
        for value in (self._first(name), self._found.values.get(name), self._then.get(name)):
            if value is not None:
                return value
        return None


def _unescaped(match: re.Match[str]) -> str:
    if match[2]:
        return chr(int(match[2], 8))
    return DOLLAR if match[1] == "$" else ESCAPED[match[1]]
