# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Save the records of the sections of site.yml that would change nothing again (see plugin_utils/sections).

Ansible loads the plugins beside a playbook without a setting. Without this one, no section is skipped.
"""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import re
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible import constants, context
from ansible.plugins.callback import CallbackBase
from ansible_collections.tandem.platform.plugins.plugin_utils.controller import ansible_internals
from ansible_collections.tandem.platform.plugins.plugin_utils.output.progress import (
    DEBUG_ACTIONS,
    about,
    debug_text,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import recovery_keys
from ansible_collections.tandem.platform.plugins.plugin_utils.sections import inputs, notes
from ansible_collections.tandem.platform.plugins.plugin_utils.sections.records import Records, record_of

SITE = inputs.COLLECTION / "playbooks/site.yml"
# They are no modules of the host, or find what changes only with a new system.
HARMLESS = re.compile(r"tandem\.platform\..*|gather_facts|ansible\.builtin\.(include_\w+|meta)")


def is_whole_deployment(playbook: Path) -> bool:
    """Return whether a run has all tasks of site.yml, once. Other playbooks would find the groups of this one."""
    options = context.CLIARGS
    if len(options["args"]) > 1 or any(
        options[key] for key in ("subset", "skip_tags", "start_at_task", "step")
    ):
        return False
    imports = re.findall(r"import_playbook:\s*(\S+)", playbook.read_text(encoding="utf-8"))
    only_site = len(imports) == 1 and re.fullmatch(
        r"tandem\.platform\.site|(.*/)?playbooks/site\.yml", imports[0]
    )
    return set(options["tags"]) == {"all"} and (playbook.resolve() == SITE or bool(only_site))


class CallbackModule(CallbackBase):
    """Tells the tasks to which section they belong, and notes what only their results show."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "notification"
    CALLBACK_NAME = "tandem_sections"

    def __init__(self) -> None:
        super().__init__()
        self._ran: set[str] = set()

    def v2_playbook_on_start(self, playbook: Any) -> None:
        """Let a whole deployment use records."""
        # In every playbook, before its first task: no program that a task starts inherits the key.
        recovery_keys.withdraw()
        if is_whole_deployment(Path(ansible_internals.playbook_file(playbook))):
            notes.run = notes.Run(Path(constants.DEFAULT_LOCAL_TMP))

    def v2_playbook_on_play_start(self, play: Any) -> None:
        """Begin a section, or a play outside of all."""
        if notes.run:
            found = inputs.SECTION.search(str(play.hosts))
            notes.run.section = found[1] if found and "!outdated_" not in str(play.hosts) else ""

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        """Remember that the section is not skipped."""
        if notes.run and notes.run.section:
            self._ran.add(notes.run.section)

    def v2_runner_on_ok(self, result: Any) -> None:
        """Note changes, warnings and messages."""
        if not notes.run:
            return
        task, changed = result.task, bool(result.result.get("changed"))
        notes.run.changed |= changed
        if changed:
            notes.changed()
        if result.warnings or result.deprecations:
            notes.spoil()
        elif task.action in DEBUG_ACTIONS:
            for one in result.result.get("results", [result.result]):
                text = "" if one.get("skipped") else debug_text(one)
                if text:
                    notes.add(message=text if task.run_once else about(result.host.get_name(), text))
        elif not HARMLESS.fullmatch(task.action) and ansible_internals.needs_connection(task.action):
            notes.spoil()

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        """Note a failure, also one that a playbook handles."""
        notes.spoil()

    v2_runner_on_unreachable = v2_runner_on_failed

    def v2_playbook_on_stats(self, stats: Any) -> None:
        """Save the records, unless the run has failed or changed a secret."""
        run, notes.run = notes.run, None
        if not run or stats.failures or stats.dark or context.CLIARGS["check"]:
            return
        stores = run.read("all")
        if (
            len(stores) != 1
            or inputs.folder_digest(Path(stores[0]["records"]["store"])) != stores[0]["secrets"]
        ):
            return
        for section in self._ran:
            if found := record_of(run.read(section)):
                # Without a record, the section runs again.
                with suppress(OSError):
                    Records(**stores[0]["records"]).save(section, found)
