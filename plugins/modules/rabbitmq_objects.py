#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Create exchanges, queues, bindings, policies and users in a RabbitMQ cluster, or remove unused ones."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils.rabbitmq import cli, objects
from ansible_collections.tandem.platform.plugins.module_utils.rabbitmq.api import (
    Api,
    ApiError,
    Unauthorized,
    Unreachable,
    path,
)
from ansible_collections.tandem.platform.plugins.module_utils.rabbitmq.node import CLUSTER_SPEC

DOCUMENTATION = r"""
module: rabbitmq_objects
short_description: Create exchanges, queues, bindings, policies and users in a RabbitMQ cluster
description:
  - Reads all objects from the HTTP API of the node on this host, and imports missing and changed ones in one
    request. Run it on one host of the cluster.
  - With C(remove=false) nothing is removed.
  - With C(remove=true), only removes objects that are not listed. A queue is deleted only if a majority of
    its members reports that it
    is empty, it has no consumers, and no retry will return to it. Others are kept with their
    policies and dead letters, get no new messages, and are reported with the command that deletes them.
  - If an exchange or a queue exists with another type, the task fails with the fix.
options:
  server:
    description: C(port), C(name) of the host in its certificate, and the C(ca) file.
    type: dict
    required: true
  user:
    description: The administrator.
    type: str
    required: true
  password:
    description: Its password.
    type: str
    required: true
  definitions:
    description: File that defines the administrator; it is imported if the password is rejected, for example
      after a change.
    type: str
    required: true
  vhost:
    description: The vhost.
    type: str
    required: true
  exchanges:
    description:
      - Keys C(name) and C(type). An exchange that still has its C(former_type) is replaced; another type is an error.
    type: list
    elements: dict
    required: true
  queues:
    description: Quorum queues. Keys C(name) and C(policy), the definition of the policy of this queue alone.
    type: list
    elements: dict
    required: true
  bindings:
    description: Keys C(exchange), C(queue) and C(routing_key).
    type: list
    elements: dict
    required: true
  users:
    description: The users. Their permissions are regular expressions.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name.
        type: str
        required: true
      password_hash:
        description: Salted hash of its password, as RabbitMQ stores it.
        type: str
        required: true
      configure:
        description: Objects that it may declare and delete.
        type: str
        required: true
      write:
        description: Exchanges to which it may publish.
        type: str
        required: true
      read:
        description: Queues from which it may consume.
        type: str
        required: true
      routing_keys:
        description: Routing keys with which it may publish, as regular expressions by topic exchange.
        type: dict
        default: {}
  own_vhosts:
    description:
      - Virtual hosts in which one user may declare everything. Keys C(name) and C(user), and C(policy), the definition
        of a policy for all their queues that have no other one. Their queues are quorum queues
        unless a client asks for another type. They are never removed, because their queues can hold messages.
    type: list
    elements: dict
    default: []
  remove:
    description: Remove objects that are not listed, instead of creating missing ones.
    type: bool
    default: false
extends_documentation_fragment:
  - tandem.platform.rabbitmq
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Create the objects
  tandem.platform.rabbitmq_objects:
    server: {port: 15671, name: a.example.org, ca: /etc/tandem/tls/ca.pem}
    user: tandem
    password: "{{ password }}"
    definitions: /etc/rabbitmq/definitions.json
    nodes: [rabbit@a.example.org]
    vhost: tandem
    exchanges: [{name: order.created, type: fanout}]
    queues: [{name: "mail:order.created", policy: {max-length: 100000}}]
    bindings: [{exchange: order.created, queue: "mail:order.created", routing_key: ""}]
    users: []
"""

RETURN = r"""
changes:
  description: What was changed, or would be.
  type: list
  elements: str
  returned: always
kept:
  description:
    - Queues that nobody wants and that stay, each with C(queue), C(because) and C(removal_command); virtual hosts have
      C(vhost) instead of C(queue). Retry queues have no command, because they empty by themselves.
  type: list
  elements: dict
  returned: always
"""

FORGET_S = 180  # it changes the members of every queue

SPEC: dict[str, Any] = {
    **CLUSTER_SPEC,
    "server": {"type": "dict", "required": True},
    "user": {"type": "str", "required": True},
    "password": {"type": "str", "required": True, "no_log": True},
    "definitions": {"type": "str", "required": True},
    "vhost": {"type": "str", "required": True},
    "exchanges": {"type": "list", "elements": "dict", "required": True},
    "queues": {"type": "list", "elements": "dict", "required": True},
    "bindings": {"type": "list", "elements": "dict", "required": True},
    "users": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "name": {"type": "str", "required": True},
            "password_hash": {"type": "str", "required": True, "no_log": True},
            "configure": {"type": "str", "required": True},
            "write": {"type": "str", "required": True},
            "read": {"type": "str", "required": True},
            "routing_keys": {"type": "dict", "default": {}},
        },
    },
    "own_vhosts": {"type": "list", "elements": "dict", "default": []},
    "remove": {"type": "bool", "default": False},
}


