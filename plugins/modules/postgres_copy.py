#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Copy the database of a service into that of its copy, and replace personal values before anybody can read them."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils.postgres import copying, host
from ansible_collections.tandem.platform.plugins.module_utils.postgres.node import WRITABLE_SQL

DOCUMENTATION = r"""
module: postgres_copy
short_description: Copy the database of a service into that of its copy
description:
  - Runs on every data node and changes only the primary. Both services can run meanwhile.
  - C(prepare) checks the space and that all rows can be read, and removes what an interrupted run has left. Then
    M(tandem.platform.postgres_databases) creates the database C(tandem_copy), to which no service can connect.
  - C(copy) fills it, runs the hook there, and puts it in the place of the copy's database. If the hook fails, the data
    is removed, and the copy keeps its present database.
options:
  step:
    description: What to do.
    type: str
    choices: [prepare, copy]
    required: true
  source:
    description: The original; C(service), C(database), C(owner) and C(runtime), its roles.
    type: dict
    required: true
  target:
    description: The copy, as O(source).
    type: dict
    required: true
  hook:
    description: >-
      Path on this host of a program, or of an SQL file whose name ends with C(.sql). It runs with the rights of the
      database's owner. Programs get the variables of libpq, such as C(PGDATABASE), and C(DATABASE_URL).
    type: str
    default: ""
  port:
    description: Port of this node's Postgres.
    type: int
    default: 5432
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Copy the data
  tandem.platform.postgres_copy:
    step: copy
    source: {service: shop, database: shop, owner: shop_owner, runtime: shop}
    target: {service: shop-staging, database: shop_staging, owner: shop_staging_owner, runtime: shop_staging}
    hook: /var/lib/tandem-copy/hook.sql
"""

RETURN = r"""
writable:
  description: Whether this node takes writes, and so was changed.
  type: bool
  returned: always
"""


def run(parameters: dict[str, Any], check_mode: bool) -> dict[str, Any]:
    """Do a step if this node is the primary."""
    port = parameters["port"]
    if not host.ask(host.local_dsn(port), WRITABLE_SQL)[0][0]:
        return {"changed": False, "writable": False}
    work = copying.Copying(copying.side(parameters["source"]), copying.side(parameters["target"]), port)
    lacking = []
    if parameters["step"] == "prepare":
        work.require_readable()
        work.require_space(Path(host.HOME))
        if not check_mode:
            work.clear()
    elif not check_mode:
        lacking = work.run(parameters["hook"])
    return {"changed": parameters["step"] == "copy", "writable": True, "lacking": lacking}


def main() -> None:
    """Run the step."""
    module = AnsibleModule(
        argument_spec={
            "step": {"type": "str", "choices": ["prepare", "copy"], "required": True},
            "source": {"type": "dict", "required": True},
            "target": {"type": "dict", "required": True},
            "hook": {"type": "str", "default": ""},
            "port": {"type": "int", "default": 5432},
        },
        supports_check_mode=True,
    )
    try:
        result = run(module.params, module.check_mode)
        for what in result.pop("lacking", ()):
            module.warn(f"The copy lacks {what}")
        module.exit_json(**result)
    except (copying.CopyError, host.HostError, OSError) as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
