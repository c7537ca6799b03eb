# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Lock the platform for other deployments until this run ends.

A playbook has no step that always runs at its end. So a process of its own renews the lock, and removes it as soon as
`ansible-playbook` has ended, also after a failure or a signal.
"""

# Ansible ships no type information; everything with types lives in plugin_utils and module_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import os
import time
from pathlib import Path
from typing import Any

from ansible import constants

from ..module_utils.services.deploy_lock import command
from ..plugin_utils.actions.host_action import HostAction
from ..plugin_utils.builds.deployer import deployer
from ..plugin_utils.controller import background
from ..plugin_utils.controller.version import collection_version

RENEWAL_SECONDS = 20
COMMAND_SECONDS = 15
# A run that was interrupted a moment ago still removes its lock.
ATTEMPTS = 3
RETRY_SECONDS = 5


class ActionModule(HostAction):
    """The controller's half of `tandem.platform.deploy_lock`."""

    TRANSFERS_FILES = False
    _VALID_ARGS = frozenset({"patience", "what"})

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Acquire the lock and start the process that renews it."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        if self._task.check_mode:
            return {**result, "changed": False}
        # Ansible makes this folder for each run, so its name identifies the run.
        run = Path(constants.DEFAULT_LOCAL_TMP).name
        place = str((task_vars or {}).get("inventory_dir", ""))
        patience = float(self._task.args.get("patience", 0))
        arguments = {
            **{key: value for key, value in self._task.args.items() if key != "patience"},
            "run": run,
            "by": deployer(),
            "place": place,
            "tandem": collection_version(),
        }
        attempts, end = 1, time.monotonic() + patience
        while (answer := self._execute_module(module_args=arguments, task_vars=task_vars)).get("failed"):
            if attempts >= ATTEMPTS and time.monotonic() >= end:
                break
            time.sleep(1 if attempts < ATTEMPTS else RETRY_SECONDS)
            attempts += 1
        answer.pop("invocation", None)
        if not answer.get("failed"):
            # This task runs in a child process of ansible-playbook.
            self._renew(run, os.getppid())
        result.update(answer)
        return result

    def _renew(self, run: str, playbook: int) -> None:
        """Renew the lock in a new process while the process `playbook` exists."""

        def renew() -> None:
            renewed = time.monotonic()
            while _exists(playbook):
                time.sleep(0.02)  # `tandem` waits for the end of this process
                if time.monotonic() - renewed >= RENEWAL_SECONDS:
                    self._command(command(run, "touch"))
                    renewed = time.monotonic()
            self._command(command(run, "rm"))

        background.start(renew)

    def _command(self, text: str) -> None:
        """Run a command on the host. If that fails, the next one may succeed, or the lock expires."""
        background.succeeds(lambda: self._low_level_execute_command(text), COMMAND_SECONDS)


def _exists(process: int) -> bool:
    try:
        os.kill(process, 0)
    except ProcessLookupError:
        return False
    return True
