# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Begin to open the channel to a host, without waiting for it (see modules/open_channel.py)."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from typing import Any

from ..plugin_utils.actions.host_action import HostAction


class ActionModule(HostAction):
    """The action of `tandem.platform.open_channel`."""

    TRANSFERS_FILES = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Start the channel, if the tasks of the host can use one."""
        if channel := self.channel(task_vars or {}):
            channel.start()
        return {"changed": False}
