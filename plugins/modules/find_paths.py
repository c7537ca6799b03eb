#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Find files by name and content."""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import re
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = r"""
module: find_paths
short_description: Find files by name and content
description:
  - Unlike that of M(ansible.builtin.find), its result has no times, so M(tandem.platform.sections) can compare it.
options:
  patterns:
    description: Absolute paths with wildcards of the shell.
    type: list
    elements: str
    required: true
  contains:
    description: A regular expression. Only files with a match are found.
    type: str
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Find the enabled timers
  tandem.platform.find_paths:
    patterns: [/etc/systemd/system/timers.target.wants/*]
"""

RETURN = r"""
paths:
  description: What was found, sorted.
  type: list
  elements: str
  returned: always
"""


def main() -> None:
    """Return the paths; changes nothing."""
    spec = {"patterns": {"type": "list", "elements": "str", "required": True}, "contains": {"type": "str"}}
    module = AnsibleModule(argument_spec=spec, supports_check_mode=True)
    paths = {path for pattern in module.params["patterns"] for path in Path("/").glob(pattern.lstrip("/"))}
    if wanted := module.params["contains"]:
        paths = {
            path for path in paths if path.is_file() and re.search(wanted, path.read_text(errors="replace"))
        }
    module.exit_json(changed=False, paths=sorted(map(str, paths)))


if __name__ == "__main__":
    main()
