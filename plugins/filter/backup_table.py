# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The backups of a host as text."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.output import backups

DOCUMENTATION = r"""
name: backup_table
short_description: The backups of a host as text
description:
  - Returns a line for each backup of the database, the result of the last verification, and a line for each of the
    other backups.
options:
  _input:
    description: The status that M(tandem.platform.platform_status) returned.
    type: dict
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
text: "{{ repository.status | tandem.platform.backup_table }}"
"""

RETURN = r"""
_value:
  description: The text.
  type: str
"""


class FilterModule:
    """The filter, for Ansible."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return filters by name."""
        return {"backup_table": backups.host_table}
