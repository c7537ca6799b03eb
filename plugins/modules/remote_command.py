#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action plugin of the same name; nothing runs on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: remote_command
short_description: Find the command that runs a program on a host as root
description:
  - Writes the C(ssh) command with all options of Ansible's connection into a file. C(tandem) then runs it with its own
    input and output.
  - Runs nothing, and does not connect.
options:
  command:
    description: The program and its arguments. Nothing in them is expanded.
    type: list
    elements: str
    required: true
  terminal:
    description: Whether the program gets a terminal.
    type: bool
    default: false
  password_on_stdin:
    description: Whether sudo reads a password that it needs from the standard input.
    type: bool
    default: false
  file:
    description: A file on the controller. Each host adds a line of JSON, with its name and the words of the command.
    type: path
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Find the command for a shell
  tandem.platform.remote_command:
    command: [bash, --login]
    terminal: true
    file: /run/user/1000/commands
"""

RETURN = r""" # """
