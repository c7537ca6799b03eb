# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action plugin of the same name; nothing runs on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: review
short_description: Ask before a deployment removes or reverts something
description:
  - Compares the inventory with the record that the hosts keep, and adds what M(tandem.platform.examine) has found.
  - Fails if there are errors. On a terminal, it asks before anything is removed or reverted. Without one, it fails if
    data or hosts would be lost, or if the inventory has C(platform_confirm_changes); otherwise it warns.
  - Check mode asks nothing, and warns.
  - Reads the variable C(platform) of M(tandem.platform.derive), and from all hosts of the play C(secret_copy) of
    M(tandem.platform.secret_copy) and C(examined) of M(tandem.platform.examine).
options:
  step:
    description:
      - C(deploy) is as described.
      - C(restore) is the same for new hosts that get the secrets of a lost platform.
      - C(change) is for other playbooks that deploy configuration or delete data. It names what the checkout lacks.
        A missing service or host always needs a confirmation.
      - C(preview) fails if the inventory is not the deployed one.
      - C(remove_host) returns the record without O(host).
      - C(doctor) only reports the examination, and fails if a deployment would not continue.
    type: str
    choices: [deploy, restore, change, preview, remove_host, doctor]
    default: deploy
  services:
    description: The run concerns only these entries of the catalog, with their parts. Empty for all.
    type: list
    elements: str
    default: []
  builds:
    description: Whether the run builds apps. If not, only the commit of the inventory counts.
    type: bool
    default: true
  host:
    description: The host that is removed.
    type: str
  assume_yes:
    description: Do not ask.
    type: bool
    default: false
notes:
  - Use it with C(run_once).
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Ask before anything is removed or reverted
  tandem.platform.review:
  run_once: true
  register: reviewed
"""

RETURN = r"""
record:
  description: The record after this run, for M(tandem.platform.deployment_record).
  type: dict
  returned: unless O(step) is C(doctor)
document:
  description: C(findings), each with C(level) and C(text), and C(unreachable), the hosts that were not examined.
  type: dict
  returned: if O(step) is C(doctor), also with problems
"""
