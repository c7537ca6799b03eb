# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Inventory variables as plain Python data: templates evaluated, Ansible's own types and tags left behind."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from functools import partial
from operator import getitem
from typing import Any

from ..controller.yaml_source import Texts, is_changed_by_yaml, place
from ..problems import Report

ENVIRONMENT = re.compile(r"services(_override)?\.[^.]+\.environment")
TRUTH_VALUE = (
    "YAML reads this word as true or false; the process gets it as it is written. Next: put it in quotes"
)
LOST = (
    'YAML can have changed this value, as 3.10 to 3.1 and NO to false. Next: put it in quotes, as in "3.10"'
)
MAX_DEPTH = 100  # levels of lists and mappings
MAX_VALUES = 200_000  # of all variables together
TEXT_LENGTH = 100  # so many characters count as a further value
SHOWN_KEY = re.compile(r"[^.\[]*(?:\.[^.\[]*){0,2}")  # as in services.web.command


class TooLarge(Exception):
    """The variables are beyond a limit, and can't be read to their end. The report has the problem."""


class Unevaluated:
    """Stands for a value that could not be evaluated.

    No model takes it for anything, so that the only further problem, under the same key, can be left out.
    """

    def __repr__(self) -> str:
        return "(not evaluated)"


class Plainer:
    """Evaluates variables item by item, so that one that fails is named and the others are still read."""

    def __init__(self, render: Callable[[Any], Any], errors: type[Exception], report: Report) -> None:
        """Take the function that evaluates one scalar (a template or not) and what it may raise."""
        self._render = render
        self._errors = errors
        self._report = report
        self._texts = Texts()
        self._depth = self._values = 0

    def plain(self, where: str, value: Any) -> Any:
        """Return a variable's value as plain data; what fails is reported under its key. Raises `TooLarge`."""
        self._note_place(where, where, value)
        return self._item(where, lambda: value)

    def _note_place(self, where: str, key: Any, value: Any) -> None:
        if found := place(key) or place(value):
            self._report.places[str(where)] = str(found)

    def _item(self, where: str, read: Callable[[], Any], key: Any = None) -> Any:
        """Return an item as plain data; `key`: of a variable of a service's environment."""
        # Containers that come out of a template are lazy: reading an item may fail, too.
        try:
            value = raw = read()
            if not isinstance(value, Mapping | list | tuple):
                value = self._render(value)
        except self._errors as error:
            message = str(error).strip().partition("\n")[0]
            fix = (
                "correct the expression, or set what it uses; before plain text with {{ or {%, write !unsafe"
            )
            self._report.refuse(where, f"can't be evaluated: {message}", fix)
            return Unevaluated()
        self._count(where, value)
        if key is not None and not isinstance(value, Mapping | list | tuple | str | None):
            return self._as_written(where, key, raw, value)
        self._depth += 1
        found = self._plain(where, value)
        self._depth -= 1
        return found

    def _count(self, where: str, value: Any) -> None:
        """Count a value, each time that an alias repeats it. Raises `TooLarge`."""
        self._values += 1 + (len(value) // TEXT_LENGTH if isinstance(value, str) else 0)
        if self._depth > MAX_DEPTH:
            what, fix = (
                f"has more than {MAX_DEPTH} levels",
                "nest less deeply, and use no alias within its own anchor",
            )
        elif self._values > MAX_VALUES:
            what, fix = f"up to here, the inventory has more than {MAX_VALUES} values", "use fewer aliases"
        else:
            return
        self._report.refuse(SHOWN_KEY.findall(where)[0], what, fix)
        raise TooLarge

    def _as_written(self, where: str, key: Any, raw: Any, value: Any) -> Any:
        """Return a variable's number, date or truth value as its text in the file, if that is known."""
        text = self._texts.text(key, value)
        if isinstance(value, bool) and text not in (None, "true", "false"):
            self._report.warn(f"{where}: {TRUTH_VALUE}")
        if text is None and is_changed_by_yaml(value) and not isinstance(raw, str) and place(key):
            self._report.warn(f"{where}: {LOST}")
        return scalar(value) if text is None else text

    def _plain(self, where: str, value: Any) -> Any:
        if isinstance(value, Mapping):
            for key in value:
                self._note_place(f"{where}.{key}", key, None)
            is_environment = ENVIRONMENT.fullmatch(where)
            return {
                scalar(key): self._item(
                    f"{where}.{key}", partial(getitem, value, key), key if is_environment else None
                )
                for key in list(value)
            }
        if isinstance(value, list | tuple):
            return [
                self._item(f"{where}[{number}]", partial(getitem, value, number))
                for number in range(len(value))
            ]
        return scalar(value)


def scalar(value: Any) -> Any:
    """Return a scalar in its exact built-in type; what YAML has beside (dates) becomes text."""
    if value is None or isinstance(value, bool):
        return value
    for kind in (int, float, str):
        if isinstance(value, kind):
            return kind(value)
    return str(value)
