# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Previews as a table for people."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.output.lists import preview_table

DOCUMENTATION = r"""
name: preview_table
short_description: Previews as a table for people
description:
  - Returns the lines of a table with the previews of a platform, the next one to expire first.
options:
  _input:
    description: C(platform.previews).
    type: dict
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
table: "{{ platform.previews | tandem.platform.preview_table }}"
"""

RETURN = r"""
_value:
  description: Lines of text.
  type: list
  elements: str
"""


class FilterModule:
    """The filter, for Ansible."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return filters by name."""
        return {"preview_table": preview_table}
