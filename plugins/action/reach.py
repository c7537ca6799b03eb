# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Find the hosts of the play that do not answer, from the controller alone (see modules/reach.py)."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from itertools import takewhile
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..plugin_utils.controller.reachability import targets_of, unreachable
from ..plugin_utils.controller.ssh_command import ssh_command, with_probes


class ActionModule(ActionBase):
    """The action of `tandem.platform.reach`."""

    TRANSFERS_FILES = False
    _requires_connection = False
    _VALID_ARGS = frozenset({"timeout", "required"})

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Check all hosts in parallel and return those to exclude, with the reasons."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        names = [str(name) for name in variables.get("ansible_play_hosts_all", [])]
        # With a limit, also the hosts before the first one: they have the lock of deployments.
        platform = [str(name) for name in variables.get("groups", {}).get("platform", [])]
        before = (
            list(takewhile(lambda name: name not in names, platform)) if set(names) & set(platform) else []
        )
        hostvars = variables.get("hostvars", {})
        commands = {
            name: command
            for name in (*before, *names)
            if (command := ssh_command(name, hostvars[name])) is not None
        }
        targets = targets_of(commands)
        silent = unreachable(targets, commands, float(self._task.args.get("timeout", 2)))
        reasons = {name: reason for name, reason in silent.items() if name in names}
        first = next((name for name in (*before, *names) if name not in silent), "")
        if names and len(reasons) == len(names) and self._task.args.get("required", True):
            raise AnsibleActionFail(
                "No host answers on its SSH port: "
                + "; ".join(f"{name}: {reason}" for name, reason in reasons.items())
                + ". Next: check the network between here and the hosts, and that they run."
            )
        result["ssh_extra_args"] = {
            name: with_probes(hostvars[name]) for name in targets if targets[name].waits
        }
        result.update(
            changed=False, excluded=list(reasons), left_out=list(reasons), reasons=reasons, first=first
        )
        return result
