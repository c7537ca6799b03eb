#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Show and follow the logs of services; the action plugin of the same name calls this repeatedly."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import socket
import time

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils.services import logs

DOCUMENTATION = r"""
module: service_logs
short_description: Show and follow the logs of services
description:
  - Prints the last lines of the logs of services on every host of the play, each line with its host's name, and then
    new lines. Only reads.
options:
  name:
    description: The service, or several, separated by commas.
    type: str
    required: true
  lines:
    description: Number of last lines, of all services together.
    type: int
    default: 50
  follow:
    description: Seconds for which new lines are printed; 0 ends after the last lines.
    type: int
    default: 0
  since:
    description: Only lines since a time such as V(2026-12-31 23:59:59), in UTC, or of the last V(30m), V(1h) or V(2d).
    type: str
    default: ""
  grep:
    description: Only lines whose message contains this text. It is no regular expression, and case matters.
    type: str
    default: ""
  output_format:
    description:
      - V(json) prints one JSON object per line.
      - V(none) prints nothing; M(tandem.platform.merged_logs) then prints the lines of all hosts.
    type: str
    choices: [text, json, none]
    default: text
  after:
    description: Position to continue from; only for the action plugin.
    type: str
    default: ""
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: See what the service does for a minute
  tandem.platform.service_logs:
    name: orders
    follow: 60
"""

RETURN = r"""
lines:
  description: The last lines that were read.
  type: list
  elements: str
  returned: success
entries:
  description: The same, each with C(time) in seconds since 1970, C(service), C(program), C(pid) and C(message).
  type: list
  elements: dict
  returned: success
cut:
  description: Whether O(lines) has left out lines that O(since) or O(grep) selected.
  type: bool
  returned: success
after:
  description: Where they end.
  type: str
  returned: success
"""


def main() -> None:
    """Read once."""
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "lines": {"type": "int", "default": 50},
            "follow": {"type": "int", "default": 0},
            "since": {"type": "str", "default": ""},
            "grep": {"type": "str", "default": ""},
            "output_format": {"type": "str", "choices": ["text", "json", "none"], "default": "text"},
            "after": {"type": "str", "default": ""},
        },
        supports_check_mode=True,
    )
    given, now = module.params, time.time()
    names, text = given["name"].split(","), given["grep"]
    if given["lines"] < 0:
        module.fail_json(msg=f"{given['lines']} is not a number of lines. Next: write 0 or more")
    try:
        since = logs.start_of(given["since"], now) if given["since"] else 0
    except ValueError as error:
        module.fail_json(msg=str(error))
    try:
        if given["after"]:
            found = logs.following(names, given["after"], text)
        else:
            found = logs.last(names, given["lines"], now, since, text)
    except logs.LogError as error:
        module.fail_json(msg=f"The logs of {given['name']} can't be read: {error}")
    lines = [line for entry in found.entries for line in logs.lines_of(entry, socket.gethostname())]
    cut = found.cut and bool(given["lines"] and (given["since"] or text))
    module.exit_json(changed=False, lines=lines, entries=found.entries, cut=cut, after=found.after)


if __name__ == "__main__":
    main()
