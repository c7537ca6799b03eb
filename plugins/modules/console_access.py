#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action plugin of the same name; nothing runs on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: console_access
short_description: Write what the console needs to read a host
description:
  - Writes the C(ssh) command with which C(tandem console) runs modules on the host, and the password of sudo.
  - Runs nothing, and does not connect.
options:
  about:
    description: Further keys of the host's line.
    type: dict
    required: true
  file:
    description: A private file on the controller. Each host adds a line of JSON.
    type: path
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Find the command for the console
  tandem.platform.console_access:
    about: {services: [web]}
    file: /run/user/1000/hosts
"""

RETURN = r""" # """
