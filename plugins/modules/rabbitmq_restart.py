#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Restart a RabbitMQ node with outdated settings or packages, if the cluster is healthy."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import contextlib
import subprocess
import time
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils.host import systemd
from ansible_collections.tandem.platform.plugins.module_utils.rabbitmq import cli
from ansible_collections.tandem.platform.plugins.module_utils.rabbitmq.node import NODE_SPEC

DOCUMENTATION = r"""
module: rabbitmq_restart
short_description: Restart a RabbitMQ node that is out of date
description:
  - Compares the hash with which the running node was started with the present one. If they differ, it waits
    until every node runs
    and every queue has one member more online than it needs, moves the leaders of its queues away, restarts, and waits
    for the same again.
  - If that takes longer than 30 seconds, it repairs every node, because RabbitMQ does not recover from a full disk
    automatically.
  - Run it on one host at a time and stop at the first failure; it never restarts a node on which a queue
    depends.
  - If a node is down, it restarts nothing and prints a warning.
  - For a reboot of the host, the steps before and after the restart can run alone.
options:
  step:
    description:
      - C(restart) does all of this if the node is out of date.
      - C(drain) waits, and moves the leaders and the connections away, whether or not it is out of date.
      - C(ready) waits until the node runs and accepts connections, and no queue depends on it.
    type: str
    choices: [restart, drain, ready]
    default: restart
  revision:
    description: Program that prints the hash of the present settings and packages.
    type: str
    required: true
  running:
    description: File with the hash of the running node.
    type: str
    required: true
  repair:
    description: File with the Erlang code that repairs a node after its disk was full.
    type: str
    required: true
  force:
    description: Restart it although it is up to date.
    type: bool
    default: false
  rebalance:
    description: Rebalance the leaders of all queues after the restart. For the last node.
    type: bool
    default: false
extends_documentation_fragment:
  - tandem.platform.rabbitmq
  - tandem.platform.rabbitmq.node
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Restart the node if it is out of date
  tandem.platform.rabbitmq_restart:
    name: rabbit@a.example.org
    nodes: [rabbit@a.example.org, rabbit@b.example.org, rabbit@c.example.org]
    unit: tandem-rabbitmq
    revision: /usr/lib/tandem/rabbitmq/revision
    running: /run/tandem-rabbitmq/revision
    repair: /usr/lib/tandem/rabbitmq/repair.erl
"""

RETURN = r"""
restarted:
  description: Whether the node was restarted.
  type: bool
  returned: always
"""

SPEC = {
    **NODE_SPEC,
    "step": {"type": "str", "choices": ["restart", "drain", "ready"], "default": "restart"},
    "revision": {"type": "str", "required": True},
    "running": {"type": "str", "required": True},
    "repair": {"type": "str", "required": True},
    "force": {"type": "bool", "default": False},
    "rebalance": {"type": "bool", "default": False},
}

HEALTHY_SECONDS = 30  # in which a healthy cluster is ready for the next restart
DRAINED = "rabbit_maintenance:is_being_drained_local_read(node())."
RESTART_SECONDS = 5  # in which a node that is told to restart has stopped


