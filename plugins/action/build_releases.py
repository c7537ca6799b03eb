# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Build releases of the catalog's apps, on the controller."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import time
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.build import (
    ReleaseError,
    common_machine,
    make_all,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.cache import Cache, default_folder
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.deployer import commits, deployer
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.inputs import App
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.isolation.sandbox import HOW, Sandbox
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.rollbacks import active, notice
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.settings import Build, Settings
from ansible_collections.tandem.platform.plugins.plugin_utils.model.project_files import read_text
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.target import Target
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.texts import ENCRYPTED
from ansible_collections.tandem.platform.plugins.plugin_utils.revisions.build_variables import build_variables
from ansible_collections.tandem.platform.plugins.plugin_utils.revisions.revision import RevisionError
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import recovery_keys

KINDS = ("archive", "folder", "wheel", "requirement", "site", "image")
NO_SANDBOX = (
    "Releases were built without a sandbox, so their build scripts could read all that you can: the secrets of the "
    "platform, your environment variables, and your home folder with its keys and passwords. "
    f"Next: {HOW}"
)


def target(app: dict[str, Any], machines: dict[str, list[str]]) -> Target:
    """Return for what an app is built."""
    return Target(app["python"], common_machine(app["service"], machines) or app["machine"])


class ActionModule(ActionBase):
    """Runs on the controller only; needs no connection to a host."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Build missing releases; also in check mode, because only the cache changes."""
        recovery_keys.withdraw()
        result: dict[str, Any] = super().run(tmp, task_vars)
        _, arguments = self.validate_argument_spec(
            argument_spec={
                "apps": {
                    "type": "list",
                    "elements": "dict",
                    "required": True,
                    "options": {
                        "service": {"type": "str", "required": True},
                        "source_kind": {"type": "str", "required": True, "choices": list(KINDS)},
                        "source": {"type": "str", "required": True},
                        "python": {"type": "str", "default": Target.python},
                        "machine": {"type": "str", "default": Target.machine},
                        "image": {"type": "dict", "default": {}},
                        "settings": {"type": "dict", "default": {}},
                    },
                },
                "machines": {"type": "dict", "default": {}},
                "cache": {"type": "path"},
                "secrets_directory": {"type": "path", "default": ""},
                "reads": {"type": "list", "elements": "str"},
                "untrusted": {"type": "list", "elements": "str", "default": []},
                "last_deployments": {"type": "list", "elements": "dict", "default": []},
            }
        )
        folder = Path(arguments["cache"]) if arguments["cache"] else default_folder()
        untrusted = arguments["untrusted"]
        cache = Cache(folder)
        try:
            apps = [
                App(
                    app["service"],
                    app["source_kind"],
                    app["source"],
                    target(app, arguments["machines"].get(app["service"], {})),
                    app["image"],
                    self._settings(app["settings"]),
                )
                for app in arguments["apps"]
            ]
            releases, unprotected = [], False
            for branch in {app.service in untrusted for app in apps}:
                sandbox = Sandbox.find(arguments["secrets_directory"], arguments["reads"], branch)
                made = make_all([app for app in apps if (app.service in untrusted) == branch], cache, sandbox)
                unprotected |= not (branch or sandbox.program) and any(release.built for release in made)
                releases += made
        except (ReleaseError, RevisionError) as error:
            raise AnsibleActionFail(
                f"The releases could not be built; no service was changed.\n{error}"
            ) from None
        result["changed"] = False
        result["built"] = [release.service for release in releases if release.built]
        result["warnings"] = [notice for release in releases for notice in release.notices]
        if unprotected:
            result["warnings"].append(NO_SANDBOX)
        sites = [app.service for app in apps if app.kind == "site"]
        result["releases"] = {
            release.service: {
                "id": release.id,
                "archive": release.archive,
                "static": release.static,
                "site": release.service in sites,
                "plan": release.plan,
                "files": release.files,
                "has_files": bool(release.files),
                "packages": list(release.packages),
            }
            for release in releases
        }
        sources = {app.service: Path(app.source) for app in apps}
        rolled_back = {
            service: rollback
            for service, rollback in active(arguments["last_deployments"]).items()
            if service in sources and result["releases"][service]["id"] in rollback["rejected"]
        }
        for service, rollback in rolled_back.items():
            result["releases"][service] = cache.keep(rollback["description"])
        result["on_hosts"] = [name for name, release in result["releases"].items() if release.get("plan")]
        result["rolled_back"] = {service: notice(service, item) for service, item in rolled_back.items()}
        result["deployment"] = {
            "time": int(time.time()),
            "by": deployer(),
            "commits": commits(sources) | {service: item["commit"] for service, item in rolled_back.items()},
            "rejected": {service: item["rejected"] for service, item in rolled_back.items()},
        }
        return result

    def _settings(self, given: dict[str, Any]) -> Settings:
        """Return the settings of a release, with the variables of its build. Raises `RevisionError`."""
        more: dict[str, Any] = {"build": Build(**given["build"])} if "build" in given else {}
        if sources := given.get("variables"):
            texts = {
                path: read_text(path, self._loader.get_text_file_contents) for path in sources["env_files"]
            }
            encrypted = [path for path in texts if Path(path).read_bytes().startswith(ENCRYPTED)]
            more["variables"] = build_variables(sources, texts, encrypted)
        return Settings(**given | more)
