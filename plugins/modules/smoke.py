#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Request URLs through given addresses, like a user's browser, and report every one that fails."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils.edge.smoke import ARGUMENTS, check

DOCUMENTATION = r"""
module: smoke
short_description: Request URLs through given addresses and report those that fail
description:
  - Sends GET requests over HTTPS to the given addresses, with the host name as SNI and Host.
  - Warns of status 400, with which applications refuse host names that they do not know.
  - Warns of services in maintenance, which can't be tested. Maintenance mode of a whole edge is a failure.
  - Repeats until every request succeeds or the timeout is over. Changes nothing.
options:
  requests:
    description: Requests that must return a status below 500.
    type: list
    elements: dict
    required: true
    suboptions:
      host:
        description: Inventory name of the edge.
        type: str
        required: true
      address:
        description: Address of the edge.
        type: str
        required: true
      name:
        description: Host name to ask for.
        type: str
        required: true
      path:
        description: Path of the URL.
        type: str
        required: true
  ca:
    description: PEM text of a CA that may have signed the certificate, besides the system's CAs.
    type: str
    default: ""
  verify:
    description: Whether the certificate must be valid. Edges have none for a new name until a public CA has issued it.
    type: bool
    default: true
  port:
    description: Port of the edges.
    type: int
    default: 443
  timeout:
    description: Timeout in seconds.
    type: int
    default: 30
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Check a service through both edges
  tandem.platform.smoke:
    requests:
      - {host: msk1, address: 192.0.2.10, name: shop.example.org, path: /products/}
      - {host: spb1, address: 198.51.100.10, name: shop.example.org, path: /products/}
"""

RETURN = r"""
answers:
  description: Status by edge and URL.
  type: dict
  returned: always
"""


def main() -> None:
    """Run the module."""
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    result, warnings = check(module.params)
    for warning in warnings:
        module.warn(warning)
    (module.fail_json if result.pop("failed", False) else module.exit_json)(**result)


if __name__ == "__main__":
    main()
