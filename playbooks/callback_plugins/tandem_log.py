# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Log who ran a playbook of the collection, in the journal of a host that it has reached (docs/how-to/logs.md).

Ansible loads the plugins beside a playbook without a setting, also for `ansible-playbook` and for playbooks that import
this one.
"""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import time
from pathlib import Path
from typing import Any

from ansible import context
from ansible.plugins.callback import CallbackBase
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.deployer import deployer
from ansible_collections.tandem.platform.plugins.plugin_utils.controller import ansible_internals
from ansible_collections.tandem.platform.plugins.plugin_utils.output import command_log
from ansible_collections.tandem.platform.plugins.plugin_utils.output.result_writer import ResultWriter

MOST_HOSTS = 3


class CallbackModule(CallbackBase):
    """Tells a process of its own which hosts the playbook reaches, and how it ends."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "notification"
    CALLBACK_NAME = "tandem_log"

    def __init__(self) -> None:
        super().__init__()
        self._playbook = ""
        self._writer: ResultWriter | None = None
        self._passwords: dict[str, Any] | None = None
        self._hosts: dict[str, bool] = {}  # whether a task has connected

    def set_play_context(self, play_context: Any) -> None:
        """Keep the passwords that Ansible has asked for."""
        self._passwords = {"conn_pass": play_context.password}

    def v2_playbook_on_start(self, playbook: Any) -> None:
        """Remember the name of the playbook."""
        self._playbook, self._hosts = Path(ansible_internals.playbook_file(playbook)).stem, {}

    def v2_playbook_on_play_start(self, play: Any) -> None:
        """Start to log at the first play that has hosts."""
        if not self._playbook or self._passwords is None:
            return
        playbook, passwords, self._playbook = self._playbook, self._passwords, ""
        given = play.get_variable_manager().extra_vars
        if not command_log.is_logged(playbook, given, context.CLIARGS["check"]):
            return
        options = {
            "limit": context.CLIARGS["subset"],
            "tags": [tag for tag in context.CLIARGS["tags"] if tag != "all"],
        }
        entry = {"by": deployer(), "command": command_log.described(playbook, given, options)}
        started = time.monotonic()

        def write(host: str, result: str) -> None:
            seconds = round(time.monotonic() - started)
            text = command_log.command({**entry, "result": result, "seconds": seconds})
            if run(play, host, text, passwords).get("rc") != 0:
                raise OSError(host)

        self._writer = ResultWriter(write)

    # -- which hosts have a connection -------------------------------------------------------------

    def _tell(self, host: str, state: bool | None) -> None:
        """Remember that a task has a connection (True), begins (False), or had none (None)."""
        before = self._known()
        if state is None:
            self._hosts.pop(host, None)
        else:
            self._hosts[host] = self._hosts.get(host, False) or state
        if self._writer and (now := self._known()) != before:
            self._writer.tell(now)

    def _known(self) -> list[str]:
        """Return some hosts, those with a connection first."""
        return sorted(self._hosts, key=self._hosts.__getitem__, reverse=True)[:MOST_HOSTS]

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        """Remember a host with which the task may connect."""
        if connects(task):
            self._tell(host.get_name(), False)

    def v2_runner_on_ok(self, result: Any) -> None:
        """Remember a host with which a task has connected."""
        if connects(result.task):
            self._tell(result.host.get_name(), True)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        """Remember a host with which a task has connected."""
        self.v2_runner_on_ok(result)

    def v2_runner_on_skipped(self, result: Any) -> None:
        """Forget a host with which no task has connected yet."""
        if self._hosts.get(result.host.get_name()) is False:
            self._tell(result.host.get_name(), None)

    def v2_runner_on_unreachable(self, result: Any) -> None:
        """Forget a host that no longer answers."""
        self._tell(result.host.get_name(), None)

    # -- the end -----------------------------------------------------------------------------------

    def v2_playbook_on_stats(self, stats: Any) -> None:
        """Log the result. A playbook that has reached no host leaves no entry."""
        writer, self._writer = self._writer, None
        if writer is None:
            return
        writer.tell(self._known(), "failed" if stats.failures or stats.dark else "ok")
        if not writer.has_written() and self._hosts:
            self._display.warning("This command is not in the logs: no host has accepted its entry.")


def connects(task: Any) -> bool:
    """Return whether a task runs on its host."""
    return not task.delegate_to and ansible_internals.needs_connection(task.action)


def run(play: Any, host: str, text: str, passwords: dict[str, Any]) -> dict[str, Any]:
    """Run a shell command on a host as the user of the connection, and return its result."""
    task = {"ansible.builtin.raw": {"_raw_params": text}, "check_mode": False}
    own = {"hosts": host, "connection": play.connection, "remote_user": play.remote_user, "tasks": [task]}
    variables = play.get_variable_manager()
    return ansible_internals.run_task(own, host, variables, passwords, {"ansible_become": False})
