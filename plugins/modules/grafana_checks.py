#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Check a deployed Grafana and its Lokis."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.grafana_checks import problems

DOCUMENTATION = r"""
module: grafana_checks
short_description: Check a deployed Grafana and its Lokis
description:
  - Checks that Grafana has its dashboards, that its data sources answer, and that each host's logs reach Loki.
  - Internal. It only reads, and never fails.
options:
  url:
    description: The address of this host's Grafana; empty if it has none.
    type: str
    required: true
  lokis:
    description: The addresses of the Lokis.
    type: list
    elements: str
    required: true
  hosts:
    description: The hosts that send logs.
    type: list
    elements: str
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Check Grafana
  tandem.platform.grafana_checks: {url: "https://node1:3000", lokis: [], hosts: []}
"""

RETURN = r"""
problems:
  description: What is wrong.
  type: list
  elements: str
  returned: always
"""

# Grafana looks for new dashboards every 30 s.
WAIT_SECONDS = 45


def main() -> None:
    """Return the problems."""
    names = {"type": "list", "elements": "str", "required": True}
    module = AnsibleModule(
        argument_spec={"url": {"type": "str", "required": True}, "lokis": names, "hosts": names},
        supports_check_mode=True,
    )
    seconds = 0 if module.check_mode else WAIT_SECONDS
    module.exit_json(changed=False, problems=problems(**module.params, seconds=seconds))


if __name__ == "__main__":
    main()
