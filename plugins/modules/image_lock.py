#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action plugin of the same name; nothing runs on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: image_lock
short_description: Lock the present digests of images that are named by a tag
description:
  - Asks the registries for the digests of the tags, and writes them into C(images.lock) in the project's folder. If one
    of them can't be found, the lock stays as it is.
  - Connects to no host. In check mode, it asks the registries and writes nothing.
options:
  apps:
    description: The apps, C(platform.apps) of M(tandem.platform.derive).
    type: list
    elements: dict
    required: true
  services:
    description: The services whose images are updated; all with a tag if it is empty.
    type: list
    elements: str
    default: []
notes:
  - Use it with C(run_once).
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Update the digest of one image
  tandem.platform.image_lock:
    apps: "{{ platform.apps }}"
    services: [shop]
  run_once: true
"""

RETURN = r"""
lines:
  description: For each image whether it has changed, and the next step.
  type: list
  elements: str
  returned: success
"""
