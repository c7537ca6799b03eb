# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Call the module only if a user or a group is not known to exist."""

# Ansible ships no type information; everything with types lives in plugin_utils and module_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from typing import Any

from ..plugin_utils.actions.host_action import HostAction
from ..plugin_utils.sections.known_state import known_state


class ActionModule(HostAction):
    """The controller's half of `tandem.platform.accounts`."""

    TRANSFERS_FILES = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Compare, and let the module create what is missing."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        known = known_state(self._task, variables)
        arguments = self._task.args
        plain = set(arguments) <= {"users", "groups", "services"} and not arguments.get("services")
        if plain and known.has_accounts(arguments.get("users", []), arguments.get("groups", [])):
            result.update(changed=False, created=[])
            return result
        result.update(self._execute_module(task_vars=variables))
        if result.get("changed") and not self._task.check_mode:
            known.forget("users", "groups")
        return result
