#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action plugin of the same name; nothing runs on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: service_secret
short_description: Set, read and list secrets of services in the secret store
description:
  - For secrets that people provide, such as the key of an external API. They must be in C(secrets) of the
    service in the catalog.
  - Values are passed in files, so that they appear in no command, log or result.
  - Connects to no host.
options:
  services:
    description: C(services) of the result of M(tandem.platform.derive).
    type: dict
    required: true
  step:
    description:
      - C(set) stores the content of I(file), C(get) writes the secret into I(file), C(list) returns all names.
      - C(show) writes any secret of the store into I(file), by its whole name such as C(gateway/clients/partner), and
        C(recovery_key) the key that encrypts the store.
    type: str
    choices: [list, get, set, show, recovery_key]
    default: list
  service:
    description: The service's name; with C(list), empty for all.
    type: str
    default: ""
  name:
    description: The secret's name.
    type: str
  file:
    description: A file on the controller.
    type: path
  local_only:
    description:
      - Whether no host will get a changed secret now. C(set) then fails if the platform was deployed before, because
        other controllers would not get the secret.
    type: bool
    default: false
notes:
  - Use it with C(run_once).
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Store the key
  tandem.platform.service_secret:
    services: "{{ platform.services }}"
    step: set
    service: weather
    name: api_key
    file: /run/user/1000/key
  run_once: true
"""

RETURN = r"""
secrets:
  description: With C(list), a line for each secret, without its value.
  type: list
  elements: str
  returned: success
document:
  description: The same as data, in C(secrets) (docs/reference/status.md).
  type: dict
  returned: with C(list)
"""
