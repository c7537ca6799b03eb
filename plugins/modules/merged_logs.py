# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action plugin of the same name; nothing runs on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: merged_logs
short_description: Print the logs of all hosts in the order of time
description:
  - Prints what M(tandem.platform.service_logs) has read on the hosts of the play, and warns if lines were cut off.
options:
  variable:
    description: The name under which its result is registered.
    type: str
    required: true
  output_format:
    description: V(json) prints one JSON object per line.
    type: str
    choices: [text, json]
    default: text
notes:
  - Use it with C(run_once).
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Read the logs
  tandem.platform.service_logs:
    name: orders,users
    output_format: none
  register: service_log

- name: Show the logs
  tandem.platform.merged_logs:
    variable: service_log
  run_once: true
"""
