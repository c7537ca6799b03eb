# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Which host builds which release."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from typing import Any

DOCUMENTATION = r"""
name: service_builds
short_description: The services whose releases a host builds
description:
  - A host that has a release provides what was built for it, so that all hosts get the same. Otherwise the first
    host of the service builds it.
positional: host, hosts, hostvars, releases
options:
  _input:
    description: C(platform.views).
    type: dict
    required: true
  host:
    description: The host.
    type: str
    required: true
  hosts:
    description: The hosts that respond.
    type: list
    elements: str
    required: true
  hostvars:
    description: Ansible's C(hostvars), with the results of M(tandem.platform.host_state).
    type: dict
    required: true
  releases:
    description: C(releases) of the result of M(tandem.platform.build_releases).
    type: dict
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
own: "{{ platform.views | tandem.platform.service_builds('app1', ansible_play_hosts, hostvars, built.releases) }}"
"""

RETURN = r"""
_value:
  description: Names of services.
  type: list
  elements: str
"""


def service_builds(
    views: Mapping[str, Mapping[str, Any]],
    host: str,
    hosts: Collection[str],
    hostvars: Mapping[str, Mapping[str, Any]],
    releases: Mapping[str, Mapping[str, Any]],
) -> list[str]:
    """Return the services whose releases a host builds."""

    def builder(service: str) -> str | None:
        running = [
            name
            for name in views
            if name in hosts
            and any(service in (one["name"], one["release_of"]) for one in views[name]["services"])
        ]
        last = {
            name: (hostvars[name].get("host_state") or {}).get("last_deployments", {}) for name in running
        }
        having = [
            name for name in running if last[name].get(service, {}).get("release") == releases[service]["id"]
        ]
        return next(iter([*having, *running]), None)

    return [
        str(service)
        for service, release in releases.items()
        if release.get("plan") and builder(service) == host
    ]


class FilterModule:
    """The filter, for Ansible."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return filters by name."""
        return {"service_builds": service_builds}
