#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Remove the databases of ended previews, with their roles."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import previews
from ..module_utils.postgres import databases, host
from ..module_utils.postgres.node import WRITABLE_SQL

DOCUMENTATION = r"""
module: preview_databases
short_description: Remove the databases of ended previews
description:
  - Runs on every data node and changes only the primary. Removes the databases of previews, and their roles.
  - Refuses names that no preview can have.
options:
  names:
    description: Names of the previews.
    type: list
    elements: str
    required: true
  port:
    description: Port of this node's Postgres.
    type: int
    default: 5432
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Remove the databases
  tandem.platform.preview_databases:
    names: [pr-cart-1a2b3c]
"""

RETURN = r"""
removed:
  description: The databases that were removed, or would be.
  type: list
  elements: str
  returned: always
writable:
  description: Whether this node takes writes.
  type: bool
  returned: always
"""

# With each the role that tells whose it is.
DATABASES = "select datname::text, pg_get_userbyid(datdba)::text from pg_database"
ROLES = "select rolname::text, rolname::text from pg_roles"


def remove(connection: Any, names: list[str], check_mode: bool) -> list[str]:
    """Remove databases and roles, and return the databases. Raises `ValueError` for a name that is no preview's."""
    found = {
        kind: [
            name
            for name, role in host.query(connection, statement)
            if role.removesuffix("_owner").replace("_", "-") in previews.entries(names, names)
        ]
        for kind, statement in (("database", DATABASES), ("role", ROLES))
    }
    for name in [] if check_mode else found["database"]:
        host.query(connection, f"drop database {databases.name(name)} with (force)")
    for name in [] if check_mode else found["role"]:
        host.query(connection, f"drop role {databases.name(name)}")
    return found["database"]


def main() -> None:
    """Remove them if this node is the primary."""
    module = AnsibleModule(
        argument_spec={
            "names": {"type": "list", "elements": "str", "required": True},
            "port": {"type": "int", "default": 5432},
        },
        supports_check_mode=True,
    )
    try:
        connection = host.connect(host.local_dsn(module.params["port"]), limit_ms=60_000)
        writable = bool(host.query(connection, WRITABLE_SQL)[0][0])
        removed = remove(connection, module.params["names"], module.check_mode) if writable else []
    except (host.HostError, ValueError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=bool(removed), removed=removed, writable=writable)


if __name__ == "__main__":
    main()
