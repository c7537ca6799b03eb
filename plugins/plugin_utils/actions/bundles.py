# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Send a file together with a module, for action plugins that install missing files."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ..sections import notes


def execute_with_bundle(
    action: Any,
    module: str,
    arguments: dict[str, Any],
    bundle: Path,
    variables: dict[str, Any],
    fetched: Path | None = None,
) -> dict[str, Any]:
    """Copy `bundle` to the host, run `module` there with its path as the argument `bundle`, remove it again.

    With `fetched`, the module writes its answer into the same file, which is copied there if it succeeds.
    `action` is the running `HostAction`; what it offers for this is named with an underscore, and meant for its heirs.
    """
    if not fetched and (result := action.through_channel(module, arguments, variables, bundle)) is not None:
        return dict(result)
    # A later run could not repeat the call: the file is removed.
    notes.spoil()
    action._make_tmp_path()
    shell = action._connection._shell
    remote = action._transfer_file(str(bundle), shell.join_path(shell.tmpdir, bundle.name))
    action._fixup_perms2((shell.tmpdir, remote))
    try:
        answer: dict[str, Any] = action._execute_module(
            module_name=module, module_args={**arguments, "bundle": remote}, task_vars=variables
        )
        if fetched and not answer.get("failed"):
            action._connection.fetch_file(remote, str(fetched))
    finally:
        action._remove_tmp_path(shell.tmpdir)
    return answer
