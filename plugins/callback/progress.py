# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Show the progress and the results of a playbook; Ansible's usual output goes to the log file."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import sys
from collections.abc import Callable
from contextlib import nullcontext
from typing import Any

from ansible import constants
from ansible.plugins.callback.default import CallbackModule as DefaultCallback
from ansible_collections.tandem.platform.plugins.plugin_utils.controller import ansible_internals, preload
from ansible_collections.tandem.platform.plugins.plugin_utils.output.live_line import LiveLine
from ansible_collections.tandem.platform.plugins.plugin_utils.output.progress import (
    ASKING_ACTIONS,
    DEBUG_ACTIONS,
    Stage,
    about,
    debug_text,
    duration,
    failure_text,
)

DOCUMENTATION = r"""
name: progress
type: stdout
short_description: One line per play, results and errors
description:
  - Prints one line per finished play, the messages of debug tasks, diffs, warnings, and errors in full.
  - On a terminal, a last line shows the present play, its duration, its task and the hosts for which it waits.
  - Results go to the standard output, all else to the standard error output.
  - What the callback P(ansible.builtin.default#callback) would print is written to the log file, if C(log_path) is set.
options:
  show_plays:
    description: Print a line per finished play and a summary.
    type: bool
    default: true
    env:
      - name: TANDEM_SHOW_PLAYS
extends_documentation_fragment:
  - default_callback
  - result_format_callback
requirements:
  - Set as C(stdout_callback) in the configuration of Ansible
author:
  - The Tandem authors
"""


