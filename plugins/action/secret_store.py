# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Keep the secret stores of all controllers the same, on the controller alone (see modules/secret_store.py)."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..plugin_utils.builds.deployer import deployer
from ..plugin_utils.controller.other_plugins import secret_lookup
from ..plugin_utils.secrets import authority, identity
from ..plugin_utils.secrets.shared import SharedStore
from ..plugin_utils.secrets.store import SecretError


class ActionModule(ActionBase):
    """The action of `tandem.platform.secret_store`."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Values are neither in arguments nor in results."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        _, arguments = self.validate_argument_spec(
            argument_spec={
                "step": {"type": "str", "choices": ["compare", "prepare", "confirm"], "required": True},
                "seen": {"type": "dict"},
                "secrets": {"type": "list", "elements": "dict", "default": []},
                "key_file": {"type": "path"},
            },
        )
        lookup = secret_lookup(self)
        store = SharedStore(lookup.store(variables), deployer(), str(variables.get("inventory_dir", "")))
        result["changed"] = False
        try:
            match arguments["step"]:
                case "compare":
                    file = arguments["key_file"]
                    key = Path(file).read_text(encoding="utf-8").strip() if file else None
                    begins = identity.read(store.directory) is None
                    store.compare(arguments["seen"] or {}, key)
                    authority.complete(store.store)
                    result["fetched"] = store.fetched or begins
                case "prepare":
                    result["needed"] = bool(store.prepare(arguments["secrets"], arguments["seen"]))
                case "confirm":
                    store.confirm()
        except SecretError as error:
            raise AnsibleActionFail(f"{error}.") from None
        result["warnings"] = store.notices
        return result
