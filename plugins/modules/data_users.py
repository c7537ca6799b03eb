#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Find the services on a host that use some data."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.services import data_users
from ..module_utils.services.host import HostError

DOCUMENTATION = r"""
module: data_users
short_description: Find the services on a host that use some data
description:
  - Reads what is deployed, whatever the catalog says. Changes nothing.
options:
  kind:
    description:
      - C(component) is RabbitMQ, Redis or Valkey as a whole.
      - C(database) is named as in Postgres, C(redis) by its service, and C(volume) by its writable folder on the host.
    type: str
    choices: [component, database, redis, volume]
    required: true
  name:
    description: The name of the data. Empty for all of this kind.
    type: str
    default: ""
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Find the services that use RabbitMQ
  tandem.platform.data_users:
    kind: component
    name: rabbitmq
  register: found
"""

RETURN = r"""
users:
  description: The names of the services, by the name of the data. Data without users is left out.
  type: dict
  returned: success
"""


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "kind": {"type": "str", "choices": list(data_users.KINDS), "required": True},
            "name": {"type": "str", "default": ""},
        },
        supports_check_mode=True,
    )
    try:
        module.exit_json(changed=False, users=data_users.users(module.params["kind"], module.params["name"]))
    except HostError as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
