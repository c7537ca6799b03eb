# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Print the logs of all hosts in the order of time, on the controller alone (see modules/merged_logs.py)."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase

from ..plugin_utils.output import logs


class ActionModule(ActionBase):
    """The action of `tandem.platform.merged_logs`."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Print the lines, and warn about those that were cut off."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        _, given = self.validate_argument_spec(
            argument_spec={
                "variable": {"type": "str", "required": True},
                "output_format": {"type": "str", "choices": ["text", "json"], "default": "text"},
            }
        )
        results = {
            host: variables["hostvars"].raw_get(host).get(given["variable"], {})
            for host in variables["ansible_play_hosts"]
        }
        found = {host: one for host, one in results.items() if "entries" in one}
        if lines := logs.lines(found, given["output_format"]):
            self._display.display("\n".join(lines))
        return {**result, "changed": False, "warnings": logs.cut_off(found)}
