# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The sandbox of a systemd unit."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..plugin_utils.unit_sandbox import unit_sandbox

DOCUMENTATION = r"""
name: unit_sandbox
short_description: The sandbox of a systemd unit of the platform (internal)
description:
  - Returns settings for the section C([Service]), in the order of their names.
  - Further arguments, such as C(ProcSubset='pid'), replace or add settings. A list gives a line for each item.
options:
  _input:
    description: The level. V(strict) also hides other users and their processes, and filters system calls.
    type: str
    choices: [basic, strict]
    required: true
  without:
    description: Settings that are left out.
    type: list
    elements: str
  first:
    description: A setting that comes before the others.
    type: str
  comments:
    description: By setting, the comment above it.
    type: dict
"""

EXAMPLES = r"""
- name: Show the sandbox of a unit that needs to see other users
  ansible.builtin.debug:
    msg: "{{ 'strict' | tandem.platform.unit_sandbox(without=['PrivateUsers'], ProcSubset='pid') }}"
"""

RETURN = r"""
_value:
  description: The lines.
  type: str
"""


class FilterModule:
    """The filter `unit_sandbox`."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filter by name."""
        return {"unit_sandbox": unit_sandbox}
