#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Run a command of a service on its host, with the service's user and sandbox."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils.services import command
from ansible_collections.tandem.platform.plugins.module_utils.services.host import HostError
from ansible_collections.tandem.platform.plugins.module_utils.services.instances import Systemd, SystemdError

DOCUMENTATION = r"""
module: service_command
short_description: Run a command of a service on its host, with the service's user and sandbox
description:
  - Runs a console script of the service's release with the user, environment, credentials, limits and sandbox of the
    deployed revision. Returns its output and log. The output of a command that changes something is also stored in the
    service's log.
options:
  name:
    description: The service, or another catalog entry.
    type: str
    required: true
  command:
    description: A console script of its release, and arguments. Nothing in them is expanded.
    type: list
    elements: str
    required: true
  reads_only:
    description: The command changes nothing; it then also runs in check mode.
    type: bool
    default: false
  seconds:
    description: Timeout in seconds.
    type: int
    default: 300
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: List the messages that could not be handled
  tandem.platform.service_command:
    name: notifications
    command: [notifications, dead-letters, list]
    reads_only: true
"""

RETURN = r"""
stdout_lines:
  description: What it printed.
  type: list
  elements: str
  returned: success
stderr_lines:
  description: What it printed of errors; empty for a command that changes something, whose output is all in one.
  type: list
  elements: str
  returned: success
"""


def main() -> None:
    """Run it."""
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "command": {"type": "list", "elements": "str", "required": True},
            "reads_only": {"type": "bool", "default": False},
            "seconds": {"type": "int", "default": 300},
        },
        supports_check_mode=True,
    )
    given = module.params
    if module.check_mode and not given["reads_only"]:
        module.exit_json(changed=True, stdout="", stderr="")
    try:
        done = command.run(
            given["name"], given["command"], not given["reads_only"], given["seconds"], Systemd()
        )
    except (command.CommandError, HostError, SystemdError) as error:
        module.fail_json(msg=str(error))
    if done.status:
        said = (done.errors or done.output).strip()
        start = " ".join(map(command.without_value, given["command"][:2]))
        module.fail_json(msg=f"{start} ended with {done.status}: {said}")
    module.exit_json(changed=not given["reads_only"], stdout=done.output, stderr=done.errors)


if __name__ == "__main__":
    main()
