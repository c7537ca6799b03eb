# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Save the record of what is deployed."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import deployment_record

DOCUMENTATION = r"""
module: deployment_record
short_description: Save the record of what is deployed
description:
  - Each host records the commits, hosts, services and settings of its platform, so that M(tandem.platform.review) can
    compare the next deployment with them. M(tandem.platform.secret_copy) reads the record.
  - Like the lock and the log of commands, the record is about the run and configures nothing, so it is not reported
    as a change. Check mode saves nothing.
options:
  record:
    description: What M(tandem.platform.review) has returned.
    type: dict
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Record the deployment
  tandem.platform.deployment_record:
    record: "{{ reviewed.record }}"
"""

RETURN = r""" # """


def main() -> None:
    """Save the record."""
    module = AnsibleModule(
        argument_spec={"record": {"type": "dict", "required": True}}, supports_check_mode=True
    )
    try:
        if not module.check_mode:
            deployment_record.write(module.params["record"])
    except OSError as error:
        module.fail_json(msg=f"the record of the deployment could not be saved: {error}")
    module.exit_json(changed=False)


if __name__ == "__main__":
    main()
