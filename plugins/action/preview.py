# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Add, renew or end previews in the records of the hosts, on the controller alone (see modules/preview.py)."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import re
import tempfile
import time
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..plugin_utils.builds import build
from ..plugin_utils.builds.deployer import deployer
from ..plugin_utils.builds.inputs import App
from ..plugin_utils.builds.isolation.sandbox import Sandbox, SandboxError
from ..plugin_utils.builds.sources.boundary import Boundary, BoundaryError
from ..plugin_utils.builds.sources.branches import BranchError, folder_of
from ..plugin_utils.controller.other_plugins import secret_lookup
from ..plugin_utils.derivation.previews import changed, cleaned, ended, service_of
from ..plugin_utils.model.copies import previews
from ..plugin_utils.secrets import recovery_keys
from ..plugin_utils.secrets.private_files import files_of


def app_of(platform: dict[str, Any], preview: previews.Preview) -> dict[str, Any]:
    """Return the app of a preview's original."""
    (app,) = (app for app in platform["apps"] if app["service"] == preview.service)
    return dict(app)


class ActionModule(ActionBase):
    """The action of `tandem.platform.preview`."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Return the new records; nothing is changed on a host."""
        recovery_keys.withdraw()
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        _, arguments = self.validate_argument_spec(
            argument_spec={
                "step": {"type": "str", "choices": ["add", "remove", "clean"], "required": True},
                "records": {"type": "list", "elements": "dict", "required": True},
                "branch": {"type": "str", "default": ""},
                "service": {"type": "str", "default": ""},
                "app": {"type": "path"},
                "days": {"type": "float", "default": 7},
                "trusted": {"type": "bool", "default": False},
                "reads": {"type": "list", "elements": "str"},
            }
        )
        now = time.time()
        known = previews.known(arguments["records"])
        platform = variables["platform"]
        result.update(changed=False, apps={}, names=[])
        if arguments["step"] == "clean":
            result["names"] = ended(known, platform["services"], now)
            self._forget_secrets(result["names"], variables)
            result["records"] = previews.records(cleaned(known, result["names"]).values(), now)
            return result
        branch = arguments["branch"]
        try:
            service = service_of(platform, arguments["service"], known, branch, arguments["step"] == "remove")
            if not service:  # it has expired, or there never was one
                return {**result, "records": previews.records(known.values(), now)}
            expires = int(now + arguments["days"] * previews.DAY) if arguments["step"] == "add" else None
            known, preview = changed(known, platform["services"], service, branch, expires, deployer())
            if expires:
                sandbox = Sandbox.find(platform["secrets_dir"], arguments["reads"], not arguments["trusted"])
                folder = self._folder(platform, preview, arguments["app"], sandbox)
                if sandbox.branch:
                    self._check(platform, preview, folder, sandbox)
                result["apps"] = {preview.name: str(folder.resolve())}
        except (previews.NoPreview, BranchError, BoundaryError, SandboxError, build.ReleaseError) as error:
            raise AnsibleActionFail(f"{previews.as_text(branch)}: {error}. Nothing was changed") from None
        result["names"] = [preview.name]
        result["records"] = previews.records(known.values(), now)
        return result

    def _folder(
        self, platform: dict[str, Any], preview: previews.Preview, given: str | None, sandbox: Sandbox
    ) -> Path:
        """Return the folder with the code. Ansible removes its own folder, which has worktrees, at the end."""
        if given:
            return Path(given).absolute()
        app = app_of(platform, preview)
        if app["source_kind"] not in ("folder", "site"):
            raise BranchError(f"{preview.service} is no folder, but {app['source']}. Next: use --app")
        place = Path(tempfile.mkdtemp(prefix="preview-", dir=constants.DEFAULT_LOCAL_TMP))
        return folder_of(Path(app["source"]), preview.branch, place / "tree", sandbox)

    def _check(
        self, platform: dict[str, Any], preview: previews.Preview, folder: Path, sandbox: Sandbox
    ) -> None:
        """Refuse code that leaves its repository, before anything else reads it."""
        Boundary.of(folder, sandbox.hidden)
        if folder.is_dir():
            kind = "site" if app_of(platform, preview)["source_kind"] == "site" else "folder"
            build.check(App(preview.service, kind, str(folder)), sandbox)

    def _forget_secrets(self, names: list[str], variables: dict[str, Any]) -> None:
        """Remove the secrets of ended previews from the secret store, and so from the next copy on the hosts."""
        if self._task.check_mode:
            return
        store = secret_lookup(self).store(variables)
        for name in names:
            database = name.replace("-", "_")
            own = re.compile(rf"services/{name}(-[^/]+)?/.+|postgres/{database}(_owner)?|redis/{name}/.+")
            for secret in filter(own.fullmatch, files_of(store.directory)):
                store.remove(secret)
