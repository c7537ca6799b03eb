# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Finds nulls that become text in templates.

Jinja writes `None` where a template joins a null to text (`~` or the filter `join`); Ansible leaves it out where a
template prints it. Either way, a file has a wrong value, without an error.
"""

# Ansible and the generator of Jinja have no types that a subclass could use.
# mypy: disable-error-code="import-untyped, misc, no-untyped-call"

from __future__ import annotations

import functools
import itertools
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from ansible.template import Templar
from jinja2 import nodes
from jinja2.runtime import str_join

from ..controller.ansible_internals import jinja_environment

# Gets the text before the null.
Report = Callable[[str], None]
SHOWN_CHARACTERS = 60


def watch_nulls(templar: Templar, joined: Report, printed: Report) -> None:
    """Report each null that becomes text in a templar's templates: joined to text, or printed between text.

    Macros that print nothing return an empty text instead of null.
    """
    environment = jinja_environment(templar)
    plain_concat = environment.concat

    def concat(parts: Iterable[Any]) -> Any:
        if isinstance(parts, list):  # the output of a macro
            return plain_concat(_watched(parts, printed)) if parts else ""
        return plain_concat(_watched(parts, printed))

    def join_text(parts: tuple[Any, ...]) -> str:
        if not all(map(is_value, parts)):
            joined(_before(itertools.takewhile(is_value, parts)))
        return str_join(parts)

    def check_items(items: Any) -> Any:
        if isinstance(items, list | tuple) and not all(map(is_value, items)):
            joined(_before(itertools.takewhile(is_value, items)))
        return items

    environment.concat = concat
    environment.join_text = join_text
    environment.check_items = check_items
    environment.code_generator_class = _checking(environment.code_generator_class)


def is_value(part: Any) -> bool:
    """Return whether a part of a text is not null."""
    return part is not None


def _watched(parts: Iterable[Any], printed: Report) -> Iterator[Any]:
    """Pass on what a template prints. A null alone is a value, as in a variable that is another one."""
    text: list[Any] = []
    null_after: str | None = None
    for part in parts:
        if part is None and null_after is None:
            null_after = _before(text)
        text = [*text[-1:], part]
        if null_after is not None and len(text) > 1:
            printed(null_after)
            null_after = None
        yield part


def _before(parts: Iterable[Any]) -> str:
    text = "".join(part for part in parts if isinstance(part, str)).rstrip("\n")
    return text.rpartition("\n")[2].strip()[-SHOWN_CHARACTERS:]


@functools.cache
def _checking(generator: type[Any]) -> type[Any]:
    """Return a generator for templates that call `join_text` and `check_items`."""

    class Checking(generator):
        def visit_Concat(self, node: nodes.Concat, frame: Any) -> None:
            self.write("environment.join_text((")
            for part in node.nodes:
                self.visit(part, frame)
                self.write(", ")
            self.write("))")

        def visit_Filter(self, node: nodes.Filter, frame: Any) -> None:
            if node.name == "join" and node.node is not None:
                check = nodes.EnvironmentAttribute("check_items")
                items = nodes.Call(check, [node.node], [], None, None, lineno=node.lineno)
                node = nodes.Filter(
                    items,
                    node.name,
                    node.args,
                    node.kwargs,
                    node.dyn_args,
                    node.dyn_kwargs,
                    lineno=node.lineno,
                )
            super().visit_Filter(node, frame)

    return Checking
