# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Write the command that runs a program on a host (see modules/remote_command.py)."""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..plugin_utils.controller.ssh_command import as_root


class ActionModule(ActionBase):
    """The action `tandem.platform.remote_command`."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Add the host's line to the file."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        _, given = self.validate_argument_spec(
            {
                "command": {"type": "list", "elements": "str", "required": True},
                "terminal": {"type": "bool", "default": False},
                "password_on_stdin": {"type": "bool", "default": False},
                "file": {"type": "path", "required": True},
            }
        )
        if self._connection.transport != "ssh":
            raise AnsibleActionFail("this needs an SSH connection to the host")
        words = as_root(self._connection, given["command"], given["terminal"], given["password_on_stdin"])
        with Path(given["file"]).open("ab", buffering=0) as file:
            file.write(f"{json.dumps([(task_vars or {})['inventory_hostname'], words])}\n".encode())
        return result
