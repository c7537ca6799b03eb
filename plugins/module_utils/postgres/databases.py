# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Databases and roles of services: the present state, missing objects, and the statements that create them."""

from __future__ import annotations

import hashlib
import re
import shlex
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.tandem.platform.plugins.module_utils.postgres import scram

Ask = Callable[[str, Sequence[Any]], list[tuple[Any, ...]]]

OWNER_CONNECTIONS = 5  # migrations, and a human
HEALTH_ROLE = "pgautofailover_monitor"
GUARD_ROLE = "tandem_guard"
METRICS_ROLE = "tandem_metrics"
EXPORTER_ROLE = "tandem_exporter"
BALANCER_ROLE = "tandem_haproxy"


@dataclass(frozen=True)
class Step:
    """One thing to change: `what` for the user, `statements` for Postgres (never a password, only its verifier)."""

    what: str
    statements: tuple[str, ...]


def name(identifier: str) -> str:
    """An identifier as SQL."""
    return '"' + identifier.replace('"', '""') + '"'


def text(value: str) -> str:
    """A string as SQL."""
    return "'" + value.replace("'", "''") + "'"


# --- roles -----------------------------------------------------------------------------------------------------------

ROLE_SQL = """
select rolcanlogin and not (rolsuper or rolcreaterole or rolcreatedb or rolreplication or rolbypassrls),
       rolconnlimit, rolpassword from pg_authid where rolname = %s"""


def role_steps(ask: Ask, role: str, password: str, connections: int) -> list[Step]:
    """Create a role that may only log in, with this password and limit."""
    rows = ask(ROLE_SQL, (role,))
    if not rows:
        verifier = text(scram.make_verifier(password))
        made = f"create role {name(role)} login connection limit {connections} password {verifier}"
        return [Step(f"role {role}", (made,))]
    plain, limit, verifier = rows[0]
    steps = []
    if not plain:
        only = "login nosuperuser nocreaterole nocreatedb noreplication nobypassrls"
        steps.append(Step(f"privileges of role {role}", (f"alter role {name(role)} {only}",)))
    if limit != connections:
        limited = f"alter role {name(role)} connection limit {connections}"
        steps.append(Step(f"connection limit of role {role}", (limited,)))
    if not scram.matches(verifier, password):
        changed = f"alter role {name(role)} password {text(scram.make_verifier(password))}"
        steps.append(Step(f"password of role {role}", (changed,)))
    return steps


TEMPORARY = ".next"  # as in plugin_utils/secrets/rotation.py
ACTS_SQL = """
select exists (select from pg_auth_members g join pg_roles r on r.oid = g.roleid
               where g.member = m.oid and r.rolname = %s)
   and exists (select from pg_db_role_setting s where s.setrole = m.oid and %s = any (s.setconfig))
from pg_roles m where m.rolname = %s"""


def acting_steps(ask: Ask, login: str, role: str, wanted: bool) -> list[Step]:
    """Let the sessions of `login` act as another role, which then owns what they create; or end that."""
    rows = ask(ACTS_SQL, (role, f"role={role}", login))
    if bool(rows and rows[0][0]) == wanted:
        return []
    if wanted:
        acts = (f"grant {name(role)} to {name(login)}", f"alter role {name(login)} set role to {text(role)}")
        return [Step(f"role {login} acts as {role}", acts)]
    itself = (f"alter role {name(login)} reset role", f"revoke {name(role)} from {name(login)}")
    return [Step(f"role {login} no longer acts as {role}", itself)]


def temporary_steps(ask: Ask, role: str, password: str, connections: int, acts_as: str = "") -> list[Step]:
    """Create a second role that acts as this one, while its password is changed; without a password, drop it.

    `acts_as`: the role as which the first one acts, if any.
    """
    login = role + TEMPORARY
    rows = ask(ACTS_SQL, (role, f"role={acts_as or role}", login))
    if not password:
        return [Step(f"no role {login}", (f"drop role {name(login)}",))] if rows else []
    steps = role_steps(ask, login, password, connections)
    if not rows or not rows[0][0]:
        acts = f"alter role {name(login)} set role to {text(acts_as or role)}"
        steps.append(Step(f"role {login} acts as {role}", (f"grant {name(role)} to {name(login)}", acts)))
    # Postgres applies only the settings of the role that logs in.
    wanted, present = settings(ask, role), settings(ask, login)
    changes = [
        setting_statement(login, database, setting, wanted.get((database, setting)))
        for database, setting in sorted({*wanted, *present})
        if wanted.get((database, setting)) != present.get((database, setting))
    ]
    if changes:
        steps.append(Step(f"settings of role {login}", tuple(changes)))
    return steps


