# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Instances of services as a table for people."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.output.services import instance_table

DOCUMENTATION = r"""
name: service_table
short_description: Instances of services as a table for people
description:
  - Returns the lines of a table, from the results of M(tandem.platform.service_status) of several hosts.
options:
  _input:
    description: Per host its list of instances.
    type: dict
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
table: "{{ {'app1': status.instances} | tandem.platform.service_table }}"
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
        return {"service_table": instance_table}
