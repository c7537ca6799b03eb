# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Lock the present digests of images that are named by a tag, on the controller (see modules/image_lock.py)."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..plugin_utils.builds.images import image_locks
from ..plugin_utils.builds.images.images import ImageError
from ..plugin_utils.problems import did_you_mean, listing

SHOWN = len("sha256:") + 12
NO_TAGS = "No service of the catalog names its image by a tag"


def describe(reference: str, former: str, present: str) -> str:
    """Return what has happened to the digest of an image."""
    if former == present:
        return f"{reference} is up to date"
    return f"{reference}: {former[:SHOWN] or 'not locked'} -> {present[:SHOWN]}"


class ActionModule(ActionBase):
    """The action of `tandem.platform.image_lock`."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Ask the registries, and write the lock unless in check mode."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        _, arguments = self.validate_argument_spec(
            argument_spec={
                "apps": {"type": "list", "elements": "dict", "required": True},
                "services": {"type": "list", "elements": "str", "default": []},
            }
        )
        tagged = {app["service"]: app for app in arguments["apps"] if "lock" in app.get("image", {})}
        for name in arguments["services"]:
            if name not in tagged:
                fix = did_you_mean(name, list(tagged), f"name one of {listing(tagged)}")
                raise AnsibleActionFail(
                    f"{name} is no service whose image has a tag. Next: {fix}" if tagged else NO_TAGS
                )
        chosen = [tagged[name] for name in arguments["services"] or tagged]
        if not chosen:
            return {**result, "changed": False, "lines": [NO_TAGS]}
        lock = Path(chosen[0]["image"]["lock"])
        try:
            found = image_locks.update((app["source"] for app in chosen), lock, not self._task.check_mode)
        except ImageError as error:
            raise AnsibleActionFail(f"{lock} was not changed. {error}") from None
        changed = any(former != present for former, present in found.values())
        lines = [describe(reference, *digests) for reference, digests in found.items()]
        if changed and not self._task.check_mode:
            lines.append(f"Next: commit {lock.name}, and run  tandem deploy")
        return {**result, "changed": changed, "lines": lines}