class CallbackModule(DefaultCallback):
    """The default callback with another display: its output is logged, and this class prints less."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "tandem.platform.progress"

    _display: Any

    def __init__(self) -> None:
        super().__init__()
        self._screen = self._display
        self._display = ansible_internals.redirected(self._screen, self._log)
        self._whole = Stage("")
        self._stage: Stage | None = None
        self._line: LiveLine | None = None
        self._last_failure = ("", "")

    def _log(self, msg: str, color: str | None = None, **options: Any) -> None:
        """Write what the default callback displays to the log file; show only its warnings."""
        if ansible_internals.is_warning(options):
            self._screen.display(msg, color=color, **options)
        elif not options.get("screen_only"):
            self._screen.display(msg, color=color, log_only=True)

    def _show(self, text: str, color: str | None = None, stderr: bool = True) -> None:
        """Write to the screen only: the log file has it from the default callback."""
        self._screen.display(text, color=color, stderr=stderr, screen_only=True)

    def _start_line(self) -> None:
        """Show the live line on a terminal, and let all other output of Ansible start at an empty line."""
        if self._line or not sys.stderr.isatty():
            return
        line = self._line = LiveLine(sys.stderr.fileno(), lambda: self._stage.live() if self._stage else "")

        def display_above(display: Callable[..., None], *arguments: Any, **options: Any) -> None:
            with nullcontext() if options.get("log_only") else line.hidden():
                display(*arguments, **options)

        ansible_internals.wrap_output(self._screen, display_above)

    def _finish_stage(self) -> None:
        stage, self._stage = self._stage, None
        if stage and stage.state != "skipped" and self.get_option("show_plays"):
            colors = {"changed": constants.COLOR_CHANGED, "failed": constants.COLOR_ERROR}
            self._show(stage.line(), colors.get(stage.state))

    # -- plays and tasks ---------------------------------------------------------------------------

    def v2_playbook_on_start(self, playbook: Any) -> None:
        """Load what all tasks need."""
        super().v2_playbook_on_start(playbook)
        preload.load_common()

    def v2_playbook_on_play_start(self, play: Any) -> None:
        """Finish the line of the play before, unless this is the next batch of the same play."""
        super().v2_playbook_on_play_start(play)
        preload.keep_memory_shared()
        self._start_line()
        name = play.get_name().strip()
        if self._stage is None or self._stage.name != name:
            self._finish_stage()
            self._stage = Stage(name)

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        """Show the task in the live line."""
        super().v2_playbook_on_task_start(task, is_conditional)
        self._begin(task)

    def v2_playbook_on_handler_task_start(self, task: Any) -> None:
        """Show the handler in the live line."""
        super().v2_playbook_on_handler_task_start(task)
        self._begin(task)

    def _begin(self, task: Any) -> None:
        if self._stage:
            self._stage.task = task.get_name().strip()
            self._stage.may_ask = task.action in ASKING_ACTIONS
            self._stage.waiting.clear()

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        """Record that the task runs on a host."""
        super().v2_runner_on_start(host, task)
        if self._stage:
            self._stage.waiting[host.get_name()] = None

    def _record(self, result: Any, state: str = "") -> None:
        if self._stage:
            self._stage.waiting.pop(result.host.get_name(), None)
            if state:
                self._stage.record(state)

    # -- results -----------------------------------------------------------------------------------

    def v2_runner_on_ok(self, result: Any) -> None:
        """Show the message of a debug task."""
        self._record(result, "changed" if result.result.get("changed") else "ok")
        if "results" not in result.result:
            self._show_debug(result)
        super().v2_runner_on_ok(result)

    def v2_runner_item_on_ok(self, result: Any) -> None:
        """Show the message of a debug task in a loop."""
        self._show_debug(result)
        super().v2_runner_item_on_ok(result)

    def _show_debug(self, result: Any) -> None:
        if result.task.action in DEBUG_ACTIONS:
            text = debug_text(result.result)
            self._show(text if result.task.run_once else about(self.host_label(result), text), stderr=False)

    def v2_runner_on_skipped(self, result: Any) -> None:
        """Record that the host is done."""
        self._record(result)
        super().v2_runner_on_skipped(result)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        """Show the error, unless it is ignored; those of a loop have been shown one by one."""
        self._record(result, "ok" if ignore_errors else "failed")
        if not ignore_errors and "results" not in result.result:
            self._show_failure(result)
        super().v2_runner_on_failed(result, ignore_errors)

    def v2_runner_item_on_failed(self, result: Any) -> None:
        """Show the error of one item of a loop."""
        if not result.task.ignore_errors:
            self._show_failure(result, f" (item={self._get_item_label(result.result)})")
        super().v2_runner_item_on_failed(result)

    def v2_runner_on_unreachable(self, result: Any) -> None:
        """Show why a host can't be reached."""
        ignored = result.task.ignore_unreachable
        self._record(result, "ok" if ignored else "failed")
        if not ignored:
            self._show_failure(result, " is unreachable")
        super().v2_runner_on_unreachable(result)

    def _show_failure(self, result: Any, what: str = "") -> None:
        host, text = f"{self.host_label(result)}{what}", failure_text(result.result)
        if (result.task.get_path(), text) == self._last_failure:
            self._show(f"{host}: the same error", constants.COLOR_ERROR)
            return
        self._last_failure = (result.task.get_path(), text)
        self._show(f"Failed: {result.task.get_name().strip()}\n{about(host, text)}", constants.COLOR_ERROR)

    def v2_on_file_diff(self, result: Any) -> None:
        """Show the differences that --diff asks for."""
        for one in result.result.get("results", [result.result]):
            text = self._get_diff(one["diff"]) if one.get("diff") and one.get("changed") else ""
            if text:
                self._show(
                    f"{self.host_label(result)}: {result.task.get_name().strip()}\n{text}", stderr=False
                )
        super().v2_on_file_diff(result)

    # -- the end -----------------------------------------------------------------------------------

    def v2_playbook_on_stats(self, stats: Any) -> None:
        """Print the duration, and the hosts with changes or failures."""
        self._finish_stage()
        if self._line:
            self._line.end()
        if self.get_option("show_plays"):
            self._show(f"{duration(self._whole.clock() - self._whole.started):>6}  {self._summary(stats)}")
        super().v2_playbook_on_stats(stats)

    @staticmethod
    def _summary(stats: Any) -> str:
        failed = sorted({*stats.failures, *stats.dark})
        parts = [f"failed on {', '.join(failed)}"] if failed else []
        changed = sorted(stats.changed)
        parts.append(f"changed on {', '.join(changed)}" if changed else "nothing changed")
        return "; ".join(parts).capitalize()
