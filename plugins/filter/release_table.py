# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Deployments of services as a table for people."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.output.services import release_table

DOCUMENTATION = r"""
name: release_table
short_description: Deployments of services as a table for people
description:
  - Returns the lines of a table with the last deployments of each service, the latest first.
options:
  _input:
    description: Per host, C(releases) of the result of M(tandem.platform.service_status).
    type: dict
    required: true
  limit:
    description: Number of deployments of each service.
    type: int
    default: 10
author:
  - The Tandem authors
"""

EXAMPLES = r"""
table: "{{ {'app1': status.releases} | tandem.platform.release_table }}"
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
        return {"release_table": release_table}
