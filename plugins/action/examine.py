# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Examine a server: adds what the controller sees, and judges (see modules/examine.py)."""

# Ansible ships no type information; everything with types lives in plugin_utils and module_utils.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import time
from dataclasses import asdict
from typing import Any

from ..module_utils.host.examination import silent
from ..plugin_utils.actions.host_action import HostAction
from ..plugin_utils.review import connections, servers
from ..plugin_utils.review.resolving import resolve


class ActionModule(HostAction):
    """The controller's half of `tandem.platform.examine`."""

    TRANSFERS_FILES = False
    _VALID_ARGS = frozenset({"everything"})

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Return the findings for one host."""
        variables = task_vars or {}
        result: dict[str, Any] = super().run(tmp, variables)
        platform, host, hosts = (
            variables[key] for key in ("platform", "inventory_hostname", "ansible_play_hosts")
        )
        new = [name for name in hosts if variables["hostvars"].raw_get(name)["secret_copy"]["new"]]
        examined = hosts if self._task.args.get("everything") else new
        # The firewalls of the deployed hosts do not know a new one yet.
        peers = connections.peers(host, new if host in new else examined, platform)
        files = platform["views"][host]["server"]["takes_over"] if host in new else {}
        began = time.time()
        answer = self._execute_module(module_args={"files": files, "peers": peers}, task_vars=variables)
        if answer.get("failed"):
            return {**result, **answer}
        facts = answer["facts"]
        found = list(connections.between_hosts(host, peers, facts["silent"]))
        if host in examined:
            found += servers.of_system(host, facts, platform, (began, time.time()))
            found += servers.of_other_software(host, facts, platform) if host in new else ()
            edge = connections.edge(host, platform)
            found += connections.from_users(host, edge[host], silent(edge)[host]) if edge else ()
        edges = [name for name in hosts if name in examined and connections.edge(name, platform)]
        if edges[:1] == [host]:
            wanted = platform["public_addresses"]
            found += connections.of_names(wanted, resolve(wanted))
        return {**result, "changed": False, "findings": [asdict(finding) for finding in found]}