SETTINGS_SQL = """
select coalesce(datname::text, ''), unnest(setconfig)
from pg_db_role_setting left join pg_database d on d.oid = setdatabase left join pg_roles r on r.oid = setrole
where coalesce(rolname::text, '') = %s"""
# Postgres stores their items as identifiers. As one string, they would be one item.
LISTS = ("local_preload_libraries", "search_path", "session_preload_libraries", "temp_tablespaces")


def settings(ask: Ask, role: str) -> dict[tuple[str, str], str]:
    """Return the settings of a role by database and name, except `role`. An empty role or database stands for all."""
    rows = ((database, *line.split("=", 1)) for database, line in ask(SETTINGS_SQL, (role,)))
    return {(database, setting): value for database, setting, value in rows if setting != "role"}


def setting_statement(role: str, database: str, setting: str, value: str | None) -> str:
    """Return the statement that stores a value of `settings`; None removes it."""
    whose = (
        f"alter role {name(role) if role else 'all'}{f' in database {name(database)}' if database else ''}"
    )
    if value is None:
        return f"{whose} reset {name(setting)}"
    items = [value]
    if setting in LISTS:
        found = re.findall(r'"((?:[^"]|"")*)"|([^,\s]+)', value)
        items = [quoted.replace('""', '"') or bare.lower() for quoted, bare in found] or [""]
    return f"{whose} set {name(setting)} to {', '.join(map(text, items))}"


def cluster_steps(ask: Ask) -> list[Step]:
    """Roles of the cluster itself: the stall guard may look, the monitor's health check may do nothing."""
    steps = []
    if not ask("select 1 from pg_roles where rolname = %s", (GUARD_ROLE,)):
        made = f"create role {GUARD_ROLE} login connection limit 5"
        steps.append(Step(f"role {GUARD_ROLE}", (made, f"grant pg_monitor to {GUARD_ROLE}")))
    rows = ask(
        "select rolpassword is null and not rolsuper and not rolreplication from pg_authid where rolname = %s",
        (HEALTH_ROLE,),
    )
    if rows and not rows[0][0]:
        # It logs in by the monitor's certificate; its password is a constant that everybody knows.
        bare = f"alter role {HEALTH_ROLE} nosuperuser noreplication nocreatedb nocreaterole password null"
        steps.append(Step(f"role {HEALTH_ROLE}", (bare,)))
    if not ask("select 1 where pg_has_role(to_regrole(%s), 'pg_checkpoint', 'usage')", (GUARD_ROLE,)):
        # A planned switchover has both nodes write a checkpoint first.
        steps.append(Step(f"role {GUARD_ROLE} may checkpoint", (f"grant pg_checkpoint to {GUARD_ROLE}",)))
    public = ask("select has_database_privilege('public', 'postgres', 'connect, temporary')", ())
    if public[0][0]:
        steps.append(
            Step(
                "privileges on database postgres",
                (
                    "revoke all on database postgres from public",
                    f"grant connect on database postgres to {GUARD_ROLE}, {HEALTH_ROLE}",
                ),
            )
        )
    return steps


def exporter_steps(ask: Ask) -> list[Step]:
    """The role of the exporter on each node: it has no password, and reads statistics, no table of a service."""
    rows = ask(
        "select pg_has_role(oid, 'pg_monitor', 'usage'), has_database_privilege(oid, 'postgres', 'connect')"
        " from pg_roles where rolname = %s",
        (EXPORTER_ROLE,),
    )
    monitors, connects = rows[0] if rows else (False, False)
    steps = []
    if not rows:
        made = f"create role {EXPORTER_ROLE} login connection limit 5"
        steps.append(Step(f"role {EXPORTER_ROLE}", (made,)))
    if not monitors:
        granted = f"grant pg_monitor to {EXPORTER_ROLE}"
        steps.append(Step(f"role {EXPORTER_ROLE} may read statistics", (granted,)))
    if not connects:
        granted = f"grant connect on database postgres to {EXPORTER_ROLE}"
        steps.append(Step(f"role {EXPORTER_ROLE} may connect to postgres", (granted,)))
    return steps


def balancer_steps(ask: Ask) -> list[Step]:
    """The role with which HAProxy asks which node is the primary: it may only connect."""
    rows = ask(
        "select has_database_privilege(oid, 'postgres', 'connect') from pg_roles where rolname = %s",
        (BALANCER_ROLE,),
    )
    steps = []
    if not rows:
        # HAProxy ends the session on a standby with a reset, which would be a line in the log every second.
        made = (
            f"create role {BALANCER_ROLE} login",
            f"alter role {BALANCER_ROLE} set log_min_messages = fatal",
        )
        steps.append(Step(f"role {BALANCER_ROLE}", made))
    if not rows or not rows[0][0]:
        granted = f"grant connect on database postgres to {BALANCER_ROLE}"
        steps.append(Step(f"role {BALANCER_ROLE} may connect to postgres", (granted,)))
    return steps


