#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Send queries to the Prometheus or the log store of a host."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils import store_queries

DOCUMENTATION = r"""
module: store_queries
short_description: Send queries to the Prometheus or the log store of a host
description:
  - Only reads. It uses the certificate or the password that is on the host, so these never leave it.
  - Fails if the store does not answer.
options:
  store:
    description: The kind of the store.
    type: str
    choices: [prometheus, victorialogs, loki]
    required: true
  url:
    description: Its address, with C(https).
    type: str
    required: true
  queries:
    description: Each with the C(path) of the store's HTTP API, and a mapping of C(parameters).
    type: list
    elements: dict
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Find targets that are down
  tandem.platform.store_queries:
    store: prometheus
    url: https://node1:9090
    queries:
      - {path: /api/v1/query, parameters: {query: up == 0}}
"""

RETURN = r"""
answers:
  description: For each query the HTTP C(status) and the C(body). The status is 0 past a limit of time or size.
  type: list
  elements: dict
  returned: success
"""


def main() -> None:
    """Return the answers."""
    module = AnsibleModule(
        argument_spec={
            "store": {"type": "str", "choices": list(store_queries.PATHS), "required": True},
            "url": {"type": "str", "required": True},
            "queries": {"type": "list", "elements": "dict", "required": True},
        },
        supports_check_mode=True,
    )
    try:
        module.exit_json(changed=False, answers=store_queries.ask(**module.params))
    except store_queries.StoreError as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
