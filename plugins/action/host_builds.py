# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Let a host build parts of releases, and fetch the results into the controller's cache."""

# Ansible ships no type information; everything with types lives in plugin_utils and module_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import json
import tarfile
import tempfile
from pathlib import Path
from typing import Any

from ..module_utils.services import builds
from ..plugin_utils.actions.bundles import execute_with_bundle
from ..plugin_utils.actions.host_action import HostAction
from ..plugin_utils.actions.rendering import render
from ..plugin_utils.builds.cache import Cache, bundle
from ..plugin_utils.builds.python.wheel import Wheel, WheelError
from ..plugin_utils.builds.static import static_files
from ..plugin_utils.controller.other_plugins import run_action

MODULE = "tandem.platform.host_builds"


class Failed(Exception):
    """A module has failed; with its message."""


def checked(answer: dict[str, Any]) -> dict[str, Any]:
    """Return the result of a module. Raises `Failed`."""
    if answer.get("failed"):
        raise Failed(answer.get("msg", "a module has failed"))
    return answer


class ActionModule(HostAction):
    """The controller's half of `tandem.platform.host_builds`."""

    TRANSFERS_FILES = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Build what the cache lacks, and report all failures together; most runs do not connect to the host."""
        self._variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, self._variables)
        _, arguments = self.validate_argument_spec(
            argument_spec={
                "releases": {"type": "dict", "required": True},
                "services": {"type": "list", "elements": "str", "required": True},
            }
        )
        result.update(built=[], warnings=[])
        problems = []
        for service in arguments["services"]:
            try:
                answer = self._provide(arguments["releases"][service])
            except (Failed, WheelError) as error:
                problems.append(f"{service}: {error}")
                continue
            result["built"] += answer.get("built", [])
            result["warnings"] += answer.get("notices", [])
        result["changed"] = bool(result["built"])
        if problems:
            start = "The releases could not be built; running instances were not changed."
            result.update(failed=True, msg="\n".join([start, "\n\n".join(problems)]))
        return result

    def _provide(self, release: dict[str, Any]) -> dict[str, Any]:
        """Complete a release in the cache, and return what the host has said. Raises `Failed` and `WheelError`."""
        cache = Cache(Path(release["archive"]).parents[1])
        plan = json.loads(Path(release["plan"]).read_text(encoding="utf-8"))
        wheels = [Wheel(**wheel) for wheel in builds.results(plan)]
        lacking = [wheel for wheel in wheels if not cache.wheel(wheel).exists()]
        answer: dict[str, Any] = {}
        if lacking:
            cached = [wheel.sha256 for wheel in wheels if wheel not in lacking]
            arguments = {"request": json.dumps({"plan": plan, "cached": cached, "sandbox": self._sandbox()})}
            answer = checked(self._execute_module(MODULE, arguments, task_vars=self._variables))
            if answer["built"]:
                self._prepare(plan["user"], answer["packages"])
            if self._task.check_mode:
                return answer
            answer = self._build(arguments, answer["needed"], lacking, cache)
        static_files.pack(json.loads(Path(release["archive"]).read_text(encoding="utf-8")), cache)
        return answer

    def _prepare(self, user: str, packages: list[str]) -> None:
        checked(run_action(self, "tandem.platform.accounts", {"users": [user]}, self._variables))
        checked(
            run_action(
                self, "tandem.platform.packages", {"names": packages, "policy_rc_d": 101}, self._variables
            )
        )

    def _build(
        self, arguments: dict[str, str], needed: list[str], wheels: list[Wheel], cache: Cache
    ) -> dict[str, Any]:
        with tempfile.TemporaryDirectory(prefix="tandem-bundle-") as place:
            sent, fetched = Path(place, "inputs.tar"), Path(place, "results.tar")
            bundle(cache, needed, sent)
            answer = checked(execute_with_bundle(self, MODULE, arguments, sent, self._variables, fetched))
            with tarfile.open(fetched) as results:
                for wheel in wheels:
                    cache.add(wheel, builds.take(results, wheel.sha256, Path(place, "one")))
        return answer

    def _sandbox(self) -> list[str]:
        """Return the settings of the services' sandbox, as for Node.js."""
        found = self._find_needle("templates", "sandbox.j2")
        context = {**self._variables, "service": {"jit": True, "whole_proc": True}, "image": None}
        text = render(self._templar, self._loader.get_text_file_contents(found), found, [], context)
        return str(text).splitlines()
