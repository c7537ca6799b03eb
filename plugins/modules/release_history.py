#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Read which releases a host has, and which of them were rolled back."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils.services import history

DOCUMENTATION = r"""
module: release_history
short_description: Read which releases a host has, and which of them were rolled back
description:
  - For M(tandem.platform.service_cleanup), which needs it of all hosts. Changes nothing.
options: {}
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Read the releases
  tandem.platform.release_history:
  register: found
"""

RETURN = r"""
releases:
  description: By service C(deployed), C(installed), and the C(deployments) that last name an installed release.
  type: dict
  returned: always
"""


def main() -> None:
    """Return the releases of all services."""
    module = AnsibleModule(argument_spec={}, supports_check_mode=True)
    try:
        releases = history.overview()
    except OSError as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=False, releases=releases)


if __name__ == "__main__":
    main()
