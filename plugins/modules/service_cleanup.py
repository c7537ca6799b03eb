#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Remove services that are no longer in the catalog, and unused releases and revisions."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils.services import cleanup, host
from ansible_collections.tandem.platform.plugins.module_utils.services.haproxy import Haproxy, HaproxyError
from ansible_collections.tandem.platform.plugins.module_utils.services.instances import Systemd, SystemdError
from ansible_collections.tandem.platform.plugins.module_utils.services.managers import Managers
from ansible_collections.tandem.platform.plugins.module_utils.services.roll import Roller, RollError, Times

DOCUMENTATION = r"""
module: service_cleanup
short_description: Remove services that are no longer in the catalog, and unused releases and revisions
description:
  - Drains and stops deployed services that are not listed, and removes their units,
    environments, credentials and releases. Their data, logs and Unix users are kept; the result
    lists them with the commands that remove them.
  - Removes unused revisions, and old releases except the newest ones and those to which rollbacks return.
options:
  services:
    description: Names of the services that run on this host.
    type: list
    elements: str
    default: []
  remove:
    description: Remove these services, by name, and nothing else.
    type: list
    elements: str
    default: []
  replaced_by:
    description:
      - Remove only the services that are not among these, and have one of their ports or Unix users. Each with C(name),
        C(user), C(port) and C(instances).
    type: list
    elements: dict
    default: []
  keep:
    description: Number of old releases of a service to keep.
    type: int
    default: 3
  other_hosts:
    description: For each other host, C(releases) of the result of M(tandem.platform.release_history).
    type: list
    elements: dict
    default: []
  drain_seconds:
    description: As of M(tandem.platform.instances).
    type: float
    default: 30
  notice_seconds:
    description: As of M(tandem.platform.instances).
    type: float
    default: 5
  haproxy_socket:
    description: HAProxy's runtime socket.
    type: path
    default: /run/haproxy/admin.sock
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Remove unused services and releases
  tandem.platform.service_cleanup:
    services: [users, products]
"""

RETURN = r"""
removed:
  description: The services that were removed.
  type: list
  elements: str
  returned: always
kept:
  description: What stays of them, one line each.
  type: list
  elements: str
  returned: always
paths:
  description: Folders that nothing needs, of the services that stay.
  type: list
  elements: str
  returned: always
"""


def services_to_remove(parameters: dict[str, Any]) -> list[str]:
    """Return what goes: what is asked for, or else what was deployed and is not listed."""
    if parameters["replaced_by"]:
        return cleanup.replaced(parameters["replaced_by"])
    if parameters["remove"]:
        deployed = host.deployed()
        return [name for name in parameters["remove"] if name in deployed]
    return cleanup.surplus_services(parameters["services"])


def run(parameters: dict[str, Any], check_mode: bool) -> dict[str, Any]:
    """Find what goes, and remove it unless only predicting."""
    managers = Managers(Systemd())
    times = Times(drain=parameters["drain_seconds"], notice=parameters["notice_seconds"])
    roller = Roller(managers, Haproxy(Path(parameters["haproxy_socket"])), times)
    names = services_to_remove(parameters)
    manifests = {name: host.manifest(name) for name in names}
    only_these = parameters["remove"] or parameters["replaced_by"]
    keep, others = parameters["keep"], parameters["other_hosts"]
    paths = [] if only_these else cleanup.unused(parameters["services"], managers, keep, others)
    lines = {name: cleanup.kept(name, manifests[name]) for name in names}
    if (names or paths) and not check_mode:
        with host.exclusive():
            for name in names:
                lines[name] = cleanup.remove_service(name, roller).kept
            cleanup.remove_unused(paths, managers.systemd)
    return {
        "changed": bool(names or paths),
        "removed": list(names),
        "kept": [f"{name}: {line}" for name in names for line in lines[name]],
        "paths": [str(path) for path in paths],
    }


def main() -> None:
    """Run the requested action and report the result."""
    module = AnsibleModule(
        argument_spec={
            "services": {"type": "list", "elements": "str", "default": []},
            "remove": {"type": "list", "elements": "str", "default": []},
            "replaced_by": {"type": "list", "elements": "dict", "default": []},
            "keep": {"type": "int", "default": 3},
            "other_hosts": {"type": "list", "elements": "dict", "default": []},
            "drain_seconds": {"type": "float", "default": 30},
            "notice_seconds": {"type": "float", "default": 5},
            "haproxy_socket": {"type": "path", "default": "/run/haproxy/admin.sock"},
        },
        supports_check_mode=True,
    )
    try:
        result = run(module.params, module.check_mode)
    except (RollError, SystemdError, HaproxyError, host.HostError, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
