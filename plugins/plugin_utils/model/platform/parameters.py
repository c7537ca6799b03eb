# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Free parameters of the tools, as in ``platform_postgres.parameters``.

Each tool checks its own parameters before they are installed. Those on which the platform depends are refused here.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

from ...problems import Report, shown

# Regular expressions of parameters that an inventory can't set, with the reason or the replacement. They are compared
# with the start of "NAME VALUE", up to the end of a word.
Managed = Mapping[str, str]

NAME = re.compile(r"[a-z][a-z0-9_.-]*")
QUOTED = re.compile(r"""(?<!\S)("(\\.|[^"\\])*"|'(\\.|[^'\\])*')""")


def check_parameters(where: str, parameters: Mapping[str, Any], managed: Managed, report: Report) -> None:
    """Refuse parameters that the platform manages, and what is not a name with a single value."""
    for name, value in parameters.items():
        key = f"{where}.{name}"
        if not NAME.fullmatch(name):
            report.refuse(
                key, "is not the name of a parameter", "write it in lower case, as in the tool's manual"
            )
        elif not isinstance(value, str | int | float) or not str(value).isprintable():
            report.refuse(key, f"{shown(value)} is not a single value", "write text, a number, true or false")
        else:
            _check_managed(key, f"{name} {value}", value, managed, report)


def check_lines(where: str, lines: Iterable[str], managed: Managed, report: Report) -> None:
    """Refuse lines that the platform manages, and what is more than one line."""
    for index, line in enumerate(lines):
        key = f"{where}[{index}]"
        if not line.strip() or not line.isprintable():
            report.refuse(key, f"{shown(line)} is not one line", "write a list with one item for each line")
        else:
            _check_managed(key, " ".join(line.split()).removeprefix("no "), line, managed, report)


def check_directives(where: str, lines: Iterable[str], report: Report) -> None:
    """Refuse lines for NGINX with blocks, comments or several directives."""
    for index, line in enumerate(lines):
        if re.search(r"[;{}#]", QUOTED.sub("", line.strip().removesuffix(";"))):
            report.refuse(
                f"{where}[{index}]",
                f"{shown(line)} is not a single directive",
                "write one directive per item, without blocks, and quote values with ; { } or #",
            )


def _check_managed(key: str, text: str, value: Any, managed: Managed, report: Report) -> None:
    for pattern, fix in managed.items():
        if re.match(rf"({pattern})(?=\s|$)", text):
            report.refuse(key, f"{shown(value)} can't be set here", fix)
            return


def as_text(parameters: Mapping[str, Any], true: str, false: str) -> dict[str, str]:
    """Return the values as the tool writes them. ``true`` and ``false`` are its words for these."""
    return {
        name: (true if value else false) if isinstance(value, bool) else str(value)
        for name, value in parameters.items()
    }
