#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action plugin of the same name; nothing runs on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: reach
short_description: Find the hosts of the play that do not answer
description:
  - Opens a TCP connection to the SSH port of every host of the play, all at once, from the controller. A run
    over a platform with a dead host then costs two seconds and not one SSH timeout per play.
  - C(ssh) says where a host is, so C(~/.ssh/config) applies. Through a jump host or a C(ProxyCommand), C(ssh) itself
    connects, without a login to the host and with Ansible's time limit.
  - Hosts that Ansible does not reach by SSH count as reachable.
  - Fails when no host answers, unless C(required) is false.
options:
  required:
    description: Whether at least one host must answer.
    type: bool
    default: true
  timeout:
    description: Seconds to wait for each direct connection.
    type: float
    default: 2
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Find the hosts that do not answer
  tandem.platform.reach:
  run_once: true
  register: reach
"""

RETURN = r"""
excluded:
  description: Names of the hosts that do not answer.
  type: list
  elements: str
  returned: success
left_out:
  description: Former name of C(excluded).
  type: list
  elements: str
  returned: success
first:
  description: The first host of the platform that answers, also if a limit leaves it out.
  type: str
  returned: success
ssh_extra_args:
  description: By host, its C(ansible_ssh_extra_args) with C(ServerAliveInterval), unless it has that option already.
  type: dict
  returned: success
reasons:
  description: Why, by host.
  type: dict
  returned: success
"""
