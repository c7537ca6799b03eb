#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action plugin of the same name; nothing runs on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: secret_rotation
short_description: Do one step of changing secrets
description:
  - Changes the secret store only. A deployment must precede and follow each step, as in the playbook C(rotate).
  - The first step creates the new value, which everybody who checks the secret then accepts. The
    second one replaces the old value, which is still accepted. The third one removes it.
  - Connects to no host.
options:
  secrets:
    description: C(secrets) of the result of M(tandem.platform.derive).
    type: list
    elements: dict
    required: true
  name:
    description:
      - Secrets or families of secrets such as C(databases), separated by commas, or C(all). Empty to list the families.
    type: str
    default: ""
  begin:
    description: Whether to begin a rotation. One with the same O(name) that was interrupted is continued instead.
    type: bool
    default: false
  revoke:
    description: Whether to remove the old values of secrets that are used outside of the platform.
    type: bool
    default: false
  absent:
    description: Hosts that the last deployment did not reach. Old values stay in use meanwhile.
    type: list
    elements: str
    default: []
  file:
    description: A file on the controller that gets C(again) if a deployment must follow, else C(done).
    type: path
notes:
  - Use it with C(run_once).
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Do the next step
  tandem.platform.secret_rotation:
    secrets: "{{ platform.secrets }}"
    name: databases
    begin: true
  run_once: true
"""

RETURN = r"""
lines:
  description: The families, with their age and state; or what remains to be done.
  type: list
  elements: str
  returned: success
document:
  description: The families as data, in C(families) (docs/reference/status.md).
  type: dict
  returned: without O(name)
"""
