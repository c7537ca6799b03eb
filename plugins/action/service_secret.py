# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Set, read and list secrets of services in the controller's secret store (see modules/service_secret.py)."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..plugin_utils.controller.other_plugins import secret_lookup
from ..plugin_utils.secrets import published, service_secrets
from ..plugin_utils.secrets.store import SecretError


class ActionModule(ActionBase):
    """The action of `tandem.platform.service_secret`."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Values are only in files, never in arguments or results."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        _, arguments = self.validate_argument_spec(
            argument_spec={
                "services": {"type": "dict", "required": True},
                "step": {
                    "type": "str",
                    "choices": ["list", "get", "set", "show", "recovery_key"],
                    "default": "list",
                },
                "service": {"type": "str", "default": ""},
                "name": {"type": "str"},
                "file": {"type": "path"},
                "local_only": {"type": "bool", "default": False},
            },
            required_if=[
                *(("step", step, ("service", "name", "file")) for step in ("get", "set")),
                ("step", "show", ("name", "file")),
                ("step", "recovery_key", ("file",)),
            ],
        )
        services, service, step = arguments["services"], arguments["service"], arguments["step"]
        lookup = secret_lookup(self)
        changed, lines = False, []
        try:
            store = lookup.store(variables)
            if step != "recovery_key":
                store.check_complete()
            if step == "list":
                lines = service_secrets.listing(store, services, service)
                result["document"] = {"secrets": service_secrets.described(store, services, service)}
            elif step == "recovery_key":
                service_secrets.load_recovery_key(store, Path(arguments["file"]))
            elif step == "show":
                service_secrets.show(store, arguments["name"], Path(arguments["file"]))
            else:
                name = service_secrets.secret_name(services, service, arguments["name"])
                file = Path(arguments["file"])
                if step == "get":
                    service_secrets.load(store, name, file)
                elif arguments["local_only"] and published.read(store.directory).fingerprint:
                    raise SecretError("no host answers, so that others would not get the secret")
                elif not self._task.check_mode:
                    changed = service_secrets.save(store, name, file)
        except SecretError as error:
            raise AnsibleActionFail(f"{error}. Nothing was changed.") from None
        return {**result, "changed": changed, "secrets": lines}
