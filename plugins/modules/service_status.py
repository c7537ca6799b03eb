#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""List the instances of services on a host."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import platform
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils.services import history, host, status
from ansible_collections.tandem.platform.plugins.module_utils.services.instances import Systemd, SystemdError
from ansible_collections.tandem.platform.plugins.module_utils.services.managers import Managers

DOCUMENTATION = r"""
module: service_status
short_description: List the instances of services on a host
description:
  - Only reads.
options:
  names:
    description: Names of services; default is all deployed ones.
    type: list
    elements: str
    default: []
  releases:
    description: Whether to return the releases, too.
    type: bool
    default: false
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: See what runs
  tandem.platform.service_status:
    names: [users]
"""

RETURN = r"""
instances:
  description:
    - One entry per instance, with service, instance, state, revision, release, since, memory, note. A timer has one
      entry, whose instance is null; its note has the next run and the last result.
    - For programs, also running, started (in seconds since 1970) and memory_bytes.
  type: list
  elements: dict
  returned: always
interfaces:
  description:
    - Per service that is deployed to this host, the C(interface) of its view when it was deployed; see
      M(tandem.platform.derive).
  type: dict
  returned: always
machine:
  description: The host's machine, as printed by C(uname -m).
  type: str
  returned: always
revisions:
  description: Per service that is deployed to this host, its revision.
  type: dict
  returned: always
releases:
  description:
    - Per service, C(deployed) (the id of its release), C(deployments) (with time, release, commit, by, rejected;
      the oldest first), and C(installed) (the descriptions of the releases on this host by id, the newest first).
      For parts, those of their service.
  type: dict
  returned: with I(releases)
"""


def main() -> None:
    """Return the state of the instances."""
    module = AnsibleModule(
        argument_spec={
            "names": {"type": "list", "elements": "str", "default": []},
            "releases": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    result: dict[str, Any] = {"changed": False, "machine": platform.machine()}
    try:
        names = module.params["names"] or host.deployed()
        result["instances"] = status.rows(names, Managers(Systemd())) if names else []
        manifests = {name: host.manifest(name) for name in host.deployed()}
        result["interfaces"] = {name: found.get("interface", "") for name, found in manifests.items()}
        result["revisions"] = {name: found["revision"] for name, found in manifests.items()}
        if module.params["releases"]:
            # A part runs the release of its service, which may not run on this host itself.
            owners = {str(manifests[name].get("release_of") or name): manifests[name] for name in names}
            result["releases"] = {
                owner: {"deployed": manifest["release"], **history.summary(owner)}
                for owner, manifest in owners.items()
            }
    except (SystemdError, host.HostError, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
