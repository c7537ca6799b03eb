#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Get the state of this host's instances of Redis, or wait for one."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from contextlib import suppress

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils import redis_status

DOCUMENTATION = r"""
module: redis_status
short_description: Get the state of a host's instances of Redis, or wait for one
description:
  - Only reads what the agent reports. In check mode it does not wait.
options:
  goal:
    description:
      - Wait until the instances have a primary (C(served)), and a current replica if there are two hosts (C(synced));
        or until this host has their C(primary), or their current C(replica).
    type: str
    choices: [served, synced, primary, replica]
  names:
    description: Wait only for these instances.
    type: list
    elements: str
    default: []
  timeout:
    description: In seconds.
    type: int
    default: 600
  required:
    description: Whether the task fails after O(timeout); otherwise it warns.
    type: bool
    default: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Wait until a host may be lost
  tandem.platform.redis_status:
    goal: synced
"""

RETURN = r"""
instances:
  description: The state of each instance by name; empty if the agent does not work.
  type: dict
  returned: without O(goal)
stored:
  description: The instances with data on this host, also those that are stopped.
  type: list
  elements: str
  returned: without O(goal)
"""


def main() -> None:
    """Return the state, or wait."""
    module = AnsibleModule(
        argument_spec={
            "goal": {"type": "str", "choices": list(redis_status.GOALS)},
            "names": {"type": "list", "elements": "str", "default": []},
            "timeout": {"type": "int", "default": 600},
            "required": {"type": "bool", "default": True},
        },
        supports_check_mode=True,
    )
    given = module.params
    if not given["goal"]:
        states = {}
        with suppress(ValueError):
            states = redis_status.present()
        module.exit_json(
            changed=False, instances=states, stored=[path.name for path in redis_status.DATA.glob("*")]
        )
    if not module.check_mode and (
        problems := redis_status.wait(given["goal"], given["names"], given["timeout"])
    ):
        message = f"After {given['timeout']} s, {'; '.join(problems)}. Next: docs/runbooks/RedisNoPrimary.md"
        if given["required"]:
            module.fail_json(msg=message)
        module.warn(message)
    module.exit_json(changed=False)


if __name__ == "__main__":
    main()
