#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Try a package repository before the host uses it."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.host.repository import examine

DOCUMENTATION = r"""
module: try_repository
short_description: Try a package repository before the host uses it
description:
  - Internal. Changes nothing, and asks the repository only if a package has to be installed.
options:
  source:
    description: The repository, with C(uris), C(suites), C(components), and its C(key) as text.
    type: dict
    required: true
  names:
    description: Packages, each C(name=version).
    type: list
    elements: str
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Try the repository
  tandem.platform.try_repository:
    source: "{{ source }}"
    names: [grafana=12.4.*]
"""

RETURN = r"""
usable:
  description: Whether apt can use the repository.
  type: bool
  returned: always
unavailable:
  description: By name, why a package can't be installed.
  type: dict
  returned: always
"""


def main() -> None:
    """Report what the repository gives."""
    module = AnsibleModule(
        argument_spec={
            "source": {"type": "dict", "required": True},
            "names": {"type": "list", "elements": "str", "required": True},
        },
        supports_check_mode=True,
    )
    usable, unavailable = examine(module.params["source"], module.params["names"])
    module.exit_json(changed=False, usable=usable, unavailable=unavailable)


if __name__ == "__main__":
    main()
