# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Select an earlier release of a service, on the controller."""

# Ansible ships no type information; everything with types lives in plugin_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import time
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.cache import Cache, default_folder
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.deployer import deployer
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.rollbacks import (
    RollbackError,
    batch,
    select,
)


class ActionModule(ActionBase):
    """Runs on the controller only; needs no connection to a host."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Return the release as `tandem.platform.build_releases` returns built ones."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        _, arguments = self.validate_argument_spec(
            argument_spec={
                "services": {"type": "dict", "required": True},
                "service": {"type": "str", "required": True},
                "release": {"type": "str", "default": ""},
                "hosts": {"type": "dict", "required": True},
            }
        )
        services, name = arguments["services"], arguments["service"]
        if name not in services:
            raise AnsibleActionFail("Set -e service=NAME, one service at a time. Nothing was changed.")
        # A part runs the release of its service.
        service = services[name]["part_of"] or name
        hosts = {host: found[service] for host, found in arguments["hosts"].items() if service in found}
        try:
            target = select(service, arguments["release"], hosts)
        except RollbackError as error:
            raise AnsibleActionFail(f"{error}. Nothing was changed.") from None
        result.update(
            changed=False,
            releases={service: Cache(default_folder()).keep(target.description)},
            service=service,
            serial=batch(services[service]),
            deployment={
                "time": int(time.time()),
                "by": deployer(),
                "commits": {service: target.commit},
                "rejected": {service: target.rejected},
            },
        )
        return result
