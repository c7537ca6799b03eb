# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Write the command that connects a terminal to a program of a service (see modules/service_terminal.py)."""

# Ansible ships no type information; everything with types lives in plugin_utils and module_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail

from ..plugin_utils.actions.host_action import HostAction
from ..plugin_utils.controller.ssh_command import as_root


class ActionModule(HostAction):
    """The controller's half of `tandem.platform.service_terminal`."""

    TRANSFERS_FILES = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Ask the host, and add the options with which Ansible connects to it."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        if self._connection.transport != "ssh":
            raise AnsibleActionFail(
                "a terminal needs an SSH connection. Next: run the command without --terminal"
            )
        answer = self._execute_module(task_vars=task_vars)
        answer.pop("invocation", None)
        words = answer.pop("words", None)
        if words:
            text = json.dumps(as_root(self._connection, words, terminal=True))
            Path(self._task.args["file"]).write_text(text, encoding="utf-8")
        return {**result, **answer}
