"""A database is copied, and a hook replaces personal values, while services run. Runs in the sandbox, as postgres."""

import os
import subprocess
import time
from pathlib import Path
from types import SimpleNamespace

from ansible_collections.tandem.platform.plugins.module_utils.postgres import copying, host
from ansible_collections.tandem.platform.plugins.modules.postgres_databases import Databases

DATA = Path("/tmp/data")
SIDES = {
    name: copying.Side(name, database, f"{database}_owner", database)
    for name, database in (("shop", "shop"), ("shop-staging", "shop_staging"))
}
HBA = "local all postgres peer\nlocal tandem_copy all peer map=local\n" + "".join(
    f"local {side.database} {side.owner} peer map=local\n" for side in SIDES.values()
)
IDENT = "".join(f"local postgres {side.owner}\n" for side in SIDES.values())
STORED = """
create function whose() returns bool language plpgsql as $$ begin
  if (select rolsuper from pg_roles where rolname = session_user) then
    raise 'code of a service runs as superuser'; end if;
  return true; end $$;
create type state as enum ('new', 'paid');
create table customers (id int generated always as identity primary key, email text unique check (whose()), state state,
  twice int generated always as (id * 2) stored);
comment on table customers is 'For people';
insert into customers (email, state) select n || '@example.org', 'paid' from generate_series(1, 1000) n;
create index on customers using gin (email gin_trgm_ops);
create schema audit;
grant usage on schema audit to shop;
create table audit.log (day date, who int references public.customers);
grant select, insert on audit.log to shop;
create function audit.clean() returns void language sql as 'delete from audit.log';
insert into audit.log values ('2026-05-01', 7);
create materialized view per_day as select day, count(*) from audit.log group by day;
create schema tandem_releases;
create table tandem_releases.migrated (service text, release text);
create table tandem_releases.initialised (service text primary key);
insert into tandem_releases.initialised values ('shop');
"""
# What migrations do beside tables.
MIGRATED = """
create extension unaccent;
create extension citext;
create table notes (title citext, hidden text);
insert into notes values ('One', 'x');
alter table notes enable row level security;
create policy "100% own" on notes to shop using (true);
revoke all on notes from shop;
grant select, update (title) on notes to shop;
create function wipe() returns void language sql as 'delete from notes';
revoke execute on function wipe from shop;
alter default privileges in schema audit grant select on tables to shop;
create materialized view z_emails as select email from customers;
create function emails() returns setof text language sql as 'select email from public.z_emails';
create materialized view a_emails as select emails() as email with no data;
create materialized view m_emails as select email from z_emails;
alter database shop set search_path = "$user", public, "A, b";
alter role shop_owner set lock_timeout = '7s';
"""
SETTINGS = """
select coalesce(rolname::text, ''), unnest(setconfig) from pg_db_role_setting left join pg_roles on oid = setrole
 where setdatabase = (select oid from pg_database where datname = 'shop_staging') order by 1, 2"""
REPLACE = "update customers set email = 'person' || id || '@test';"


def sql(statement, database="postgres", user="postgres"):
    return host.ask(host.local_dsn(5432, database, user), statement)


def databases(wanted, **options):
    """Create a database as each deployment does."""
    given = {
        "databases": [wanted],
        "absent": [],
        "port": 5432,
        "passwords": {role: "secret" for role in (wanted["owner"], wanted["runtime"])},
        "scripts": {"first.sql": "create table once (id int);"},
    }
    task = Databases(SimpleNamespace(params=given | options, check_mode=False, warn=print))
    task.have_all()
    return task.changes


def wanted(side, **changes):
    extensions = [{"name": "pg_trgm", "package": ""}, {"name": "dblink", "package": ""}]
    roles = {"owner": side.owner, "runtime": side.runtime, "connection_limit": 9}
    return {"name": side.database, "init": ["first.sql"], "extensions": extensions, **roles, **changes}


def copy(hook="", text="", mode=0o644):
    path = Path("/tmp", hook)
    if hook:
        path.write_text(text)
        path.chmod(mode)
    work = copying.Copying(SIDES["shop"], SIDES["shop-staging"])
    work.require_space(Path("/tmp"))
    work.clear()
    databases(wanted(SIDES["shop-staging"], name=copying.TEMPORARY, init=[]))
    try:
        work.run(str(path) if hook else "")
    except copying.CopyError as error:
        return str(error)
    return ""


def names():
    return sorted(name for (name,) in sql("select datname::text from pg_database where not datistemplate"))


