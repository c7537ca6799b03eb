#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Find the command that runs a program of a service on a terminal: the host's half (see the action plugin)."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils.redis_status import ADMIN
from ansible_collections.tandem.platform.plugins.module_utils.services import command
from ansible_collections.tandem.platform.plugins.module_utils.services.host import HostError

DOCUMENTATION = r"""
module: service_terminal
short_description: Find the command that runs a program of a service on a terminal
description:
  - Writes the command for the controller (C(ssh), and on the host C(systemd-run)) into a file. It runs a console script
    of the service's release on the caller's terminal, as M(tandem.platform.service_command) does without one.
  - Runs nothing. Needs an SSH connection.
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
  redis:
    description: Instead, the command runs C(valkey-cli) for the instance of Redis with this name.
    type: bool
    default: false
  file:
    description: A file on the controller, for the words of the command as a JSON list.
    type: path
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Find the command for Django's shell
  tandem.platform.service_terminal:
    name: guestbook
    command: [guestbook, shell]
    file: /run/user/1000/command
"""

RETURN = r""" # """


def main() -> None:
    """Return the words of the command on the host."""
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "command": {"type": "list", "elements": "str", "required": True},
            "redis": {"type": "bool", "default": False},
            "file": {"type": "path", "required": True},
        },
        supports_check_mode=True,
    )
    if module.params["redis"]:
        module.exit_json(
            changed=False, words=[ADMIN, "shell", module.params["name"], *module.params["command"]]
        )
    try:
        words = command.on_terminal(module.params["name"], module.params["command"])
    except (command.CommandError, HostError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=False, words=words)


if __name__ == "__main__":
    main()
