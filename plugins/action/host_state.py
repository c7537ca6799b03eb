# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Read the state of a host once, and keep it on the controller for the tasks of this run."""

# Ansible ships no type information; everything with types lives in plugin_utils and module_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import json
import secrets
from typing import Any

from ..plugin_utils.actions.host_action import HostAction
from ..plugin_utils.sections.known_state import known_state


class ActionModule(HostAction):
    """The controller's half of `tandem.platform.host_state`."""

    TRANSFERS_FILES = False
    _VALID_ARGS: frozenset[str] = frozenset()

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Ask the host for everything that earlier runs managed."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        known = known_state(self._task, variables)
        names = known.names
        result.update(changed=False, paths=len(names["paths"]), units=len(names["units"]))
        key = secrets.token_hex(16)
        answer = self._execute_module(
            module_args={"request": json.dumps({**names, "key": key})}, task_vars=variables
        )
        answer.pop("invocation", None)
        # Not in the result: it has hashes of secrets.
        state = answer.pop("state", None)
        result.update(answer)
        if state is not None:
            result["system"] = state.get("system")  # for sections/inputs.py
            known.save({**state, "key": key} if state else {})
        return result
