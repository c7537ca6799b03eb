# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Read or save the copy of the secret store on a host: adds what the controller has (see modules/secret_copy.py)."""

# Ansible ships no type information; everything with types lives in plugin_utils and module_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from typing import Any

from ..plugin_utils.actions.host_action import HostAction
from ..plugin_utils.controller.other_plugins import secret_lookup
from ..plugin_utils.secrets import published, shared


class ActionModule(HostAction):
    """The controller's half of `tandem.platform.secret_copy`."""

    TRANSFERS_FILES = False
    _VALID_ARGS = frozenset({"step", "known"})

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Send the prepared copy, or the fingerprint of the one that need not be sent here."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        lookup = secret_lookup(self)
        directory = lookup.store(variables).directory
        arguments = dict(self._task.args)
        if arguments.get("step") == "save":
            arguments["record"], arguments["copy"] = shared.pending(directory)
        else:
            arguments.setdefault("known", published.known(directory))
        answer = self._execute_module(module_args=arguments, task_vars=variables)
        answer.pop("invocation", None)
        result.update(answer, _ansible_verbose_override=True)
        return result
