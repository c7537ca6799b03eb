#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action plugin of the same name; nothing runs on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: preview
short_description: Add, renew or end previews in the records of the hosts
description:
  - Runs on the controller only, and returns new records for M(tandem.platform.previews).
  - C(add) also finds the code of the branch. If the branch is not checked out, it is checked out into a temporary
    worktree, which exists until the end of the run.
  - C(remove) ends a preview before it expires.
  - C(clean) ends the previews that were removed or have expired, after the hosts have removed all of them. It also
    removes their secrets from the secret store.
options:
  step:
    description: What to do.
    type: str
    choices: [add, remove, clean]
    required: true
  records:
    description: The records of all hosts. Of several ones of a preview, the newest counts.
    type: list
    elements: dict
    required: true
  branch:
    description: The branch, also one with signs that no host name can have.
    type: str
    default: ""
  service:
    description: A service of the catalog. It can be left out if only one has routes.
    type: str
    default: ""
  app:
    description: The folder with the code, in the place of that of the branch.
    type: path
  days:
    description: After how many days the preview expires.
    type: float
    default: 7
  trusted:
    description: Accept code whose links, local packages or lock lead out of its repository.
    type: bool
    default: false
  reads:
    description: As for M(tandem.platform.build_releases); the lock of the branch can use these variables.
    type: list
    elements: str
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Record the preview
  tandem.platform.preview:
    step: add
    records: "{{ previews_seen.records }}"
    branch: feature/cart
  register: preview
"""

RETURN = r"""
records:
  description: The new records.
  type: list
  elements: dict
  returned: success
names:
  description: The services of the previews that were added, removed or ended.
  type: list
  elements: str
  returned: success
apps:
  description: The folder with the code of an added preview, by its name.
  type: dict
  returned: success
"""
