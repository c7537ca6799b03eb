#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Create the databases and roles of services on the primary, with least privilege, and run their init scripts once."""

# Ansible ships no type information; everything with types lives in module_utils.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.tandem.platform.plugins.module_utils.postgres import (
    databases,
    extensions,
    host,
    init_scripts,
    metrics,
)
from ansible_collections.tandem.platform.plugins.module_utils.postgres.leases import (
    member_steps,
    policy_steps,
)
from ansible_collections.tandem.platform.plugins.module_utils.postgres.node import WRITABLE_SQL
from ansible_collections.tandem.platform.plugins.module_utils.postgres.timers import timer_steps

DOCUMENTATION = r"""
module: postgres_databases
short_description: Create the databases and roles of services on the primary
description:
  - Runs on every data node and changes only the primary.
  - Each database gets an owner role (for migrations) and a runtime role that may read and write rows of the
    owner's tables. Both can log in, with passwords that are compared and set as SCRAM verifiers only. No other role may
    connect.
  - Init scripts run once, as the owner, each in one transaction together with its record (schema C(tandem)).
    One that is empty, or a dump without its end, is refused.
  - Each database also has the tables for the leases of timers; the runtime role may use them.
  - Extensions are created before the init scripts. Nobody needs to be a superuser for them.
  - Nothing is ever removed. Databases that are not listed are reported with the command that would remove them.
  - The role of the exporters may read only the length of the outbox and the holders of leases.
  - Also creates the stall guard's role, and revokes unneeded permissions of the monitor's health check role.
options:
  databases:
    description:
      - The databases. Keys C(name), C(owner), C(runtime), C(connection_limit) of the runtime role (null for none) and
        C(init), paths of scripts as in O(scripts). The platform's database of leases has C(members), further roles
        with their connection limits, each of which reaches only the lease of its entry. C(extensions) are mappings with
        C(name) and C(package), the Debian package or an empty text. With C(as_owner), the runtime role acts as the
        owner. Several databases can have the same roles.
    type: list
    elements: dict
    required: true
  passwords:
    description: Password of each role by name.
    type: dict
    required: true
  temporary_passwords:
    description:
      - While passwords are changed, the new one of each role by name. A second role with this password, whose name ends
        with C(.next), acts as the first one. It is dropped when there is no password, or an empty one.
    type: dict
  scripts:
    description: Content of each init script or dump by path, as the lookup C(tandem.platform.init_script) returns it.
    type: dict
    default: {}
  absent:
    description: Nodes that may lack new packages. Extensions that need one are not created meanwhile.
    type: list
    elements: str
    default: []
  port:
    description: Port of this node's Postgres.
    type: int
    default: 5432
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Create the databases
  tandem.platform.postgres_databases:
    databases:
      - {name: users, owner: users_owner, runtime: users, connection_limit: 20, init: []}
    passwords: "{{ users_passwords }}"
"""

RETURN = r"""
changes:
  description: What was changed, or would be.
  type: list
  elements: str
  returned: always
left:
  description: Databases that are not listed, each with C(database), C(size) and C(removal_command).
  type: list
  elements: dict
  returned: always
left_extensions:
  description: Commands that drop extensions which the platform has created and O(databases) no longer has.
  type: list
  elements: str
  returned: on the primary
writable:
  description: Whether this node takes writes.
  type: bool
  returned: always
"""

SPEC = {
    "databases": {"type": "list", "elements": "dict", "required": True},
    "passwords": {"type": "dict", "required": True, "no_log": True},
    "temporary_passwords": {"type": "dict", "no_log": True},
    "scripts": {"type": "dict", "default": {}, "no_log": True},
    "absent": {"type": "list", "elements": "str", "default": []},
    "port": {"type": "int", "default": 5432},
}


