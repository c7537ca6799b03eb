# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Copy the database of a service into that of its copy, while both run. Knows nothing of Ansible.

The data first comes into a database of its own, to which no service can connect. After the user's hook has replaced
personal values there, it takes the place of the copy's database. What a database contains runs with the rights of its
owner only.
"""

from __future__ import annotations

import shutil
import subprocess
from collections.abc import Mapping
from contextlib import closing
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.tandem.platform.plugins.module_utils.postgres import databases, host
from ansible_collections.tandem.platform.plugins.module_utils.postgres.databases import name, text

# The nodes accept only the user postgres of the host for it (role postgres, node_hba.conf.j2).
TEMPORARY = "tandem_copy"
FORMER = "tandem_copy_former"
# The primary moves to the other node if less than 5 % of its disk are free.
RESERVED_PART = 0.1
STATEMENT_MS = 600_000
PSQL = [str(host.BINARIES / "psql"), "-X", "-q", "--single-transaction"]
PSQL += ["-v", "ON_ERROR_STOP=1", "-v", "VERBOSITY=terse"]

# For the next two queries, the objects of a service: not those of Postgres, of the platform and of extensions.
OBJECTS = """
with members as (select classid, objid from pg_depend where deptype = 'e'),
schemas as (
  select oid, nspname from pg_namespace where nspname !~ '^pg_' and nspname not in ('information_schema', 'tandem')),
relations as (
  select oid, case relkind when 'S' then 'sequence' else 'table' end as kind from pg_class
   where relnamespace in (select oid from schemas) and relkind in ('r', 'p', 'v', 'm', 'f', 'S')
     and (tableoid, oid) not in (select * from members)),
routines as (
  select oid from pg_proc
   where pronamespace in (select oid from schemas) and (tableoid, oid) not in (select * from members))"""
# What default privileges have given while the dump was loaded.
REVOKES_SQL = """
select format('revoke all on %%s %%s from %%I', kind, oid::regclass, %(new)s) from relations
union all
select format('revoke all on routine %%s from %%I', oid::regprocedure, %(new)s) from routines"""
# What the original's service may do.
GRANTS_SQL = """
select format('grant %%s on schema %%I to %%I', what, nspname, %(new)s)
  from schemas, unnest(array['usage', 'create']) what
 where has_schema_privilege(%(role)s, oid, what) and oid not in (
   select objid from members where classid = 'pg_namespace'::regclass)
union all
select format('grant %%s on sequence %%s to %%I', what, oid::regclass, %(new)s)
  from relations, unnest(array['usage', 'select', 'update']) what
 where case kind when 'sequence' then has_sequence_privilege(%(role)s, oid, what) end
union all
select format('grant %%s on table %%s to %%I', privilege_type, oid::regclass, %(new)s)
  from relations, aclexplode(acldefault('r', %(owner)s::regrole))
 where kind = 'table' and has_table_privilege(%(role)s, oid, privilege_type)
union all
select format('grant %%s (%%I) on table %%s to %%I', privilege_type, attname, oid::regclass, %(new)s)
  from relations join pg_attribute on attrelid = oid and not attisdropped, aclexplode(attacl)
 where has_column_privilege(%(role)s, oid, attnum, privilege_type)
union all
select format('grant execute on routine %%s to %%I', oid::regprocedure, %(new)s)
  from routines where has_function_privilege(%(role)s, oid, 'execute')
union all
select format('alter default privileges in schema %%I grant %%s on %%s to %%I', nspname, privilege_type,
              case defaclobjtype when 'r' then 'tables' when 'S' then 'sequences' when 'f' then 'functions'
              else 'types' end, %(new)s)
  from pg_default_acl join schemas on schemas.oid = defaclnamespace, aclexplode(defaclacl)
 where defaclrole = %(owner)s::regrole and pg_get_userbyid(grantee) = %(role)s"""
POLICIES_SQL = """
select policyname::text, format('%%I.%%I', schemaname, tablename), roles::text[] from pg_policies
 where roles::text[] && %s"""
FORCED_SQL = """
select oid::regclass::text from pg_class where relrowsecurity and relforcerowsecurity order by 1"""
# With whether the owner of a database can create them.
EXTENSIONS_SQL = """
select extname::text, coalesce(trusted or not superuser, false)
  from pg_extension left join pg_available_extensions e on e.name = extname
  left join pg_available_extension_versions v on v.name = extname and v.version = default_version order by 1"""
VIEWS_SQL = "select oid::regclass::text from pg_class where relkind = 'm' and relispopulated order by oid"
SCRIPTS_SQL = "select name, sha256 from tandem.init_scripts"
# The copy's init command must not run again.
RENAME_SQL = """
do $$ begin
  if to_regclass('tandem_releases.initialised') is not null then
    update tandem_releases.initialised set service = {new} where service = {old};
    update tandem_releases.migrated set service = {new} where service = {old};
  end if;
