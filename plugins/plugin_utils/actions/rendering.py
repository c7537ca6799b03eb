# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Render the template of a file, for all actions that place files."""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.template import Templar, trust_as_template
from ansible.utils.display import Display

from ..controller.ansible_internals import managed_text
from .strict_text import watch_nulls

COLLECTION = Path(__file__).resolve().parents[3]
NEXT = "Next: correct the variable, or write {{ value or '' }} in the template."


def render(
    templar: Templar,
    text: str,
    path: str,
    searchpath: list[str],
    variables: Mapping[str, Any],
    secret: bool = False,
) -> Any:
    """Return what a template gives: usually text. `path` is its file; `searchpath`: where it finds others.

    In this collection's templates, the text `None` is an error, and a null that is left out gets a warning: an
    inventory may rely on it. In others, `None` gets a warning. `secret`: messages do not quote the file.
    Raises `AnsibleError`.
    """
    joined: list[str] = []
    printed: list[str] = []
    own = templar.copy_with_new_env(
        searchpath=searchpath,
        available_variables={"ansible_managed": managed_text(), **variables},
    )
    watch_nulls(own, joined.append, printed.append)
    result = own.template(
        trust_as_template(text),
        escape_backslashes=False,
        overrides={"trim_blocks": True, "newline_sequence": "\n"},
    )
    ours = Path(path).resolve().is_relative_to(COLLECTION)
    if joined or (printed and ours):
        place = "" if secret else f" after `{[*joined, *printed][0]}`"
        problem = f"{path} writes {'`None`' if joined else 'nothing'}{place}, because a value is null. {NEXT}"
        if joined and ours:
            raise AnsibleActionFail(problem)
        Display().warning(problem)
    return result
