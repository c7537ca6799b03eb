# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Show the progress and the results of a playbook; Ansible's usual output goes to the log file."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import atexit
import os
import sys
from collections.abc import Callable
from contextlib import nullcontext
from typing import Any

from ansible import constants
from ansible.plugins.callback.default import CallbackModule as DefaultCallback
from ansible_collections.tandem.platform.plugins.plugin_utils.controller import ansible_internals, preload
from ansible_collections.tandem.platform.plugins.plugin_utils.output.live_line import (
    LiveLine,
    report_regularly,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.output.notices import HEADING, Notices
from ansible_collections.tandem.platform.plugins.plugin_utils.output.progress import (
    ASKING_ACTIONS,
    DEBUG_ACTIONS,
    Stage,
    about,
    debug_text,
    document_text,
    duration,
    failure_text,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.sections.inputs import SECTION

DOCUMENTATION = r"""
name: progress
type: stdout
short_description: One line per play that has work, results, errors and notices
description:
  - Prints one line per play that has changed something, has failed or took 10 seconds; the messages of debug tasks,
    diffs, and errors in full.
  - On a terminal, a last line shows the present play, its duration, its task and the hosts for which it waits. Without
    one, this line is printed after 10 seconds of a play, and then every 30 seconds.
  - Warnings, and the messages of the roles in C(site.yml), are listed once at the end, or before a question.
  - The message of a debug task with the variable C(progress_ending) comes after them, and so do all later messages.
  - Results go to the standard output, all else to the standard error output.
  - With the extra variable C(output_format=json), the results are the messages that are mappings, as JSON.
  - What the callback P(ansible.builtin.default#callback) would print is written to the log file, if C(log_path) is set.
options:
  show_plays:
    description: Print the lines of plays and a summary.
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
        self._write = self._screen.display
        self._display = ansible_internals.redirected(self._screen, self._log)
        self._process = os.getpid()
        self._whole = Stage("")
        self._stage: Stage | None = None
        self._line: LiveLine | None = None
        self._last_failure = ("", "")
        self._hosts: set[str] = set()
        self._notices = Notices()
        self._ending: list[str] = []
        self._wants_json = self._in_section = False
        self._has_started = self._has_ended = self._has_heading = False

    def _log(self, msg: str, color: str | None = None, **options: Any) -> None:
        """Write what the default callback displays to the log file; keep its warnings."""
        if ansible_internals.is_warning(options):
            self._screen.display(msg, color=color, **options)
        elif not options.get("screen_only"):
            self._write(msg, color=color, log_only=True)

    def _show(self, text: str, color: str | None = None, stderr: bool = True) -> None:
        """Write to the screen only: the log file has it from the default callback."""
        with self._line.hidden() if self._line else nullcontext():
            self._write(text, color=color, stderr=stderr, screen_only=True)

    def _show_result(self, text: str) -> None:
        """Write to the standard output, unless that is for JSON."""
        self._show(text, stderr=self._wants_json)

    def _show_other(self, display: Callable[..., None], msg: str, *arguments: Any, **options: Any) -> None:
        """Handle the output of Ansible and of actions: warnings wait for the end, or for a question."""
        if os.getpid() != self._process or options.get("log_only"):
            display(msg, *arguments, **options)
        elif ansible_internals.is_warning(options):
            display(msg, *arguments, **options, log_only=True)
            self._notices.add(msg)
            if self._has_ended:
                self._show_notices()
        else:
            if self._stage and self._stage.may_ask:
                self._show_notices()
                self._has_heading = False
            with self._line.hidden() if self._line else nullcontext():
                display(msg, *arguments, **options)

    def _show_notices(self) -> None:
        if lines := self._notices.take():
            heading, self._has_heading = [] if self._has_heading else ["", HEADING], True
            self._show("\n".join([*heading, *lines]), constants.COLOR_WARN)

    def _show_ending(self) -> None:
        """Show what has waited for the end. Also runs when the process exits, as after Ctrl-C."""
        if os.getpid() != self._process:
            return
        self._stage, self._has_ended = None, True
        self._show_notices()
        ending, self._ending = self._ending, []
        if ending:
            self._show_result("\n".join(["", *ending]))

    def _start_output(self) -> None:
        """Take over all other output, and start to show what runs."""
        ansible_internals.wrap_output(self._screen, self._show_other)
        atexit.register(self._show_ending)
        if sys.stderr.isatty():
            self._line = LiveLine(sys.stderr.fileno(), lambda: stage.live() if (stage := self._stage) else "")
        elif self.get_option("show_plays"):
            report_regularly(sys.stderr.fileno(), lambda: stage.report() if (stage := self._stage) else "")

    def _finish_stage(self) -> None:
        stage, self._stage = self._stage, None
        if stage and stage.has_worked and self.get_option("show_plays"):
            colors = {"changed": constants.COLOR_CHANGED, "failed": constants.COLOR_ERROR}
            self._show(stage.line(), colors.get(stage.state))

    # -- plays and tasks ---------------------------------------------------------------------------

    def v2_playbook_on_start(self, playbook: Any) -> None:
        """Load what all tasks need."""
        super().v2_playbook_on_start(playbook)
        if not self._has_started:
            self._start_output()
        self._has_started, self._has_ended, self._has_heading = True, False, False
        preload.load_common()

    def v2_playbook_on_play_start(self, play: Any) -> None:
        """Finish the line of the play before, unless this is the next batch of the same play."""
        super().v2_playbook_on_play_start(play)
        preload.keep_memory_shared()
        self._wants_json = play.get_variable_manager().extra_vars.get("output_format") == "json"
        self._in_section = SECTION.search(str(play.hosts)) is not None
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
            self._stage.task = (task.name or task.action).strip()
            self._stage.may_ask = task.action in ASKING_ACTIONS
            self._stage.waiting.clear()

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        """Record that the task runs on a host."""
        super().v2_runner_on_start(host, task)
        self._hosts.add(host.get_name())
        if self._stage and not task.run_once:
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
        task = result.task
        if task.action not in DEBUG_ACTIONS:
            return
        if self._wants_json and (document := document_text(result.result)):
            self._show(document, stderr=False)
            return
        text = debug_text(result.result)
        text = text if task.run_once else about(self.host_label(result), text)
        if self._in_section:
            # Those of skipped sections come in one list.
            listed = result.result["msg"] if task.vars.get("progress_notices") else [text]
            for notice in listed:
                self._notices.add(notice, self._hosts)
        elif self._ending or task.vars.get("progress_ending"):
            self._ending.append(text)
        else:
            self._show_result(text)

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
                self._show_result(f"{self.host_label(result)}: {result.task.get_name().strip()}\n{text}")
        super().v2_on_file_diff(result)

    # -- the end -----------------------------------------------------------------------------------

    def v2_playbook_on_stats(self, stats: Any) -> None:
        """Print the duration, the hosts with changes or failures, and the notices."""
        self._finish_stage()
        if self._line:
            self._line.end()
        if self.get_option("show_plays"):
            self._show(f"{duration(self._whole.seconds):>6}  {self._summary(stats)}")
        self._show_ending()
        super().v2_playbook_on_stats(stats)

    @staticmethod
    def _summary(stats: Any) -> str:
        failed = sorted({*stats.failures, *stats.dark})
        parts = [f"failed on {', '.join(failed)}"] if failed else []
        changed = sorted(stats.changed)
        parts.append(f"changed on {', '.join(changed)}" if changed else "nothing changed")
        return "; ".join(parts).capitalize()
