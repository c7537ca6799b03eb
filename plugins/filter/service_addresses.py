# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Where users reach services."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.model.names import example
from ansible_collections.tandem.platform.plugins.plugin_utils.output.columns import in_columns

DOCUMENTATION = r"""
name: service_addresses
short_description: Where users reach services
description:
  - Returns a heading, and a line for each host name of each service that has routes, with its shortest URL.
  - Returns no lines if none of the services has a route.
options:
  _input:
    description: What M(tandem.platform.derive) returned.
    type: dict
    required: true
  names:
    description: The services.
    type: list
    elements: str
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
addresses: "{{ platform | tandem.platform.service_addresses(['orders']) }}"
"""

RETURN = r"""
_value:
  description: Lines of text.
  type: list
  elements: str
"""


def service_addresses(platform: Mapping[str, Any], names: Sequence[str]) -> list[str]:
    """Return the lines."""
    services = {name: platform["services"][name] for name in sorted(names)}
    rows = [
        (name, f"https://{example(hostname)}{min(service['routes'], key=len)}")
        for name, service in services.items()
        if service["routes"]
        for hostname in service["hostnames"] or platform["public_names"][:1]
    ]
    return ["", "Addresses:", *(f"  {line}" for line in in_columns(rows))] if rows else []


class FilterModule:
    """The filter, for Ansible."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return filters by name."""
        return {"service_addresses": service_addresses}
