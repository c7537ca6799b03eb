#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Wait until the Postgres cluster is stable, and verify the self-fencing of this node."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import contextlib

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils.postgres import cluster, host
from ansible_collections.tandem.platform.plugins.module_utils.postgres.node import NODE_SPEC, Here

DOCUMENTATION = r"""
module: postgres_settled
short_description: Wait until the Postgres cluster is stable and verify this node's self-fencing
description:
  - Runs on a data node. Stable means one primary and one standby, each healthy and in the state that the monitor
    assigned, priority 50, quorum true, and exactly one streaming standby on the primary.
  - Changes nothing. Fails with the missing conditions after the timeout, or if the node would not stop
    itself.
  - If the stall guard has disabled the standby, or the monitor is not available, it only prints a warning, or waits
    for that, too, with O(complete).
options:
  complete:
    description: Also wait while the stall guard has disabled the standby, or the monitor is not available.
    type: bool
    default: false
extends_documentation_fragment:
  - tandem.platform.postgres
  - tandem.platform.postgres.instance
  - tandem.platform.postgres.node
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Wait until the cluster is at rest
  tandem.platform.postgres_settled:
    name: msk-data1
    port: 5432
    data_directory: /var/lib/postgresql/17/node
    unit: tandem-postgres
    tls: {ca: /etc/tandem/tls/ca.pem, certificate: /etc/x/certificate.pem, key: /etc/x/key.pem}
    monitor: {address: 10.63.0.11, port: 5431}
    nodes: [msk-data1, spb-data1]
"""

RETURN = r"""
states:
  description: Reported state of each node by name; empty when the monitor is not available.
  type: dict
  returned: always
pending_restart:
  description: Settings of this node (or its unit file) that wait for a restart.
  type: list
  elements: str
  returned: always
"""


def wait(here: Here, timeout_s: float) -> list[str]:
    """Wait until nothing is wrong; return what is wrong at the end."""
    last: list[str] = []

    def check() -> bool | None:
        nonlocal last
        try:
            last = here.problems()
        except host.HostError as error:
            last = [str(error)]
        return True if not last else None

    host.wait_for(check, timeout_s)
    return last


def verify(module: AnsibleModule, here: Here) -> tuple[dict[str, str], bool]:
    """Wait for rest; return the states, and whether nodes may restart."""
    try:
        nodes = [] if module.params["complete"] else here.nodes()
    except host.HostError as error:
        module.warn(f"The monitor is not available, so no failover is possible until it is back: {error}")
        return {}, False
    weak = cluster.degraded(nodes)
    if weak is not None:
        module.warn(
            f"The platform runs on one copy: the stall guard disabled {weak.name}. See docs/how-to/postgres.md."
        )
        return dict(cluster.summary(nodes)), False
    wrong = wait(here, module.params["timeout"])
    late = None if module.params["complete"] or not wrong else cluster.catching_up(here.nodes())
    if late is not None:
        module.warn(
            f"The platform runs on one copy until {late.name} has received what it lacks. See docs/how-to/postgres.md."
        )
    elif wrong:
        module.fail_json(
            msg=f"The Postgres cluster is not stable after {module.params['timeout']} s: {'; '.join(wrong)}. "
            "Look at: journalctl -u tandem-postgres -n 50 on the nodes"
        )
    return dict(cluster.summary(here.nodes())), late is None


def postpone(module: AnsibleModule, here: Here) -> list[str]:
    """Report that a restart has to wait for the other node; return that none is due."""
    with contextlib.suppress(host.HostError):  # A node that lacks WAL may not answer yet.
        if pending := here.pending():
            module.warn(
                f"{here.name} has to restart for {', '.join(pending)}. Run again when both nodes work normally."
            )
    return []


def main() -> None:
    """Entry point."""
    spec = NODE_SPEC | {"complete": {"type": "bool", "default": False}}
    module = AnsibleModule(argument_spec=spec, supports_check_mode=True)
    here = Here.from_parameters(module.params)
    try:
        if module.check_mode and not (host.have_driver() and here.ask("select true")):
            module.exit_json(changed=False, states={}, pending_restart=[])
    except host.HostError:
        module.exit_json(changed=False, states={}, pending_restart=[])
    try:
        states, whole = verify(module, here)
        if not here.fence_armed():
            module.fail_json(
                msg=f"{here.name} would not fence itself when it is isolated: its keeper never noted a standby. "
                f"Restart its unit while it is a standby: systemctl restart {here.unit}"
            )
        pending = here.pending() if whole else postpone(module, here)
    except host.HostError as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=False, states=states, pending_restart=pending)


if __name__ == "__main__":
    main()
