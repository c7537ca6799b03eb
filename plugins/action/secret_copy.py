# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Read or save the copy of the secret store on a host: adds what the controller has (see modules/secret_copy.py)."""

# Ansible ships no type information; everything with types lives in plugin_utils and module_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from ansible.errors import AnsibleActionFail, AnsibleError

from ..plugin_utils.actions.host_action import HostAction
from ..plugin_utils.controller.other_plugins import secret_lookup
from ..plugin_utils.review import owner
from ..plugin_utils.secrets import published, shared
from ..plugin_utils.secrets.store import SecretError, Store


class ActionModule(HostAction):
    """The controller's half of `tandem.platform.secret_copy`."""

    TRANSFERS_FILES = False
    _VALID_ARGS = frozenset({"step", "known"})

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Send the prepared copy, or the fingerprint of the one that need not be sent here."""
        variables = task_vars or {}
        result: dict[str, Any] = {**super().run(tmp, variables), "_ansible_verbose_override": True}
        arguments = dict(self._task.args)
        if arguments.get("step") == "identify":
            return result | self._identify(variables)
        store = secret_lookup(self).store(variables)
        if arguments.get("step") == "save":
            arguments["record"], arguments["copy"] = shared.pending(store.directory)
        else:
            arguments.setdefault("known", published.known(store.directory))
        answer = self._execute_module(module_args=arguments, task_vars=variables)
        answer.pop("invocation", None)
        if "seen" in answer:
            self._check(answer, store, variables)
        return result | answer

    def _identify(self, variables: dict[str, Any]) -> dict[str, Any]:
        """Check the platform. Commands that show what is wrong with a host must get past one that is broken."""
        try:
            store = secret_lookup(self).store(variables)
            arguments = {"step": "identify", "known": published.read(store.directory).fingerprint}
            answer = self._execute_module(module_args=arguments, task_vars=variables)
        except AnsibleError as error:
            answer = {"msg": error.message}
        if "seen" not in answer:
            reason = str(answer.get("msg", "")).strip().partition("\n")[0]
            return {"warnings": [f"{self._host(variables)} could not be asked for its platform: {reason}"]}
        self._check(answer, store, variables)
        return {}

    def _check(self, answer: Mapping[str, Any], store: Store, variables: Mapping[str, Any]) -> None:
        """Raise `AnsibleActionFail` if the host belongs to another platform."""
        names = {}
        # Whoever enters the recovery key has named the platform. `tandem ssh` works with an invalid inventory.
        if self._task.args.get("known") != "":
            with suppress(AnsibleError):
                names = {
                    key: self._templar.template(variables[key]) for key in owner.NAMES if key in variables
                }
        try:
            owner.check(self._host(variables), answer, store, names, str(variables.get("inventory_dir", "")))
        except SecretError as error:
            raise AnsibleActionFail(f"{error}.") from None