def main():
    binaries = host.BINARIES
    subprocess.run([binaries / "initdb", "-D", DATA, "--no-sync", "--auth=peer", "-E", "UTF8"], check=True)
    (DATA / "pg_hba.conf").write_text(HBA)
    (DATA / "pg_ident.conf").write_text(IDENT)
    options = f"-c fsync=off -c listen_addresses='' -c unix_socket_directories={host.SOCKETS}"
    subprocess.run(
        [binaries / "pg_ctl", "-D", DATA, "-l", "/tmp/log", "-w", "-o", options, "start"], check=True
    )
    sql("create role pgautofailover_monitor login")
    databases(wanted(SIDES["shop"]))
    script = ["psql", "-X", "-q", "-v", "ON_ERROR_STOP=1", "-U", "shop_owner", "-d", "shop"]
    subprocess.run(script, input=STORED, text=True, check=True)

    # The first time, the copy has no database yet.
    assert copy("hook.sql", REPLACE) == ""
    assert names() == ["postgres", "shop", "shop_staging"]
    people = "select count(*), count(*) filter (where email like 'person%%@test') from public.customers"
    assert sql(people, "shop_staging", "shop_staging_owner") == [(1000, 1000)]
    assert sql(people, "shop", "shop_owner") == [(1000, 0)]
    rights = [
        ("table", "public.customers", "delete", True),
        ("schema", "audit", "usage", True),
        ("table", "audit.log", "select", True),
        ("table", "audit.log", "delete", False),
    ]
    for kind, what, right, given in rights:
        query = f"select has_{kind}_privilege('shop_staging', '{what}', '{right}')"
        assert sql(query, "shop_staging") == [(given,)], (what, right)
    assert sql("select service from tandem_releases.initialised", "shop_staging") == [("shop-staging",)]
    assert sql("select obj_description('public.customers'::regclass)", "shop_staging") == [("For people",)]

    # The next deployment finds everything in place.
    module = SimpleNamespace(check_mode=False, warn=print)
    given = wanted(SIDES["shop-staging"])
    passwords = {given["owner"]: "secret", given["runtime"]: "secret"}
    module.params = {
        "databases": [given],
        "absent": [],
        "port": 5432,
        "passwords": passwords,
        "scripts": {"first.sql": ""},
    }
    again = Databases(module)
    again.have_all()
    assert again.changes == [], again.changes

    # Refused values, and a program that fails half-way: the copy keeps what it has.
    sql("create table public.mine ()", "shop_staging", "shop_staging_owner")
    assert "exit code 3. No copy" in copy("hook.sql", "update customers set email = 'same';")
    failing = '#!/bin/sh\npsql -c "delete from customers where false"\necho "no" >&2\nexit 4\n'
    assert copy("hook", failing, 0o755).endswith("exit code 4. No copy of the data stays:\nno")
    assert names() == ["postgres", "shop", "shop_staging"]
    assert sql("select to_regclass('public.mine') is not null", "shop_staging") == [(True,)]

    # A program, while the copy is in use.
    busy = host.connect(host.local_dsn(5432, "shop_staging", "shop_staging_owner"))
    program = (
        '#!/usr/bin/python3\nimport os, psycopg2\nwith psycopg2.connect(os.environ["DATABASE_URL"]) as c:\n'
    )
    program += '    c.cursor().execute("delete from audit.log; delete from customers")\n'
    assert copy("hook", program, 0o755) == ""
    assert sql(people, "shop_staging", "shop_staging_owner") == [(0, 0)]
    assert busy.closed or "terminat" in failure(busy)
    assert names() == ["postgres", "shop", "shop_staging"]

    subprocess.run(script, input=MIGRATED, text=True, check=True)
    sql("alter role shop set statement_timeout = '5s'")
    sql("alter database shop set app.token = 'live'")
    sql("create extension pg_buffercache schema public", "shop")
    assert copy("hook.sql", REPLACE) == ""
    check_what_migrations_did()
    sql("alter table public.notes force row level security", "shop", "shop_owner")
    assert "public.notes has `force row level security`" in copy()
    check_settings_during_a_rotation()


def check_what_migrations_did():
    def ask(query):
        return sql(query, "shop_staging", "shop_staging_owner")

    assert ask("select public.unaccent('é')") == [("e",)]
    for view in ("z_emails", "m_emails"):
        assert ask(f"select count(*) from public.{view} where email like 'person%%'") == [(1000,)]
    assert ask("select matviewname::text from pg_matviews where not ispopulated") == [("a_emails",)]
    assert sql("set role shop_staging; select count(*) from public.notes", "shop_staging") == [(1,)]
    ask("create table audit.later ()")
    for right, given in {
        "table_privilege('shop_staging', 'public.notes', 'delete')": False,
        "column_privilege('shop_staging', 'public.notes', 'title', 'update')": True,
        "column_privilege('shop_staging', 'public.notes', 'hidden', 'update')": False,
        "function_privilege('shop_staging', 'public.wipe()', 'execute')": False,
        "function_privilege('shop_staging', 'public.emails()', 'execute')": True,
        "function_privilege('shop_staging', 'public.unaccent(text)', 'execute')": True,
        "sequence_privilege('shop_staging', 'public.customers_id_seq', 'usage')": True,
        "table_privilege('shop_staging', 'audit.later', 'select')": True,
    }.items():
        assert ask(f"select has_{right}") == [(given,)], right
    assert sql(SETTINGS) == [
        ("", 'search_path="$user", public, "A, b"'),
        ("shop_staging", "statement_timeout=5s"),
        ("shop_staging_owner", "lock_timeout=7s"),
    ], sql(SETTINGS)


def check_settings_during_a_rotation():
    def settings(role):
        query = (
            "select setdatabase, unnest(setconfig) from pg_db_role_setting where setrole = '\"{}\"'::regrole"
        )
        return set(sql(query.format(role)))

    sql("alter role shop in database shop set search_path = audit, public")
    for change in ("set work_mem = '9MB'", "reset work_mem"):
        sql(f"alter role shop {change}")
        assert databases(wanted(SIDES["shop"]), temporary_passwords={"shop": "next"})
        assert settings("shop.next") == settings("shop") | {(0, "role=shop")}
        assert databases(wanted(SIDES["shop"]), temporary_passwords={"shop": "next"}) == []


def failure(connection):
    try:
        host.query(connection, "select 1")
    except host.HostError as error:
        return str(error)
    return ""


if __name__ == "__main__":
    started = time.monotonic()
    main()
    print(f"{time.monotonic() - started:.1f} s as {os.geteuid()}")
