# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The base class of the actions that run the collection's modules on hosts."""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import base64
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from ..channel.client import PACKAGE, PLUGINS, PYTHON, Channel
from ..controller import ansible_internals
from ..sections import notes

LARGEST_BUNDLE_BYTES = 16 * 1024**2
# Arguments of modules with words of the user's command line, which can be secrets.
UNLOGGED = {"command", "grep"}


class HostAction(ActionBase):
    """Runs modules through the channel. Whatever is unusual, such as a password for sudo, takes Ansible's own way."""

    def _execute_module(
        self, module_name: str | None = None, module_args: Any = None, task_vars: Any = None, **options: Any
    ) -> dict[str, Any]:
        name = module_name or self._task.action
        arguments = self._task.args if module_args is None else module_args
        if (result := self.through_channel(name, arguments, task_vars or {})) is not None:
            return result
        notes.spoil()
        return dict(
            super()._execute_module(module_name=name, module_args=arguments, task_vars=task_vars, **options)
        )

    def _update_module_args(self, module_name: str, module_args: Any, *others: Any, **options: Any) -> None:
        super()._update_module_args(module_name, module_args, *others, **options)
        # A module writes its arguments to the journal. `no_log` of an argument would hide its words in the output, too.
        if UNLOGGED & module_args.keys():
            module_args["_ansible_no_log"] = True

    def _host(self, variables: Mapping[str, Any]) -> str:
        return str(self._task.delegate_to or variables.get("inventory_hostname"))

    def channel(self, variables: Mapping[str, Any]) -> Channel | None:
        """Return the channel to the task's host, if the task can use one."""
        host = self._task.delegate_to
        own = variables.get("ansible_delegated_vars", {}).get(host, {}) if host else variables
        python = str(self._templar.template(own.get("ansible_python_interpreter", PYTHON)))
        unusual = self._task.async_val or any(self._task.environment or [])
        channel = Channel(self, self._host(variables))
        return (
            channel if channel.is_possible and not unusual and python.startswith((PYTHON, "auto")) else None
        )

    def through_channel(
        self, name: str, given: Mapping[str, Any], variables: dict[str, Any], bundle: Path | None = None
    ) -> dict[str, Any] | None:
        """Run a module and return its result; None if it can't use the channel. Raises `AnsibleConnectionFailure`.

        The module gets a copy of `bundle`, and its path as the argument of this name.
        """
        module, channel = name.removeprefix("tandem.platform."), self.channel(variables)
        if channel is None or not (PLUGINS / "modules" / f"{module}.py").exists():
            return None
        if needs_new_connection(module, given):
            channel.close()
            return None
        call = {
            "module": f"{PACKAGE}.modules.{module}",
            "arguments": ansible_internals.module_arguments(self, name, given, variables),
        }
        if bundle:
            if bundle.stat().st_size > LARGEST_BUNDLE_BYTES:
                return None
            call["bundle"] = base64.b64encode(bundle.read_bytes()).decode()
        if (answers := channel.ask([call])) is None:
            return None
        notes.called(self._host(variables), call, answers[0])
        return ansible_internals.module_result(self, answers[0])


def needs_new_connection(module: str, arguments: Mapping[str, Any]) -> bool:
    """Return whether an open connection would make the result of a module wrong."""
    # A firewall accepts its packets with any rules, and its processes keep libraries that an update has replaced.
    return (module == "firewall" and arguments.get("state") == "confirmed") or module == "reboot_reasons"
