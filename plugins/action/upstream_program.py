# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Install a program of an upstream release on a host that has no package of it."""

# Ansible ships no type information; everything with types lives in plugin_utils and module_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import hashlib
import tempfile
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleActionFail

from ..plugin_utils.actions.host_action import HostAction
from ..plugin_utils.controller.other_plugins import run_action
from ..plugin_utils.controller.user_cache import user_cache
from ..plugin_utils.sections.known_state import known_state
from ..plugin_utils.upstream.archive import ChangedArchiveError, ProgramArchive
from ..plugin_utils.upstream.checksums import Checksums
from ..plugin_utils.upstream.download import DownloadError

STRINGS = ("package", "member", "path", "checksums")


class ActionModule(HostAction):
    """The controller's half of `tandem.platform.upstream_program`."""

    TRANSFERS_FILES = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Leave it to the package if there is one; else install the program, or say why that is not possible."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        _, wanted = self.validate_argument_spec(
            argument_spec={
                **{name: {"type": "str", "required": True} for name in STRINGS},
                "corrected": {"type": "str", "default": ""},
                "configured": {"type": "bool", "default": False},
                "archives": {"type": "dict", "required": True},
            }
        )
        best = wanted["corrected"] or wanted["package"]
        result.update(changed=False, source="package", package=best, reason="", recorded=False)
        known = known_state(self._task, variables)
        if (wanted["configured"] and not wanted["corrected"]) or known.has_packages([best]):
            return result
        checksums = Checksums(Path(wanted["checksums"]))
        archives = {
            architecture: ProgramArchive(url, wanted["member"], checksums, user_cache() / "archives")
            for architecture, url in wanted["archives"].items()
            if not wanted["configured"]
        }
        host = self._execute_module(
            module_args={
                "package": wanted["package"],
                "corrected": wanted["corrected"],
                "path": wanted["path"],
                "sums": [archive.program_sum for archive in archives.values() if archive.program_sum],
            },
            task_vars=variables,
        )
        if host.get("failed") or host.get("unreachable"):
            return {**result, **host}
        if host["available"] or wanted["configured"]:
            return {**result, "package": host["available"] or best}
        result["source"] = "archive"
        archive = archives.get(host["architecture"])
        if archive and host["program"] and host["program"] == archive.program_sum:
            return result
        try:
            if archive is None:
                raise DownloadError(f"there is no archive for {host['architecture']}")
            result.update(self._install(archive, wanted["path"], host["program"], variables))
        except DownloadError as error:
            result["reason"] = str(error)
            result["source"] = "archive" if host["program"] else "package" if host["package"] else ""
        except (ChangedArchiveError, OSError) as error:
            raise AnsibleActionFail(str(error)) from None
        if result["changed"] and not self._task.check_mode:
            known.discard()
        return result

    def _install(
        self, archive: ProgramArchive, path: str, present: str, variables: dict[str, Any]
    ) -> dict[str, Any]:
        """Send the program if the host has another one. Raises what `ProgramArchive` raises."""
        # The next host of this run need not wait for the same timeout.
        key = hashlib.sha256(archive.url.encode()).hexdigest()
        failure = Path(constants.DEFAULT_LOCAL_TMP) / f"{key}.failure"
        if failure.exists():
            raise DownloadError(failure.read_text(encoding="utf-8"))
        try:
            if self._task.check_mode:
                archive.check()
                diff = [{"prepared": f"{path}: the program of {archive.url}\n"}]
                return {"changed": True, **({"diff": diff} if self._task.diff else {})}
            with tempfile.TemporaryDirectory(dir=constants.DEFAULT_LOCAL_TMP) as folder:
                program = Path(folder) / "program"
                recorded = archive.extract(program)
                changed = archive.program_sum != present
                sent = self._send(program, path, variables) if changed else {}
                return {**sent, "changed": changed, "recorded": recorded}
        except DownloadError as error:
            failure.write_text(str(error), encoding="utf-8")
            raise

    def _send(self, program: Path, path: str, variables: dict[str, Any]) -> dict[str, Any]:
        """Place the program as `ansible.builtin.copy` does: complete or not at all."""
        arguments = {"src": str(program), "dest": path, "mode": "0755", "owner": "root", "group": "root"}
        done = run_action(self, "ansible.legacy.copy", arguments, variables)
        return {key: done[key] for key in ("failed", "msg", "unreachable") if key in done}
