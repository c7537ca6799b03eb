# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What a command for the Redis of a service would do."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.output.redis import plan

DOCUMENTATION = r"""
name: redis_plan
short_description: What a command for the Redis of a service would do
description:
  - Validates a request of C(tandem.platform.redis), and selects the hosts.
options:
  _input:
    description: The request, with C(service), C(verb), C(host) and C(confirm).
    type: dict
    required: true
  view:
    description: C(platform.redis).
    type: dict
    required: true
  seen:
    description: The result of M(tandem.platform.redis_status) by host.
    type: dict
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
plan: "{{ request | tandem.platform.redis_plan(platform.redis, {'data1': redis_seen}) }}"
"""

RETURN = r"""
_value:
  description: C(problem), or the instance's C(name) and C(backup_folder), the C(hosts), and a C(text) for people.
  type: dict
"""


class FilterModule:
    """The filter, for Ansible."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return filters by name."""
        return {"redis_plan": plan}