# --- databases -------------------------------------------------------------------------------------------------------

DATABASE_SQL = """
select pg_get_userbyid(datdba),
       (select count(*) from aclexplode(coalesce(datacl, acldefault('d', datdba))) where grantee = 0)::int,
       has_database_privilege(%s, oid, 'connect')
from pg_database where datname = %s"""


def database_steps(ask: Ask, database: str, owner: str, runtime: str, runtime_exists: bool) -> list[Step]:
    """Create the database, which only its owner role and the runtime role can access."""
    limits = (
        f"revoke all on database {name(database)} from public",
        f"grant connect on database {name(database)} to {name(runtime)}",
    )
    # A role that does not exist yet can't be asked about; it gets everything with the database.
    rows = ask(DATABASE_SQL, (runtime if runtime_exists else "postgres", database))
    if not rows:
        made = f"create database {name(database)} owner {name(owner)} template template0 encoding 'UTF8'"
        return [Step(f"database {database}", (made, *limits))]
    steps = []
    current_owner, public, connects = rows[0]
    if current_owner != owner:
        given = f"alter database {name(database)} owner to {name(owner)}"
        steps.append(Step(f"owner of database {database}", (given,)))
    if public or not connects or not runtime_exists:
        steps.append(Step(f"privileges on database {database}", limits))
    return steps


INSIDE_SQL = """
select to_regclass('tandem.init_scripts') is not null
         and (select pg_get_userbyid(nspowner) = current_user from pg_namespace where nspname = 'tandem'),
       has_schema_privilege(%(runtime)s, 'public', 'usage'),
       has_schema_privilege('public', 'public', 'usage'),
       has_schema_privilege(%(owner)s, 'public', 'create'),
       (select count(*) from pg_default_acl d, aclexplode(d.defaclacl) a
        where d.defaclrole = (select oid from pg_roles where rolname = %(owner)s)
          and d.defaclnamespace = 'public'::regnamespace
          and a.grantee = (select oid from pg_roles where rolname = %(runtime)s)
          and (d.defaclobjtype, a.privilege_type) in (
            ('r', 'SELECT'), ('r', 'INSERT'), ('r', 'UPDATE'), ('r', 'DELETE'),
            ('S', 'USAGE'), ('S', 'SELECT'), ('S', 'UPDATE'), ('f', 'EXECUTE')))::int,
       (select count(*) from pg_default_acl d, aclexplode(d.defaclacl) a
        where d.defaclrole = (select oid from pg_roles where rolname = %(owner)s) and d.defaclnamespace = 0
          and d.defaclobjtype = 'f' and a.grantee = 0)::int
         + (select count(*) from pg_roles r where rolname = %(owner)s and not exists (
              select from pg_default_acl d
              where d.defaclrole = r.oid and d.defaclnamespace = 0 and d.defaclobjtype = 'f'))::int
"""
DEFAULT_PRIVILEGES = 8

# One statement, which fails if the database's owner has created a schema of this name.
MARKERS = (
    "create schema tandem create table init_scripts"
    " (name text primary key, sha256 text not null, run_at timestamptz not null default now())",
    "comment on schema tandem is 'Notes of the Tandem platform; not the service''s'",
)


def inside_steps(ask: Ask, database: str, owner: str, runtime: str) -> list[Step]:
    """Inside the database: the platform's schema, and the default privileges of the runtime role."""
    rows = ask(INSIDE_SQL, {"owner": owner, "runtime": runtime})  # type: ignore[arg-type]
    markers, usage, public, create, granted, functions = rows[0]
    steps = []
    if not markers:
        steps.append(Step(f"notes in database {database}", MARKERS))
    if public or not usage or not create:
        steps.append(
            Step(
                f"privileges on schema public of {database}",
                (
                    "revoke all on schema public from public",
                    f"grant all on schema public to {name(owner)}",
                    f"grant usage on schema public to {name(runtime)}",
                ),
            )
        )
    if granted != DEFAULT_PRIVILEGES or functions:
        always = f"alter default privileges for role {name(owner)}"
        here = f"{always} in schema public"
        to = f"to {name(runtime)}"
        steps.append(
            Step(
                f"default privileges in {database}",
                (
                    f"{always} revoke execute on functions from public",
                    f"{here} grant select, insert, update, delete on tables {to}",
                    f"{here} grant usage, select, update on sequences {to}",
                    f"{here} grant execute on functions {to}",
                ),
            )
        )
    return steps


