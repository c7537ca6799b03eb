# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Find the sections of site.yml that would change nothing on a host (see modules/sections.py)."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import uuid
from collections.abc import Callable
from dataclasses import asdict
from functools import cache
from itertools import takewhile
from typing import Any

from ansible.errors import AnsibleError
from ansible.release import __version__

from ..plugin_utils.actions.host_action import HostAction
from ..plugin_utils.controller.other_plugins import run_action, secret_lookup
from ..plugin_utils.secrets.authority import KEY
from ..plugin_utils.sections import inputs, notes
from ..plugin_utils.sections.known_state import known_state
from ..plugin_utils.sections.records import ASKED_AGAIN, Records, ask_again, differences, has_inputs


class ActionModule(HostAction):
    """The action of `tandem.platform.sections`."""

    TRANSFERS_FILES = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Compare the inputs of the following sections, and verify them until one has to run."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        _, given = self.validate_argument_spec(
            argument_spec={
                "first": {"type": "str", "required": True, "choices": list(inputs.SECTIONS)},
                "skip": {"type": "bool", "default": True},
            }
        )
        names = inputs.SECTIONS[inputs.SECTIONS.index(given["first"]) :]
        host = variables["inventory_hostname"]
        result.update(changed=False, settled=[], messages={})
        run, channel, store = notes.run, self.channel(variables), secret_lookup(self).store(variables)
        whole = set(variables["ansible_play_hosts"]) == set(variables["groups"]["platform"])
        if not (run and channel and whole and store.place(KEY).exists()):
            return result | {"outdated": dict.fromkeys(names, "this run has no records")}

        if inputs.SECTIONS.index(given["first"]) == inputs.SECTIONS.index(ASKED_AGAIN) + 1:
            before = run.read(ASKED_AGAIN)
            if {"changed": True} in before and (again := ask_again(before, host, channel.ask)) is not None:
                run.add(ASKED_AGAIN, {"host": host, "again": again})

        records, secrets = Records.of(store.directory, store.read(KEY)), inputs.folder_digest(store.directory)
        run.add("all", {"records": asdict(records), "secrets": secrets})
        common, variable = __version__ + inputs.collection_digest() + secrets, self._reader(variables)
        loaded, outdated = {}, {}
        for name in names:
            fingerprint = inputs.fingerprint(inputs.reads(name), host, variable, common)
            run.add(name, {"host": host, "fingerprint": fingerprint})
            loaded[name] = records.load(name) if given["skip"] else []
            if not has_inputs(loaded[name], host, fingerprint):
                outdated[name] = "its inputs have changed" if loaded[name] else "it has no record"

        # A section that runs can change what the later ones find.
        candidates = {name: loaded[name] for name in takewhile(lambda name: name not in outdated, names)}
        if candidates and run.changed and not self._task.check_mode:
            run_action(self, "tandem.platform.host_state", {}, variables)
        found = differences(candidates, host, known_state(self._task, variables), channel.ask)
        result["settled"] = list(takewhile(lambda name: not found[name], found))
        outdated |= {name: reason for name, reason in found.items() if reason}
        for name in result["settled"]:
            result["messages"][name] = [note["message"] for note in loaded[name] if "message" in note]
        return result | {"outdated": outdated}

    def _reader(self, variables: dict[str, Any]) -> Callable[[str], Any]:
        """Return a function that evaluates a variable."""

        @cache
        def variable(name: str) -> Any:
            try:
                return variables[name] if name == "platform" else self._templar.template(variables.get(name))
            except AnsibleError:
                # It needs variables that only a role has, so no two runs count as equal.
                return uuid.uuid4().hex

        return variable