class Restart:
    """One node's restart."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module = module
        self.unit = f"{module.params['unit']}.service"
        self.timeout_s: int = module.params["timeout"]

    def due(self) -> bool:
        """Whether the node runs, and with something else than is there (or was asked to be restarted)."""
        running = Path(self.module.params["running"])
        if not running.exists():
            return False
        if self.module.params["force"]:
            return True
        done = subprocess.run([self.module.params["revision"]], capture_output=True, text=True, check=True)
        return done.stdout != running.read_text(encoding="utf-8")

    def command(self, *words: str) -> str:
        """Return the output of a command that may be repeated; raises CliError.

        The node may not listen yet. It also ends a handshake after 7 s, which a host that has just booted can need.
        """
        end = time.monotonic() + self.timeout_s
        while True:
            try:
                return cli.run(words, self.timeout_s + 30)
            except cli.Unreachable:
                if time.monotonic() > end:
                    raise
            time.sleep(1)

    def lacking(self) -> list[str]:
        """Return the nodes that do not run."""
        try:
            running = cli.cluster_of(self.module.params["name"]).running
        except cli.CliError:
            return [self.module.params["name"]]
        return [name for name in self.module.params["nodes"] if name not in running]

    def wait(self, timeout_s: int) -> None:
        """Wait until every node runs and no queue depends on one of them; raises CliError."""
        end = time.monotonic() + timeout_s
        while lacking := self.lacking():
            if time.monotonic() > end:
                raise cli.CliError(f"{', '.join(lacking)} does not run")
            time.sleep(1)
        words = ["rabbitmq-upgrade", "await_online_quorum_plus_one", "--timeout", str(timeout_s)]
        cli.run(words, timeout_s + 30)

    def repair(self) -> None:
        """Repair what a full disk has left behind, on every node that runs."""
        for name in self.module.params["nodes"]:
            words = ["rabbitmqctl", "--silent", "--node", name, "eval_file", self.module.params["repair"]]
            with contextlib.suppress(cli.CliError):
                if "node_restarts" in cli.run(words, self.timeout_s):
                    time.sleep(RESTART_SECONDS)

    def gate(self) -> None:
        """Wait until no queue depends on this node, and repair the nodes if that takes long; raises CliError."""
        try:
            self.wait(HEALTHY_SECONDS)
        except cli.CliError:
            self.repair()
            self.wait(self.timeout_s)

    def drain(self) -> bool:
        """Wait until no queue depends on this node, and move leaders and connections away; raises CliError."""
        self.gate()
        self.command("rabbitmq-upgrade", "drain")
        return True

    def ready(self) -> bool:
        """Wait as after a restart; return whether the node was still drained by an interrupted run."""
        self.command("rabbitmqctl", "await_startup", "--timeout", str(self.timeout_s))
        drained = "true" in self.command("rabbitmqctl", "--silent", "eval", DRAINED)
        if drained:
            self.command("rabbitmq-upgrade", "revive")
        self.gate()
        self.rebalance()
        return drained

    def rebalance(self) -> None:
        """Distribute the leaders of all queues, if this is the last node."""
        if self.module.params["rebalance"]:
            self.command("rabbitmq-queues", "rebalance", "quorum")

    def restart(self) -> None:
        """Move the leaders away, restart, wait."""
        self.drain()
        for words in (["daemon-reload"], ["restart", "tandem-epmd.service", self.unit]):
            done = systemd.run(words)
            if done.returncode != 0:
                found = systemd.show([self.unit])[self.unit]
                raise cli.CliError(systemd.describe(self.unit, found))
        self.ready()


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    task = Restart(module)
    name = module.params["name"]
    if module.params["step"] != "restart":
        run_step = {"drain": task.drain, "ready": task.ready}[module.params["step"]]
        try:
            changed = not module.check_mode and run_step()
        except cli.CliError as error:
            module.fail_json(msg=f"{name}: {error}\nNext: correct the cause and run again.")
        module.exit_json(changed=changed, restarted=False)
    if not task.due():
        module.exit_json(changed=False, restarted=False)
    if module.params["absent"]:
        module.warn(f"{name} waits for a restart; it is not restarted while another node is missing")
        module.exit_json(changed=False, restarted=False)
    if module.check_mode:
        module.exit_json(changed=True, restarted=False)
    try:
        task.restart()
    except (cli.CliError, systemd.UnitError) as error:
        module.fail_json(
            msg=f"{name} waits for a restart, but {error}\nThe nodes after it were left as they are. "
            "Next: correct the cause and run again."
        )
    module.exit_json(changed=True, restarted=True)


if __name__ == "__main__":
    main()
