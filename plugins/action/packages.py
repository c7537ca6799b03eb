# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Install Debian packages: query dpkg on the host, and use apt only if something is missing."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any

from ..plugin_utils.actions.host_action import HostAction
from ..plugin_utils.sections.known_state import known_state

# After the first boot, unattended-upgrades has the lock for some minutes.
LOCK_SECONDS = 900
LOCKED = re.compile(r"Could not get lock|Unable to acquire the dpkg frontend lock|Failed to lock")
WAIT = f"Another program has used apt for {LOCK_SECONDS // 60} minutes. Next: wait until it ends, and run this again."
LOOK = "Next: `apt-get update` and `apt-cache policy` on the host show what its repositories offer."


def with_fresh_lists(install: Callable[[int], dict[str, Any]], valid_for: int) -> dict[str, Any]:
    """Install, and once more with fresh lists when that fails.

    ``install`` takes the seconds for which lists are taken as fresh: a repository may have got the package since.
    """
    done = install(valid_for)
    return install(0) if done.get("failed") and valid_for and not is_locked(done) else done


def is_locked(failure: dict[str, Any]) -> bool:
    """Return whether apt has failed because another program has its lock."""
    return LOCKED.search(f"{failure.get('msg', '')} {failure.get('stderr', '')}") is not None


class ActionModule(HostAction):
    """The controller's half of `tandem.platform.packages`."""

    TRANSFERS_FILES = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Find out what is missing, and install it unless in check mode."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        known = known_state(self._task, task_vars or {})
        names = self._task.args.get("names")
        if isinstance(names, list) and known.has_packages(names):
            result.update(changed=False, missing=[])
            return result
        result.update(self._execute_module(task_vars=task_vars))
        missing = result.get("missing", [])
        if result.get("failed") or not missing:
            return result
        result["changed"] = True
        if self._task.diff:
            result["diff"] = [{"prepared": f"packages to install: {', '.join(missing)}\n"}]
        if self._task.check_mode:
            return result
        known.discard()

        def install(valid_for: int) -> dict[str, Any]:
            arguments = {
                "name": missing,
                "update_cache": True,
                "cache_valid_time": valid_for,
                "install_recommends": False,
                "lock_timeout": LOCK_SECONDS,
                "policy_rc_d": self._task.args.get("policy_rc_d"),
            }
            done: dict[str, Any] = self._execute_module(
                module_name="ansible.builtin.apt", module_args=arguments, task_vars=task_vars
            )
            return done

        installed = with_fresh_lists(install, self._task.args.get("cache_valid_time", 3600))
        if installed.get("failed"):
            fix = WAIT if is_locked(installed) else LOOK
            return {**installed, "missing": missing, "msg": f"{installed.get('msg', '')}. {fix}"}
        result["cache_updated"] = installed.get("cache_updated", False)
        return result