OBJECT_PRIVILEGES = {
    "table": "select, insert, update, delete",
    "sequence": "usage, select, update",
    "routine": "execute",
}
# Objects of the owner on which the runtime role lacks a privilege. Default privileges are for later objects only.
OBJECTS_SQL = """
with owned as (select oid from pg_roles where rolname = %(owner)s)
select 'table', 'public.' || quote_ident(relname) from pg_class c
where relnamespace = 'public'::regnamespace and relkind in ('r', 'p', 'v', 'm', 'f')
  and relowner = (select oid from owned)
  and not (has_table_privilege(%(runtime)s, c.oid, 'select') and has_table_privilege(%(runtime)s, c.oid, 'insert')
    and has_table_privilege(%(runtime)s, c.oid, 'update') and has_table_privilege(%(runtime)s, c.oid, 'delete'))
union all
select 'sequence', 'public.' || quote_ident(relname) from pg_class c
where relnamespace = 'public'::regnamespace and relkind = 'S' and relowner = (select oid from owned)
  and not (has_sequence_privilege(%(runtime)s, c.oid, 'usage')
    and has_sequence_privilege(%(runtime)s, c.oid, 'select')
    and has_sequence_privilege(%(runtime)s, c.oid, 'update'))
union all
select 'routine', p.oid::regprocedure::text from pg_proc p
where pronamespace = 'public'::regnamespace and proowner = (select oid from owned)
  and not has_function_privilege(%(runtime)s, p.oid, 'execute')
order by 1, 2"""


def object_steps(ask: Ask, owner: str, runtime: str) -> list[Step]:
    """Inside the database: restore what the runtime role may do with the objects that exist."""
    rows = ask(OBJECTS_SQL, {"owner": owner, "runtime": runtime})  # type: ignore[arg-type]
    return [
        Step(
            f"privileges of role {runtime} on {kind} {target}",
            (f"grant {OBJECT_PRIVILEGES[kind]} on {kind} {target} to {name(runtime)}",),
        )
        for kind, target in rows
    ]


# --- init scripts ----------------------------------------------------------------------------------------------------


def note_statements(owner: str) -> tuple[str, str]:
    """Return what lets the database's owner, who runs the scripts, note that one ran."""
    return (
        f"grant usage on schema tandem to {name(owner)}",
        f"grant insert (name, sha256) on tandem.init_scripts to {name(owner)}",
    )


# Run by psql, which puts in the variables.
NOTE_SQL = "insert into tandem.init_scripts (name, sha256) values (:'script', :'digest');"


def digest(script: str) -> str:
    """SHA-256 of a script, hexadecimal."""
    return hashlib.sha256(script.encode()).hexdigest()


def base(path: str) -> str:
    """The name under which a script is noted: its file name, since the folder differs between checkouts."""
    return path.rsplit("/", 1)[-1]


def script_plan(
    done: Mapping[str, str], paths: Sequence[str], scripts: Mapping[str, str]
) -> tuple[list[str], list[str]]:
    """Paths still to run, and names of scripts that ran but have changed since (they are not run again).

    Raises ValueError when two scripts of one database have the same file name.
    """
    names = [base(path) for path in paths]
    if len(set(names)) != len(names):
        raise ValueError(f"two init scripts have the same file name: {', '.join(sorted(names))}")
    todo = [path for path in paths if base(path) not in done]
    changed = [
        base(path) for path in paths if base(path) in done and done[base(path)] != digest(scripts[path])
    ]
    return todo, changed


# --- unused objects --------------------------------------------------------------------------------------------------

LEFT_SQL = """
select d.datname, pg_size_pretty(pg_database_size(d.oid)), pg_get_userbyid(d.datdba),
       array(select r.rolname::text from aclexplode(d.datacl) a join pg_roles r on r.oid = a.grantee
             where a.privilege_type = 'CONNECT' and r.oid <> d.datdba and not r.rolsuper
               and r.rolname <> %s order by 1)
from pg_database d where not d.datistemplate and d.datname <> 'postgres' and d.datname <> all(%s) order by 1"""


def left_over(ask: Ask, wanted: Sequence[str], owners: Sequence[str] = ()) -> list[dict[str, str]]:
    """Return the databases that no catalog entry has any more, each with the command that would remove it.

    `owners`: those of the wanted databases. Roles are removed with the last database of their owner.
    """
    found, rows = [], ask(LEFT_SQL, (METRICS_ROLE, list(wanted)))
    for number, (database, size, owner, others) in enumerate(rows):
        if owner == "postgres":
            roles = list(others)
        else:
            roles = [] if owner in (*owners, *(row[2] for row in rows[number + 1 :])) else [owner, *others]
        found.append(
            {"database": database, "size": size, "removal_command": removal_command(database, roles)}
        )
    return found


def removal_command(database: str, roles: Sequence[str] = ()) -> str:
    """Return the command, for a shell on the primary, that removes a database and then roles."""
    statements = [f"drop database {name(database)}", *(f"drop role {name(role)}" for role in roles)]
    options = [word for statement in statements for word in ("-c", statement)]
    return shlex.join(["sudo", "-u", "postgres", "psql", "-p", "5432", *options])
