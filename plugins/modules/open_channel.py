# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action plugin of the same name; nothing runs on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: open_channel
short_description: Begin to connect to a host, without waiting for it
description:
  - Starts the connection through which later tasks run the modules of the collection. It asks for no password.
  - It does not fail if the host refuses; the first of these tasks then connects again, and reports the reason.
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Begin to connect
  tandem.platform.open_channel:
  become: true
"""
