# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Send the requests of `tandem.platform.smoke` from this process, if they are to come from the controller."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from typing import Any

from ansible.utils.display import Display

from ..module_utils.edge.smoke import ARGUMENTS, check
from ..plugin_utils.actions.host_action import HostAction


class ActionModule(HostAction):
    """The action of `tandem.platform.smoke`."""

    TRANSFERS_FILES = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the module on other hosts. Here, packing and starting it would take longer than the requests."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        if self._connection.transport != "local" or any(self._task.environment or []):
            return result | self._execute_module(task_vars=task_vars)
        found, warnings = check(self.validate_argument_spec(argument_spec=ARGUMENTS)[1])
        for warning in warnings:
            Display().warning(warning)
        return result | found