class Broker:
    """The cluster, through the node on this host."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module = module
        self.vhost: str = module.params["vhost"]
        self.want = objects.wanted(module.params)
        self.changes: list[str] = []
        self.kept: list[dict[str, str]] = []
        self.messages: dict[str, int] = {}

    def connect(self) -> None:
        """Open the API; a password that is new to the cluster is made known first."""
        parameters = self.module.params
        self.api = Api(parameters["server"], parameters["user"], parameters["password"])
        try:
            self.api.get("whoami")
        except Unauthorized:
            if self.module.check_mode:
                self.module.exit_json(changed=True, changes=["password of the administrator"], kept=[])
            cli.run(["rabbitmqctl", "import_definitions", parameters["definitions"]])
            self.changes.append("password of the administrator")

    def look(self) -> objects.Objects:
        """The present objects."""
        definitions = self.definitions = self.api.get("definitions")
        if self.vhost not in {entry["name"] for entry in definitions["vhosts"]}:
            raise ApiError(
                f"the cluster has no vhost {self.vhost}. Next: `rabbitmqctl import_definitions "
                f"{self.module.params['definitions']}` on this host."
            )
        queues = self.api.get("queues", self.vhost)
        self.messages = {entry["name"]: entry.get("messages") or 0 for entry in queues}
        return objects.present(self.vhost, definitions, queues, self.api.get("bindings", self.vhost))

    def check_members(self) -> None:
        """Fail if a responding node is not a member; report members that are not in the inventory."""
        members = {entry["name"]: entry["running"] for entry in self.api.get("nodes")}
        nodes, absent = self.module.params["nodes"], self.module.params["absent"]
        strangers = [name for name in nodes if name not in members and name not in absent]
        if strangers and not self.module.check_mode:  # a check does not join them
            raise ApiError(
                f"{', '.join(strangers)} is not a member of the cluster. Next: run on all hosts, without --limit. If "
                "it does not join, see docs/how-to/rabbitmq.md, 'Reset a node'."
            )
        for name in sorted(set(members) - set(nodes)):
            if members[name]:
                self.module.warn(
                    f"{name} is a cluster member but not in the inventory; stop it, and the next run removes it"
                )
            elif self.module.params["remove"]:
                self.changes.append(f"node {name} was removed from the cluster")
                if not self.module.check_mode:
                    cli.run(["rabbitmqctl", "forget_cluster_node", name], FORGET_S)

    def have(self) -> None:
        """Create missing objects, update changed ones."""
        have = self.look()
        outdated = objects.outdated_exchanges(self.module.params, have)
        have = objects.without_exchanges(have, outdated)
        problems = objects.conflicts(self.want, have)
        if problems:
            raise ApiError("Nothing was changed.\n" + "\n".join(problems))
        definitions, changes = objects.additions(self.vhost, self.want, have)
        self.changes += [f"no exchange {name} of its former type" for name in outdated] + changes
        if definitions and not self.module.check_mode:
            # RabbitMQ stores routing keys of users below their exchange, and imports them before exchanges: it then
            # takes the exchange for an existing one, and does not create it.
            routing_keys = definitions.pop("topic_permissions", [])
            if outdated:
                self.replace_exchanges(outdated, definitions)
            self.api.call("POST", path("definitions"), definitions)
            if routing_keys:
                self.api.call("POST", path("definitions"), {"topic_permissions": routing_keys})
        self.have_vhosts()

    def replace_exchanges(self, names: list[str], definitions: dict[str, list[dict[str, Any]]]) -> None:
        """Delete exchanges, and create them with another type and their bindings a moment later.

        All else is there before. Publishers that wait for confirms, as they must, send again what came in between.
        """
        routing = ("exchanges", "bindings")
        others = {section: entries for section, entries in definitions.items() if section not in routing}
        self.api.call("POST", path("definitions"), others)
        for name in names:
            self.api.delete("exchanges", self.vhost, name)
        self.api.call("POST", path("definitions"), {section: definitions[section] for section in routing})

    def have_vhosts(self) -> None:
        """Create the virtual hosts of services, and give each one's user all rights in it."""
        own = self.module.params["own_vhosts"]
        for name in objects.missing_vhosts(own, self.definitions):
            self.changes.append(f"virtual host {name}")
            if not self.module.check_mode:
                settings = {"description": objects.OWN_VHOST, "default_queue_type": "quorum"}
                self.api.call("PUT", path("vhosts", name), settings)
        for name, user in objects.missing_access(own, self.definitions, self.want.users):
            self.changes.append(f"user {user} may do everything in virtual host {name}")
            if not self.module.check_mode:
                self.api.call("PUT", path("permissions", name, user), objects.EVERYTHING)
        for name, policy in objects.vhost_policies(own, self.definitions):
            self.changes.append(f"policy of virtual host {name}: {policy['definition']}")
            if not self.module.check_mode:
                self.api.call("PUT", path("policies", name, objects.OWN_POLICY), policy)

    def remove(self) -> None:
        """Remove unused objects."""
        have = self.look()
        if objects.outdated_exchanges(self.module.params, have):
            return  # services still need the queues behind them, until `have` replaces them
        left = objects.leftovers(self.want, have, self.module.params["user"])
        retries = objects.retry_queues(have)
        surely_kept = {
            name: objects.holding(name, count, retries)
            for name, count in self.messages.items()
            if name in left.queues and count
        }
        # Delete bindings first, so that no new messages arrive while the queues are checked.
        sources = objects.keep(left, have, left.queues).bindings
        for binding in sources:
            self.unbind(binding)
        reasons = surely_kept | self.ask(left, retries, surely_kept)
        going = objects.keep(left, have, reasons)
        for binding in going.bindings:
            if binding not in sources and binding.queue not in going.queues:
                self.unbind(binding)
        for kind in ("queues", "policies", "exchanges"):
            for name in getattr(going, kind):
                self.delete(kind, name)
        for name in going.users:
            self.delete("users", name)
        self.report(left, going, reasons, retries)

    def ask(
        self, left: objects.Leftovers, retries: dict[str, str | None], kept: dict[str, str]
    ) -> dict[str, str]:
        """Why queues that seem to be empty have to stay."""
        candidates = [name for name in left.queues if name not in kept]
        if not candidates:
            return {}
        relevant = {name: queue for name, queue in retries.items() if queue is None or queue in candidates}
        holdings = cli.holdings(self.vhost, sorted({*candidates, *relevant}))
        return objects.verdicts(candidates, holdings, retries)

    def unbind(self, binding: objects.Binding) -> None:
        """Remove one binding."""
        self.changes.append(f"no {binding}")
        if self.module.check_mode:
            return
        way = ("bindings", self.vhost, "e", binding.exchange, "q", binding.queue)
        for found in self.api.get(*way):
            if found["routing_key"] == binding.routing_key:
                self.api.delete(*way, found["properties_key"])

    def delete(self, kind: str, name: str) -> None:
        """Remove one object."""
        singular = {
            "queues": "queue",
            "exchanges": "exchange",
            "policies": "policy of queue",
            "users": "user",
        }
        self.changes.append(f"no {singular[kind]} {name}")
        if self.module.check_mode:
            return
        place = (kind, name) if kind == "users" else (kind, self.vhost, name)
        self.api.delete(*place)

    def report(
        self,
        left: objects.Leftovers,
        going: objects.Leftovers,
        reasons: dict[str, str],
        retries: dict[str, str | None],
    ) -> None:
        """Report the queues that are kept."""
        for name in left.queues:
            if name in going.queues:
                continue
            if name in retries:  # it empties by itself
                self.kept.append({"queue": name, "because": reasons[name]})
            else:
                command = f"rabbitmqctl delete_queue --vhost {self.vhost} '{name}'"
                because = reasons.get(name, "it takes the dead letters of another one of these")
                self.kept.append({"queue": name, "because": because, "removal_command": command})
        for name in objects.unused_vhosts(self.module.params["own_vhosts"], self.api.get("vhosts")):
            command = f"rabbitmqctl delete_vhost '{name}'"
            self.kept.append(
                {"vhost": name, "because": "its queues can hold messages", "removal_command": command}
            )


def predicted(broker: Broker) -> None:
    """End a check where no broker is yet: everything would be made, nothing removed."""
    if not broker.module.params["remove"]:
        broker.changes += [f"virtual host {entry['name']}" for entry in broker.module.params["own_vhosts"]]
        broker.changes += objects.additions(broker.vhost, broker.want, objects.NOTHING)[1]
    finish(broker)


def finish(broker: Broker) -> None:
    """Report."""
    result: dict[str, Any] = {
        "changed": bool(broker.changes),
        "changes": broker.changes,
        "kept": broker.kept,
    }
    if broker.module._diff and broker.changes:
        result["diff"] = {"prepared": "\n".join(broker.changes) + "\n"}
    broker.module.exit_json(**result)


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    broker = Broker(module)
    try:
        broker.connect()
        broker.check_members()
        if module.params["remove"]:
            broker.remove()
        else:
            broker.have()
    except Unreachable as error:
        if module.check_mode:
            predicted(broker)
        module.fail_json(msg=str(error), changes=broker.changes, kept=[])
    except (ApiError, cli.CliError) as error:
        module.fail_json(msg=str(error), changes=broker.changes, kept=broker.kept)
    finish(broker)


if __name__ == "__main__":
    main()
