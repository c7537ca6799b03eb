# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Entries of files and units that are the same for each item of a list."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..plugin_utils.actions.for_each import for_each

DOCUMENTATION = r"""
name: for_each
short_description: Repeat an entry of files or units for each item of a list
description:
  - Returns the entry once per item. Its texts are formats of Python, in which C({}) is the item and C({[site]}) a key
    of it. If the items are lists, as those of the filter P(ansible.builtin.product#filter), C({0}) and C({1}) are
    their parts.
positional: entry, names
options:
  _input:
    description: The items.
    type: list
    elements: raw
    required: true
  entry:
    description: The entry, as for M(tandem.platform.files) or M(tandem.platform.units).
    type: dict
    required: true
  names:
    description: Names of the item's parts in C(vars) of the entry, for its template.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Install a configuration for each site
  tandem.platform.files:
    files: >-
      {{ targets | tandem.platform.for_each({'path': '/etc/x/{[site]}.yml', 'template': 'x.yml.j2'}, ['target']) }}
"""

RETURN = r"""
_value:
  description: The entries.
  type: list
  elements: dict
"""


class FilterModule:
    """The filter `for_each`."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filter by name."""
        return {"for_each": for_each}