end $$"""


class CopyError(Exception):
    """Nothing was copied; the message says why, and what to do."""


@dataclass(frozen=True)
class Side:
    """A service and its database. `owner` and `runtime` are its roles."""

    service: str
    database: str
    owner: str
    runtime: str


@dataclass(frozen=True)
class Copying:
    """A copy from one database into another one of the same node, whose Postgres listens on `port`."""

    source: Side
    target: Side
    port: int = 5432

    def open(self, database: str = "postgres", user: str = host.USER) -> Any:
        """Return a connection."""
        return host.connect(host.local_dsn(self.port, database, user), STATEMENT_MS)

    def clear(self) -> None:
        """Remove what an interrupted run has left."""
        connection = self.open()
        for database in (TEMPORARY, FORMER):
            host.query(connection, f"drop database if exists {name(database)} with (force)")
        connection.close()

    def require_space(self, folder: Path) -> None:
        """Check that the disk with this folder has space for a second copy. Raises `CopyError`."""
        connection = self.open()
        (size,) = host.query(connection, "select pg_database_size(%s)", (self.source.database,))[0]
        connection.close()
        disk = shutil.disk_usage(folder)
        missing = int(size + RESERVED_PART * disk.total - disk.free)
        if missing > 0:
            raise CopyError(f"{folder} needs {missing >> 20} MiB more of free space")

    def require_readable(self) -> None:
        """Check that the owner of the original can read all rows. Raises `CopyError`."""
        with closing(self.open(self.source.database)) as connection:
            forced = [table for (table,) in host.query(connection, FORCED_SQL)]
        if forced:
            raise CopyError(
                f"{', '.join(forced)} has `force row level security`, so neither the copy nor the hook would see all "
                "rows. Next: `alter table … no force row level security`. The policies then still apply to the "
                "service, but not to its migrations"
            )

    def run(self, hook: str) -> list[str]:
        """Copy the data into the prepared database, run the hook there, and put it in place.

        `hook`: the path of a program or of an SQL file, or empty. If anything fails, no copy of the data stays. Returns
        what the copy lacks, in words. Raises `CopyError` and `host.HostError`.
        """
        try:
            self.require_readable()
            excluded, lacking = self._extensions()
            self._load(excluded)
            self._give_rights()
            self._note()
            if hook:
                self._replace_values(Path(hook))
                self._refresh()
            lacking += self._copy_settings()
            self._put_in_place()
        finally:
            self.clear()
        return lacking

    def variables(self, database: str, user: str) -> dict[str, str]:
        """Return the environment of a program that connects to a database with the rights of a role."""
        return {
            "HOME": str(host.HOME),
            "LC_ALL": "C.UTF-8",
            "PATH": f"{host.BINARIES}:/usr/bin:/bin",
            "PGHOST": host.SOCKETS,
            "PGPORT": str(self.port),
            "PGUSER": user,
            "PGDATABASE": database,
        }

    def _extensions(self) -> tuple[list[str], list[str]]:
        """Return the extensions that the dump must not create, and words for those of them that the copy lacks."""
        with closing(self.open(self.source.database)) as reading, closing(self.open(TEMPORARY)) as writing:
            wanted, present = (dict(host.query(one, EXTENSIONS_SQL)) for one in (reading, writing))
        lacking = [
            extension for extension, trusted in wanted.items() if not trusted and extension not in present
        ]
        words = [
            f"the extension {extension}, which needs a superuser (database.extensions)"
            for extension in lacking
        ]
        return [*present, *lacking], words

    def _load(self, excluded: list[str]) -> None:
        source, target = self.source, self.target
        dump = ["pg_dump", "--no-owner", "--no-privileges", "--no-publications", "--no-subscriptions"]
        dump += ["--no-tablespaces", "--exclude-schema=tandem"]
        dump += [f"--exclude-extension={name(extension)}" for extension in excluded]
        with subprocess.Popen(
            [host.BINARIES / dump[0], *dump[1:]],
            env=self.variables(source.database, source.owner),
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            cwd="/",
            **host.identity(),
        ) as reading:
            loaded = subprocess.run(
                [*PSQL, "-o/dev/null"],
                env=self.variables(TEMPORARY, target.owner),
                stdin=reading.stdout,
                capture_output=True,
                text=True,
                cwd="/",
                check=False,
                **host.identity(),
            )
            if reading.stdout:
                reading.stdout.close()
            said = reading.stderr.read().decode(errors="replace") if reading.stderr else ""
        if reading.returncode or loaded.returncode:
            raise CopyError(f"{source.database} can't be copied:\n{host.tail(said + loaded.stderr)}")

    def _give_rights(self) -> None:
        """Let the copy's roles do what those of the original may, also by policies."""
        source, target = self.source, self.target
        given = {"role": source.runtime, "owner": name(source.owner), "new": target.runtime}
        roles = {source.runtime: target.runtime, source.owner: target.owner}
        with closing(self.open(source.database, source.owner)) as reading:
            grants = host.query(reading, OBJECTS + GRANTS_SQL, given)
        with closing(self.open(TEMPORARY, target.owner)) as writing:
            statements = [
                statement for (statement,) in (*host.query(writing, OBJECTS + REVOKES_SQL, given), *grants)
            ]
            for policy, table, named in host.query(writing, POLICIES_SQL, (list(roles),)):
                listed = ", ".join(name(roles.get(role, role)) for role in named)
                statements.append(f"alter policy {name(policy)} on {table} to {listed}")
            for statement in statements:
                _execute(writing, statement)

    def _refresh(self) -> None:
        """Compute materialized views and statistics again: they have the values from before the hook."""
        with closing(host.connect(host.local_dsn(self.port, TEMPORARY, self.target.owner), 0)) as connection:
            left = [view for (view,) in host.query(connection, VIEWS_SQL)]
            for view in left:
                _execute(connection, f"refresh materialized view {view} with no data")
            # A view that reads an empty one, also through a function, fails until that is filled.
            while left:
                errors = {}
                for view in left:
                    try:
                        _execute(connection, f"refresh materialized view {view}")
                    except host.HostError as error:
                        errors[view] = error
                if len(errors) == len(left):
                    raise CopyError(
                        f"{left[0]} can't be refreshed after the hook. No copy of the data stays:\n{errors[left[0]]}"
                    )
                left = list(errors)
            _execute(connection, "analyze")

    def _copy_settings(self) -> list[str]:
        """Give the new database the settings of the original and its roles; return words for those left out.

        Those that applications define, with a dot in the name, can be addresses and keys.
        """
        source, target = self.source, self.target
        roles = {"": "", source.owner: target.owner, source.runtime: target.runtime}
        lacking = set()
        with closing(self.open()) as connection:
            ask = partial(host.query, connection)
            pairs = list(roles.items())
            if ask("select 1 from pg_roles where rolname = %s", (target.runtime + databases.TEMPORARY,)):
                pairs.append((source.runtime, target.runtime + databases.TEMPORARY))
            for old, new in pairs:
                # Those for one database come last, and so take precedence.
                for (database, setting), value in sorted(databases.settings(ask, old).items()):
                    if database != source.database and (database or not old):
                        continue
                    if "." in setting:
                        lacking.add(f"the setting {setting}, which can be an address or a key")
                    else:
                        _execute(connection, databases.setting_statement(new, TEMPORARY, setting, value))
        return sorted(lacking)

    def _note(self) -> None:
        """Remember what need not run again."""
        source, target = self.source, self.target
        writing = self.open(TEMPORARY, target.owner)
        host.query(writing, RENAME_SQL.format(new=text(target.service), old=text(source.service)))
        writing.close()
        reading, writing = self.open(source.database), self.open(TEMPORARY)
        for row in host.query(reading, SCRIPTS_SQL):
            host.query(writing, "insert into tandem.init_scripts (name, sha256) values (%s, %s)", row)
        reading.close()
        writing.close()

    def _replace_values(self, hook: Path) -> None:
        variables = self.variables(TEMPORARY, self.target.owner)
        variables["DATABASE_URL"] = (
            f"postgresql://{self.target.owner}@/{TEMPORARY}?host={host.SOCKETS}&port={self.port}"
        )
        command = [*PSQL, "-f", str(hook)] if hook.suffix == ".sql" else [str(hook)]
        done = subprocess.run(
            command,
            env=variables,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            cwd="/",
            check=False,
            **host.identity(),
        )
        if done.returncode:
            said = host.tail(done.stderr)
            raise CopyError(
                f"The hook failed with exit code {done.returncode}. No copy of the data stays:\n{said}"
            )

    def _put_in_place(self) -> None:
        """Let the new database take the place of the present one, whose sessions end."""
        connection, target = self.open(), name(self.target.database)
        present = host.query(
            connection, "select 1 from pg_database where datname = %s", (self.target.database,)
        )
        statements = [f"alter database {name(TEMPORARY)} rename to {target}"]
        if present:
            host.query(connection, f"alter database {target} with allow_connections false")
            statements.insert(0, f"alter database {target} rename to {name(FORMER)}")
        try:
            for database in (self.target.database, TEMPORARY):
                host.query(
                    connection,
                    "select pg_terminate_backend(pid, 10000) from pg_stat_activity where datname = %s",
                    (database,),
                )
            host.query(connection, "; ".join(statements))
        except host.HostError:
            if present:
                host.query(connection, f"alter database {target} with allow_connections true")
            raise
        finally:
            connection.close()


def _execute(connection: Any, statement: str) -> None:
    host.query(connection, statement.replace("%", "%%"))


def side(given: Mapping[str, str]) -> Side:
    """Return a side from the options of the module."""
    return Side(given["service"], given["database"], given["owner"], given["runtime"])
