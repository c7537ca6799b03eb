#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of `tandem.platform.secret_store`; its action plugin runs on the controller alone."""

from __future__ import annotations

DOCUMENTATION = r"""
module: secret_store
short_description: Keep the secret stores of all controllers and the copies on the hosts the same
description:
  - Runs on the controller alone. Use it with C(run_once), between tasks of M(tandem.platform.secret_copy).
  - C(compare) fails if the hosts belong to another platform, if a newer version of Tandem has deployed to them, or if
    this controller can't read the platform's secrets; then nothing was changed. Otherwise the controller's store has
    the newest version of all secrets afterwards.
  - C(prepare) creates missing secrets, and prepares an encrypted copy of the store if hosts need one.
  - C(confirm) records that all hosts have this copy.
options:
  step:
    description: What to do.
    type: str
    choices: [compare, prepare, confirm]
    required: true
  seen:
    description: By host, what M(tandem.platform.secret_copy) has read there.
    type: dict
  secrets:
    description: Secrets that the hosts need, each with C(name) and C(kind) as in P(tandem.platform.secret#lookup).
    type: list
    elements: dict
    default: []
  key_file:
    description: File with a recovery key that a user has entered. It is kept if it decrypts the copy on the hosts.
    type: path
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Compare the hosts with the secret store
  tandem.platform.secret_store:
    step: compare
    seen: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['secret_copy', 'seen']))) }}"
  run_once: true
"""

RETURN = r"""
fetched:
  description: Whether secrets were fetched from the hosts, or the store got the id of a new platform.
  type: bool
  returned: when C(step) is C(compare)
needed:
  description: Whether hosts need the prepared copy.
  type: bool
  returned: when C(step) is C(prepare)
"""
