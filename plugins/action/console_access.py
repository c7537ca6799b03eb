# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Write what `tandem console` needs to read a host (see modules/console_access.py)."""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..plugin_utils.channel.client import BOOT, Channel

# The input starts with the password and an empty line. sudo reads the password only if it needs it.
SKIP_FIRST_LINES = "import sys;any(not line.strip() for line in sys.stdin.buffer);"


class ActionModule(ActionBase):
    """The action `tandem.platform.console_access`."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Add the host's line to the file."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        _, given = self.validate_argument_spec(
            {"about": {"type": "dict", "required": True}, "file": {"type": "path", "required": True}}
        )
        connection, name = self._connection, (task_vars or {})["inventory_hostname"]
        if connection.transport != "ssh" or connection.get_option("password"):
            raise AnsibleActionFail("the console needs an SSH connection with a key. Next: ssh-copy-id HOST")
        line = {
            "name": name,
            "command": Channel(self, name).command(SKIP_FIRST_LINES + BOOT),
            "password": (connection.become and connection.become.get_option("become_pass")) or "",
            **given["about"],
        }
        with Path(given["file"]).open("ab", buffering=0) as file:
            file.write(f"{json.dumps(line)}\n".encode())
        return result
