# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Send missing static files of releases to an edge and install them."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import tarfile
import tempfile
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible_collections.tandem.platform.plugins.module_utils.edge.static_sets import FILES
from ansible_collections.tandem.platform.plugins.module_utils.services import rollback_order
from ansible_collections.tandem.platform.plugins.plugin_utils.actions.bundles import execute_with_bundle
from ansible_collections.tandem.platform.plugins.plugin_utils.actions.host_action import HostAction

MODULE = "tandem.platform.static_files"


def for_rollbacks(wanted: dict[str, str], hostvars: Any, keep: int) -> dict[str, list[str]]:
    """Return by name in `wanted` the releases to which rollbacks return once the wanted one is deployed."""
    deployed = {name: release for name, release in wanted.items() if release}
    states = [hostvars[host].get("host_state") or {} for host in hostvars] if deployed else []
    found = {}
    for name, release in deployed.items():
        hosts = [one for state in states if (one := state.get("releases", {}).get(name.removesuffix(FILES)))]
        # The files come before the release starts, so the running one stays in addition to the next to return to.
        found[name] = sorted(rollback_order.needed(hosts, max(keep, 2), release))
    return found


class ActionModule(HostAction):
    """The controller's half of `tandem.platform.static_files`."""

    TRANSFERS_FILES = True

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Send missing files; most runs send nothing."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        _, arguments = self.validate_argument_spec(
            argument_spec={
                "releases": {"type": "dict", "default": {}},
                "keep": {"type": "int", "default": 3},
            }
        )
        releases = arguments["releases"]
        wanted = {name: release["id"] if release.get("static") else "" for name, release in releases.items()}
        archives = {name: release.get("static") for name, release in releases.items()}
        for name, release in releases.items():
            # A service without a release in this run keeps its files.
            if release.get("has_files") or not release:
                wanted[name + FILES], archives[name + FILES] = release.get("id", ""), release.get("files")
        earlier = [name for name in wanted if wanted[name] and not archives[name]]
        sites = [name for name, release in releases.items() if release.get("site")]
        parameters = {"wanted": wanted, "sites": sites, "earlier": earlier, "keep": arguments["keep"]}
        parameters["needed"] = for_rollbacks(wanted, variables.get("hostvars", {}), arguments["keep"])
        answer = self._execute_module(module_name=MODULE, module_args=parameters, task_vars=variables)
        if answer.get("missing") and not self._task.check_mode and not answer.get("failed"):
            answer = self._place(
                {name: Path(archives[name]) for name in answer["missing"]}, parameters, variables
            )
        answer.pop("missing", None)
        answer.pop("invocation", None)
        result.update(answer)
        return result

    def _place(
        self, archives: dict[str, Path], parameters: dict[str, Any], variables: dict[str, Any]
    ) -> dict[str, Any]:
        with tempfile.TemporaryDirectory(prefix="tandem-static-") as place:
            local = Path(place, "static.tar")
            with tarfile.open(local, "w", format=tarfile.PAX_FORMAT) as bundle:
                for name, archive in archives.items():
                    try:
                        bundle.add(archive, arcname=f"{name}.tar")
                    except FileNotFoundError:
                        raise AnsibleActionFail(
                            f"{archive} is missing in the cache. Next: run again, which creates it"
                        ) from None
            return execute_with_bundle(self, MODULE, parameters, local, variables)