class Databases:
    """The databases of one cluster, reached on its primary."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module = module
        self.wanted: list[dict[str, Any]] = module.params["databases"]
        self.changes: list[str] = []
        self.left_extensions: list[str] = []
        self.connection = self.open("postgres")

    def open(self, database: str) -> Any:
        """Connection to a database of this node."""
        return host.connect(host.local_dsn(self.module.params["port"], database), limit_ms=60_000)

    def ask(self, sql: str, arguments: Sequence[Any] = ()) -> list[tuple[Any, ...]]:
        """Rows from the database postgres."""
        return host.query(self.connection, sql, arguments)

    def apply(self, connection: Any, steps: list[databases.Step]) -> None:
        """Note the steps, and do them unless in check mode."""
        for step in steps:
            self.changes.append(step.what)
            for statement in step.statements:
                if not self.module.check_mode:
                    host.query(connection, statement.replace("%", "%%"))

    def exists(self, sql: str, wanted: str) -> bool:
        """Whether the catalog has a row for a name."""
        return bool(self.ask(sql, (wanted,)))

    def have_all(self) -> None:
        """Roles of the cluster, then each database with its roles."""
        self.apply(self.connection, databases.cluster_steps(self.ask))
        self.apply(self.connection, metrics.role_steps(self.ask))
        self.apply(self.connection, databases.exporter_steps(self.ask))
        self.apply(self.connection, databases.balancer_steps(self.ask))
        for database in self.wanted:
            self.have(database)

    def have(self, wanted: dict[str, Any]) -> None:
        """One database: roles, database, what is inside, scripts."""
        database, owner, runtime = wanted["name"], wanted["owner"], wanted["runtime"]
        limit = wanted.get("connection_limit")
        passwords = self.module.params["passwords"]
        self.apply(
            self.connection,
            databases.role_steps(self.ask, owner, passwords[owner], databases.OWNER_CONNECTIONS),
        )
        limit = -1 if limit is None else int(limit)
        self.apply(self.connection, databases.role_steps(self.ask, runtime, passwords[runtime], limit))
        as_owner = bool(wanted.get("as_owner"))
        self.apply(self.connection, databases.acting_steps(self.ask, runtime, owner, as_owner))
        self.have_temporary(runtime, limit, owner if as_owner else "")
        known = self.exists("select 1 from pg_roles where rolname = %s", runtime)
        self.apply(self.connection, databases.database_steps(self.ask, database, owner, runtime, known))
        members = wanted.get("members")
        if members is not None:
            self.apply(self.connection, member_steps(self.ask, runtime, members, passwords))
            for role, connections in members.items():
                self.have_temporary(role, connections)
        if self.module.check_mode and not (
            known and self.exists("select 1 from pg_database where datname = %s", database)
        ):
            self.changes += [
                f"extension {item['name']} in {database}" for item in wanted.get("extensions") or []
            ]
            self.changes += [
                f"init script {databases.base(path)} in {database}" for path in wanted.get("init") or []
            ]
            return
        inside = self.open(database)
        try:

            def ask(sql: str, given: Sequence[Any]) -> list[tuple[Any, ...]]:
                return host.query(inside, sql, given)

            self.apply(inside, databases.inside_steps(ask, database, owner, runtime))
            self.apply(inside, databases.object_steps(ask, owner, runtime))
            self.apply(inside, timer_steps(ask, database, runtime))
            if members is not None:
                self.apply(inside, policy_steps(ask))
            if self.exists("select 1 from pg_roles where rolname = %s", databases.METRICS_ROLE):
                self.apply(inside, metrics.inside_steps(ask, database, owner))
            self.have_extensions(ask, inside, database, owner, wanted.get("extensions") or [])
            self.run_scripts(inside, database, owner, runtime, wanted.get("init") or [])
        finally:
            inside.close()

    def have_temporary(self, role: str, connections: int, acts_as: str = "") -> None:
        """Create or drop the second role that logs in while the password of this one is changed."""
        password = (self.module.params.get("temporary_passwords") or {}).get(role, "")
        self.apply(self.connection, databases.temporary_steps(self.ask, role, password, connections, acts_as))

    def have_extensions(
        self, ask: databases.Ask, inside: Any, database: str, owner: str, wanted: list[dict[str, str]]
    ) -> None:
        """Create missing extensions, and note them. Raises `extensions.Refused`."""
        present = {row[0] for row in ask(extensions.PRESENT_SQL, ())}
        for extension, package in ((item["name"], item["package"]) for item in wanted):
            if extension in present:
                continue
            self.changes.append(f"extension {extension} in {database}")
            if self.module.check_mode:
                continue
            if package and self.module.params["absent"]:
                nodes = " and ".join(self.module.params["absent"])
                raise extensions.Refused(
                    f"The extension {extension} of {database} needs the package {package} on both database hosts, and "
                    f"this run excludes {nodes}. Run it again with all of them"
                )
            how = extensions.creation(ask, database, extension)
            if how.as_owner:
                session = host.connect(host.local_dsn(self.module.params["port"], database, owner), 60_000)
                try:
                    host.query(session, how.statement)
                finally:
                    session.close()
            else:
                host.query(inside, how.statement)
            host.query(inside, extensions.NOTES)
            host.query(
                inside, "insert into tandem.extensions values (%s) on conflict do nothing", (extension,)
            )
        self.left_extensions += [
            f"sudo -u postgres psql -d {database} -c 'drop extension {databases.name(extension)}'"
            for extension in extensions.left(ask, [item["name"] for item in wanted])
        ]

    def run_scripts(self, inside: Any, database: str, owner: str, runtime: str, paths: list[str]) -> None:
        """Run the scripts that never ran here."""
        scripts: dict[str, str] = self.module.params["scripts"]
        noted = host.query(inside, "select to_regclass('tandem.init_scripts') is not null")[0][0]
        done = dict(host.query(inside, "select name, sha256 from tandem.init_scripts")) if noted else {}
        todo, changed = databases.script_plan(done, paths, scripts)
        for changed_name in changed:
            state = "was empty when" if done[changed_name] == databases.digest("") else "changed since"
            self.module.warn(
                f"init script {changed_name} {state} it ran in {database}; "
                "it is not run again. To run it, rename it (docs/how-to/postgres.md#load-a-dump)"
            )
        for path in todo:
            init_scripts.check(database, databases.base(path), scripts[path])
        for path in todo:
            self.changes.append(f"init script {databases.base(path)} in {database}")
            if not self.module.check_mode:
                for statement in databases.note_statements(owner):
                    host.query(inside, statement)
                target = init_scripts.Target(database, owner, runtime, self.module.params["port"])
                if left_out := init_scripts.run(target, databases.base(path), scripts[path]):
                    self.module.warn(
                        f"{database} is without these objects of {databases.base(path)}, which only a superuser "
                        f"can create: {', '.join(left_out)}"
                    )


def takes_writes(module: AnsibleModule) -> bool | None:
    """Whether this node takes writes; None when it can't be asked."""
    try:
        return bool(host.ask(host.local_dsn(module.params["port"]), WRITABLE_SQL)[0][0])
    except host.HostError:
        return None


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    writable = takes_writes(module)
    if writable is None and module.check_mode:
        expected = [f"database {database['name']}" for database in module.params["databases"]]
        module.exit_json(changed=bool(expected), changes=expected, left=[], writable=False)
    if writable is None:
        module.warn("Postgres does not answer on this node")
    if not writable:
        module.exit_json(changed=False, changes=[], left=[], writable=False)
    try:
        task = Databases(module)
        task.have_all()
        names, owners = ([database[key] for database in task.wanted] for key in ("name", "owner"))
        left = databases.left_over(task.ask, names, owners)
    except (extensions.Refused, host.HostError, ValueError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(
        changed=bool(task.changes),
        changes=task.changes,
        left=left,
        left_extensions=task.left_extensions,
        writable=True,
    )


if __name__ == "__main__":
    main()
