# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Restore the secret store from an encrypted copy, on the controller alone (see modules/secret_restore.py)."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..plugin_utils.controller.other_plugins import secret_lookup
from ..plugin_utils.secrets import restoring
from ..plugin_utils.secrets.bucket import Bucket
from ..plugin_utils.secrets.store import SecretError

NO_BUCKET = "the inventory has no S3 store. Next: set platform_backups.s3, or name the disk of a host"


class ActionModule(ActionBase):
    """The action of `tandem.platform.secret_restore`."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Keys are only in files, never in arguments or results."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        _, arguments = self.validate_argument_spec(
            argument_spec={
                "key_file": {"type": "path", "required": True},
                "path": {"type": "path"},
                "s3": {"type": "dict"},
                "s3_key_file": {"type": "path"},
                "at": {"type": "str", "default": ""},
            },
            mutually_exclusive=[("path", "s3_key_file")],
            required_one_of=[("path", "s3_key_file")],
        )
        store, check = secret_lookup(self).store(variables), self._task.check_mode
        try:
            key = _read(arguments["key_file"])
            if arguments["path"]:
                lines = restoring.restore(store, [restoring.on_disk(Path(arguments["path"]))], key, check)
            elif arguments["s3"]:
                bucket = Bucket(arguments["s3"], _read(arguments["s3_key_file"]))
                lines = restoring.restore(store, bucket.copies(arguments["at"]), key, check)
                if not check:
                    # The inventory may name another access key than the copy has.
                    store.put(arguments["s3"]["secret"], bucket.secret_key)
            else:
                raise SecretError(NO_BUCKET)
        except SecretError as error:
            raise AnsibleActionFail(f"{error}. Nothing was changed.") from None
        return {**result, "changed": True, "lines": lines}


def _read(file: str) -> str:
    key = Path(file).read_bytes().decode("utf-8-sig", errors="replace").strip()
    if not key:
        raise SecretError("a key is empty. Next: enter the recovery key, and for an S3 store its secret key")
    return key
