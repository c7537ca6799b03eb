# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""One step of changing secrets, in the controller's store alone (see modules/secret_rotation.py)."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..plugin_utils.controller.other_plugins import secret_lookup
from ..plugin_utils.secrets import families
from ..plugin_utils.secrets.shared import SharedStore
from ..plugin_utils.secrets.steps import Rotation
from ..plugin_utils.secrets.store import SecretError


class ActionModule(ActionBase):
    """The action of `tandem.platform.secret_rotation`."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Do the step, or describe what can be changed; no value is in a result."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        _, arguments = self.validate_argument_spec(
            argument_spec={
                "secrets": {"type": "list", "elements": "dict", "required": True},
                "name": {"type": "str", "default": ""},
                "begin": {"type": "bool", "default": False},
                "revoke": {"type": "bool", "default": False},
                "absent": {"type": "list", "elements": "str", "default": []},
                "file": {"type": "path"},
            }
        )
        lookup = secret_lookup(self)
        try:
            store = lookup.store(variables)
            if not arguments["name"]:
                result["document"] = {"families": families.described(store, arguments["secrets"])}
                return {**result, "changed": False, "lines": families.overview(store, arguments["secrets"])}
            selected = families.select(arguments["name"], arguments["secrets"])
            if self._task.check_mode:
                return {**result, "changed": False, "lines": [f"Would change {', '.join(selected)}"]}
            rotation = Rotation(store, ",".join(sorted(arguments["name"].split(","))), selected)
            if arguments["begin"] and not arguments["revoke"]:
                rotation.begin()
            progress = rotation.advance(
                arguments["absent"], arguments["revoke"], SharedStore(store, "", "").change_recovery_key
            )
        except SecretError as error:
            raise AnsibleActionFail(f"{error}. Nothing was changed.") from None
        if arguments["file"]:
            Path(arguments["file"]).write_text("again" if progress.changed else "done", encoding="utf-8")
        return {**result, "changed": progress.changed, "lines": progress.lines}
