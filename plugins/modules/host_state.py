#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Read the state of a host once for many tasks: the host's half (see the action plugin)."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import json
import platform

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.host import state
from ..module_utils.services import history

DOCUMENTATION = r"""
module: host_state
short_description: Read the state of a host's files, units and packages once for all tasks of a run
description:
  - After this task, M(tandem.platform.files), M(tandem.platform.units) and M(tandem.platform.packages) compare what
    they are given with this state on the controller. They call their module on the host only if something differs.
  - It reads the paths and units that earlier runs from this controller managed. Their names are in the user's cache
    folder (C(~/.cache/tandem/hosts)). On the first run there are none, and all tasks call their modules.
  - What one of these tasks changes is no longer known, and after the installation of a package nothing is. Further
    tasks call their modules for it.
  - The state is valid for one run of C(ansible-playbook). Nothing is written to the host.
options:
  request:
    description: Set by the action plugin; not for playbooks.
    type: str
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Read the state of the host
  tandem.platform.host_state:
"""

RETURN = r"""
paths:
  description: How many paths were read.
  type: int
  returned: always
units:
  description: How many units were read.
  type: int
  returned: always
last_deployments:
  description: By service the last deployment of another release to this host; for M(tandem.platform.build_releases).
  type: dict
  returned: always
releases:
  description: As of M(tandem.platform.release_history); for M(tandem.platform.static_files).
  type: dict
  returned: always
machine:
  description: The host's machine, as printed by C(uname -m).
  type: str
  returned: always
"""


def main() -> None:
    """Read everything; changes nothing."""
    module = AnsibleModule(
        # Hidden because it is long, and every call is logged to the journal with its arguments.
        argument_spec={"request": {"type": "str", "no_log": True}},
        supports_check_mode=True,
    )
    if module.params["request"] is None:
        module.fail_json(msg="tandem.platform.host_state needs its action plugin; call it as a task")
    try:
        request = json.loads(module.params["request"])
        found = state.read(**request) if request["paths"] else {}
        services = {"last_deployments": history.last_deployments(), "releases": history.overview()}
    except OSError as error:
        module.fail_json(msg=f"the state of this host could not be read: {error}")
    module.exit_json(changed=False, state=found, machine=platform.machine(), **services)


if __name__ == "__main__":
    main()
