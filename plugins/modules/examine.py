# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Examine a server: the host's half (see the action plugin)."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.host import examination

DOCUMENTATION = r"""
module: examine
short_description: Examine a server before anything is written to it
description:
  - Looks at system, memory, disk, clock, addresses, ports, other installations and firewalls of a host, and whether it
    reaches the other hosts. For edges, also whether the controller reaches them, and where the public names lead.
  - Changes nothing, and does not fail for what it finds; M(tandem.platform.review) shows all problems at once.
  - Ports and files are examined only on new hosts; on the others, they are those of the platform.
  - Reads the variable C(platform) of M(tandem.platform.derive), and from all hosts of the play C(secret_copy) of
    M(tandem.platform.secret_copy).
options:
  everything:
    description: Whether the hosts that are not new are examined, too. Otherwise they only try to reach the new ones.
    type: bool
    default: false
  files:
    description: Set by the action plugin; not for playbooks.
    type: dict
    default: {}
  peers:
    description: Set by the action plugin; not for playbooks.
    type: dict
    default: {}
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Examine the hosts
  tandem.platform.examine:
    everything: true
  register: examined
"""

RETURN = r"""
findings:
  description: The problems, each with C(level) and C(text).
  type: list
  elements: dict
  returned: always
"""


def main() -> None:
    """Read the facts."""
    module = AnsibleModule(
        argument_spec={
            "everything": {"type": "bool", "default": False},
            "files": {"type": "dict", "default": {}},
            "peers": {"type": "dict", "default": {}},
        },
        supports_check_mode=True,
    )
    module.exit_json(changed=False, facts=examination.read(module.params["files"], module.params["peers"]))


if __name__ == "__main__":
    main()
