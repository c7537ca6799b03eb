# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Call other plugins from an action plugin, as Ansible calls them."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def lookup(action: Any, name: str) -> Any:
    """Return a lookup for an action."""
    return action._shared_loader_obj.lookup_loader.get(name, loader=action._loader, templar=action._templar)


def secret_lookup(action: Any) -> Any:
    """Return the lookup `tandem.platform.secret` for an action."""
    return lookup(action, "tandem.platform.secret")


def run_action(
    action: Any, name: str, arguments: Mapping[str, Any], variables: dict[str, Any]
) -> dict[str, Any]:
    """Run another action with these arguments for the task of `action`, and return its result."""
    task = action._task.copy()
    task.action, task.args = name, arguments
    other = action._shared_loader_obj.action_loader.get(
        name,
        task=task,
        connection=action._connection,
        play_context=action._play_context,
        loader=action._loader,
        templar=action._templar,
        shared_loader_obj=action._shared_loader_obj,
    )
    result: dict[str, Any] = other.run(task_vars=variables)
    return result
