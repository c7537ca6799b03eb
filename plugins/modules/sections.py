#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The documentation of the action `sections`, which runs on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: sections
short_description: Find the sections of site.yml that would change nothing
description:
  - A section that has changed nothing leaves a record in the controller's cache, with a hash of its inputs and with
    all that its tasks asked the hosts.
  - If the inputs are the same, this action repeats these questions in check mode, with one request to the host. If
    the answers are the same too, the section is settled on this host. It changes nothing.
  - Only for the playbook C(site), on all hosts and with all tags. Otherwise no section is settled.
options:
  first:
    description: The next section. It and those after it are verified, until one has to run.
    type: str
    choices: [hosts, postgres, brokers, haproxy, services, backups, edge, metrics, logs]
    required: true
  skip:
    description: With C(false), no section is settled. They still get records.
    type: bool
    default: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Compare the host with the records
  tandem.platform.sections:
    first: postgres
  register: sections
"""

RETURN = r"""
settled:
  description: The sections from O(first) on that would change nothing on this host.
  type: list
  elements: str
  returned: always
outdated:
  description: The sections that are known to have to run, each with the reason.
  type: dict
  returned: always
messages:
  description: By settled section, the messages that its tasks showed.
  type: dict
  returned: always
"""
