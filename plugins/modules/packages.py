#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Find missing packages: the module on the host (the action plugin lets ansible.builtin.apt install them)."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.host.dpkg import is_offered, missing

DOCUMENTATION = r"""
module: packages
short_description: Install missing Debian packages
description:
  - Queries dpkg, which takes milliseconds, and calls ansible.builtin.apt only for missing packages.
    apt's own cache takes almost a second to open, on every host and every run.
  - In check mode, missing packages are predicted without apt, so a new host needs no package lists and
    no repository of an earlier task.
options:
  names:
    description: Packages, each C(name) or C(name=version). A version may end in C(*).
    type: list
    elements: str
    required: true
  cache_valid_time:
    description:
      - Maximum age of the package lists in seconds when something has to be installed. If the installation fails, it is
        retried once with updated lists.
    type: int
    default: 3600
  look_up:
    description: Return which of the missing packages, each C(name=version), are in apt's present lists.
    type: bool
    default: false
  policy_rc_d:
    description:
      - Passed to M(ansible.builtin.apt). With C(101), packages do not start their services when they are installed.
    type: int
notes:
  - Recommended packages are not installed. Changed configuration files are kept.
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Install HAProxy
  tandem.platform.packages:
    names: [haproxy]
"""

RETURN = r"""
missing:
  description: The packages that were missing, and are installed now except in check mode.
  type: list
  elements: str
  returned: always
offered:
  description: Those of them that apt has in its lists.
  type: list
  elements: str
  returned: with O(look_up), if some are missing
"""


def main() -> None:
    """Report what is missing; installs nothing."""
    module = AnsibleModule(
        argument_spec={
            "names": {"type": "list", "elements": "str", "required": True},
            "cache_valid_time": {"type": "int", "default": 3600},
            "look_up": {"type": "bool", "default": False},
            "policy_rc_d": {"type": "int"},
        },
        supports_check_mode=True,
    )
    absent = missing(module.params["names"])
    more = {"offered": list(filter(is_offered, absent))} if module.params["look_up"] else {}
    module.exit_json(changed=False, missing=absent, **more)


if __name__ == "__main__":
    main()
