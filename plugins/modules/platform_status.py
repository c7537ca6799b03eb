#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Get the state of a host's components."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils import platform_status

DOCUMENTATION = r"""
module: platform_status
short_description: Get the state of a host's components
description:
  - Only reads, in one call. If the state of a component can't be determined, the result has an error for it.
options:
  monitor_port:
    description: Port of the Postgres failover monitor on this host; 0 without one.
    type: int
    default: 0
  databases:
    description: On data nodes the services' databases by service.
    type: dict
    default: {}
  broker_node:
    description: Name of this host's RabbitMQ node; empty without one.
    type: str
    default: ""
  redis:
    description: Whether this host has the agent of Redis.
    type: bool
    default: false
  repository:
    description: Number of the backup repository on this host; 0 where none is.
    type: int
    default: 0
  fingerprint:
    description: Of the secret store, where this host has a backup of it and of volumes; empty elsewhere.
    type: str
    default: ""
  backup_copy:
    description: Whether this host copies its backups into an S3 store.
    type: bool
    default: false
  alertmanager:
    description: Address of this host's Alertmanager; empty without one.
    type: str
    default: ""
  log_store:
    description: Whether VictoriaLogs should be installed on this host.
    type: bool
    default: false
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Look
  tandem.platform.platform_status:
    broker_node: rabbit@msk-data1.example.org
"""

RETURN = r"""
status:
  description: By component what was found, and C(errors) by component.
  type: dict
  returned: always
"""


def main() -> None:
    """Return the state of the components."""
    module = AnsibleModule(
        argument_spec={
            "monitor_port": {"type": "int", "default": 0},
            "databases": {"type": "dict", "default": {}},
            "broker_node": {"type": "str", "default": ""},
            "redis": {"type": "bool", "default": False},
            "repository": {"type": "int", "default": 0},
            "fingerprint": {"type": "str", "default": ""},
            "backup_copy": {"type": "bool", "default": False},
            "alertmanager": {"type": "str", "default": ""},
            "log_store": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    module.exit_json(changed=False, status=platform_status.look(platform_status.components(module.params)))


if __name__ == "__main__":
    main()
