#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Read or save the encrypted copy of the secret store on a host: the host's half (see the action plugin)."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import deployment_record, secret_copy

DOCUMENTATION = r"""
module: secret_copy
short_description: Read or save the encrypted copy of the secret store on a host
description:
  - All hosts of a platform have an encrypted copy of its secret store, and a record of who saved it. No host has the
    recovery key that decrypts it.
  - Each step fails on a host of another platform.
  - C(read) returns what the host knows, for M(tandem.platform.secret_store).
  - C(identify) only checks the platform. If the host can't be asked, it warns, and leaves the error to later tasks.
  - C(save) saves the copy that M(tandem.platform.secret_store) has prepared, reads it back, and keeps the last
    20 copies. It refuses one whose CA or keys of backups have changed without a rotation.
options:
  step:
    description: What to do.
    type: str
    choices: [read, identify, save]
    default: read
  known:
    description:
      - Fingerprint of a copy that need not be returned. The action plugin sets that of the controller's store, if this
        has no changes.
    type: str
    default: ""
  record:
    description: Set by the action plugin; not for playbooks.
    type: dict
    default: {}
  copy:
    description: Set by the action plugin; not for playbooks.
    type: str
    default: ""
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Read which platform the host belongs to
  tandem.platform.secret_copy:
  register: secret_copy
"""

RETURN = r"""
seen:
  description: What the host knows of its platform, with the encrypted copy if the controller lacks it.
  type: dict
  returned: when C(step) is C(read)
new:
  description: Whether no platform was deployed to the host.
  type: bool
  returned: when C(step) is C(read)
deployed:
  description: The record of what was deployed, for M(tandem.platform.review).
  type: dict
  returned: when C(step) is C(read)
node:
  description: Whether the host starts a Postgres node.
  type: bool
  returned: when C(step) is C(read)
"""


def main() -> None:
    """Read or save."""
    module = AnsibleModule(
        argument_spec={
            "step": {"type": "str", "choices": ["read", "identify", "save"], "default": "read"},
            "known": {"type": "str", "default": ""},
            "record": {"type": "dict", "default": {}},
            "copy": {"type": "str", "default": ""},
        },
        supports_check_mode=True,
    )
    parameters = module.params
    if parameters["step"] != "save":
        seen = secret_copy.read(parameters["known"])
        new = not (seen["record"] or seen["authority"])
        deployed, node = deployment_record.read(), deployment_record.has_node()
        module.exit_json(changed=False, seen=seen, new=new, deployed=deployed, node=node)
    record = parameters["record"]
    changed = secret_copy.outdated(record)
    try:
        if module.check_mode:
            secret_copy.check(record)
        elif changed:
            secret_copy.write(record, parameters["copy"])
    except (OSError, secret_copy.CopyError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=changed)


if __name__ == "__main__":
    main()
