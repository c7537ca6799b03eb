# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Print the logs of services while they are written (see modules/service_logs.py)."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import time
from typing import Any

from ansible.utils.display import Display

from ..plugin_utils.actions.host_action import HostAction
from ..plugin_utils.output import logs

PAUSE_SECONDS = 1.0
display = Display()


class ActionModule(HostAction):
    """The action plugin of `tandem.platform.service_logs`: requests new lines, and prints them at once."""

    TRANSFERS_FILES = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Print until `follow` seconds are over."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        host = variables["inventory_hostname"]
        arguments = dict(self._task.args)
        end = time.monotonic() + float(arguments.get("follow", 0))
        output_format = arguments.get("output_format", "text")
        while True:
            result.update(self._execute_module(module_args=arguments, task_vars=variables))
            if result.get("failed") or output_format == "none":
                return result
            for notice in logs.cut_off({host: result}):
                display.display(notice, stderr=True)
            if lines := logs.lines({host: result}, output_format):
                display.display("\n".join(lines))
            if time.monotonic() >= end:
                return result
            arguments["after"] = result["after"]
            time.sleep(PAUSE_SECONDS)
