# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Call the module only if a unit is not known to be in its state."""

# Ansible ships no type information; everything with types lives in plugin_utils and module_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from typing import Any

from ..module_utils.host.systemd import Wanted
from ..plugin_utils.actions.host_action import HostAction
from ..plugin_utils.sections.known_state import known_state


class ActionModule(HostAction):
    """The controller's half of `tandem.platform.units`."""

    TRANSFERS_FILES = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Compare, and let the module change what differs."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        known = known_state(self._task, variables)
        wanted = read_units(self._task.args)
        if wanted is not None and known.has_units(wanted):
            result.update(changed=False, changed_units=[], daemon_reloaded=False)
            return result
        known.learn(units=[unit.name for unit in wanted or []])
        result.update(self._execute_module(task_vars=variables))
        if result.get("changed") and not self._task.check_mode:
            known.forget("units")
        return result


def read_units(arguments: dict[str, Any]) -> list[Wanted] | None:
    """Return the wanted units; None if only the module can judge them: wrong types, or a reload in any case."""
    units = arguments.get("units", [])
    if arguments.get("daemon_reload") == "always" or set(arguments) - {"units", "daemon_reload"}:
        return None
    try:
        wanted = [Wanted(**unit) for unit in units]
    except TypeError:
        return None
    flags = {type(flag) for unit in wanted for flag in (unit.enabled, unit.masked)}
    return wanted if flags <= {bool, type(None)} else None
