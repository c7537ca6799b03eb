"""Dumps of another server, as the real pg_dump writes them, are loaded by `init`. Runs in the sandbox, as postgres."""

import gzip
import json
import subprocess
from pathlib import Path
from types import SimpleNamespace

from ansible_collections.tandem.platform.plugins.module_utils.postgres import databases, dumps, host
from ansible_collections.tandem.platform.plugins.modules.postgres_databases import Databases

DATA = Path("/tmp/data")
# Looks like statements that are left out, and like the ends of other text.
TEXT = "café 'a' $$ /* \\\nGRANT ALL ON TABLE public.note TO reports;\n\\.\nALTER TABLE x OWNER TO olduser;\n"
OLD = f"""
create extension dblink;
create extension citext;
alter schema public owner to olduser;
grant all on schema public to public;
alter default privileges grant select on tables to reports;
alter database old set work_mem = '8MB';
comment on database old is 'The old one';
grant connect on database old to reports;
set role olduser;
create table note (id serial primary key, "it's; owner to me" citext, text text);
insert into note (text) values ($t${TEXT}$t$);
comment on table note is $t${TEXT}$t$;
create function said() returns text language sql as $f$ select $t${TEXT}$t$::text $f$;
create function one() returns int begin atomic select 2; select 1; end;
create view notes as select id from note;
grant select on note to reports, "Odd; name";
grant update (text) on note to reports with grant option;
select lo_from_bytea(7, 'large');
set role reports;
grant update (text) on note to "Odd; name";
"""
# What providers add to a database. The service's table needs two of their extensions.
HOSTED = """
create schema heroku_ext;
create schema _provider;
create extension pg_stat_statements schema heroku_ext;
revoke select on heroku_ext.pg_stat_statements from public;
create extension citext schema heroku_ext;
create extension dblink schema heroku_ext;
create function _provider.on_drop() returns event_trigger language plpgsql as 'begin end';
create event trigger on_drop on sql_drop execute function _provider.on_drop();
comment on event trigger on_drop is 'Of the provider';
create table public.note (text heroku_ext.citext, result heroku_ext.dblink_pkey_results);
insert into public.note values ('heroku_ext.A');
"""
READ = """
select text, obj_description('public.note'::regclass), public.said(), public.one(),
       (select tableowner from pg_tables where tablename = 'note'), has_table_privilege('web', 'public.note', 'insert')
from public.note"""


def sql(statement, database="postgres"):
    return host.ask(host.local_dsn(5432, database), statement)


def dump(*options, program="pg_dump"):
    return subprocess.run([host.BINARIES / program, *options], check=True, capture_output=True).stdout


def deploy(*contents):
    """Return the changes and warnings of a deployment with these files."""
    scripts = {f"/project/{number}.dump": dumps.to_text(content) for number, content in enumerate(contents)}
    wanted = {"name": "web", "owner": "web_owner", "runtime": "web", "init": list(scripts)}
    wanted["extensions"] = [{"name": "dblink", "package": ""}]
    given = {"databases": [wanted], "absent": [], "port": 5432, "scripts": scripts}
    given["passwords"] = {"web": "secret", "web_owner": "secret"}
    warnings = []
    task = Databases(SimpleNamespace(params=given, check_mode=False, warn=warnings.append))
    task.have_all()
    task.connection.close()
    return task.changes + warnings


def load(*contents, question=READ):
    """Return what a new database has after two deployments, or the error of the first one."""
    sql("drop database if exists web with (force)")
    try:
        deploy(*contents)
    except host.HostError as error:
        left = "select (select count(*) from tandem.init_scripts) + count(*) from pg_tables where tablename = 'note'"
        return {"error": str(error), "left": sql(left, "web")[0][0]}
    return {"rows": sql(question, "web"), "again": deploy(*contents)}


def after_an_empty_one(right, cleaning):
    """Return what happens in a database that has recorded an empty file, and whose service has created its table."""
    load(question="select 1")
    sql(f"insert into tandem.init_scripts (name, sha256) values ('0.dump', '{databases.digest('')}')", "web")
    sql("set role web_owner; create table public.note (id serial primary key)", "web")
    said = [deploy(b""), deploy(right)]
    deploy(b"", cleaning)
    return {"said": said, "rows": sql("select text from public.note", "web")}


def old_dumps():
    """Return dumps of a database whose roles are gone afterwards, except one that has the name of ours."""
    for role in ("olduser", "reports", '"Odd; name"', "web"):
        sql(f"create role {role}")
    sql("create database old")
    psql = [host.BINARIES / "psql", "-X", "-q", "-v", "ON_ERROR_STOP=1", "old"]
    subprocess.run(psql, input=OLD.encode(), check=True, stdout=subprocess.DEVNULL)
    found = {
        options: dump("old", *options.split())
        for options in (
            *("-Fp", "-Fc", "-Ft", "-Z6", "--inserts", "--clean", "--create --clean --if-exists"),
            *("--use-set-session-authorization", "--encoding=LATIN1", "--no-owner --no-acl"),
        )
    }
    sql("create schema audit; grant usage on schema audit to web, reports", "old")
    found["grants"] = dump("old", "--schema=audit")
    found["cleaning"] = dump("old", "--clean", "--if-exists")
    found["all"] = dump(program="pg_dumpall")
    sql("drop database old")
    sql('drop role olduser, reports, "Odd; name"')
    return found


def hosted_dumps():
    """Return what happens to dumps of a provider's database, as it gets more that its owner can't create."""
    sql("create database hosted")
    sql(HOSTED, "hosted")
    question = "select text::text from public.note where text operator(public.=) 'HEROKU_EXT.a'"
    found = {
        f"hosted {option}": load(dump("hosted", option), question=question)
        for option in ("-Fc", "--inserts", "--quote-all-identifiers")
    }
    sql("drop database web with (force)")
    found["hosted said"] = deploy(dump("hosted"))
    for name, statement, option in (
        ("schema", "create view _provider.queries as table heroku_ext.pg_stat_statements", "-N_provider"),
        ("publication", "create publication everything for all tables", "--no-publications"),
    ):
        sql(f"drop schema _provider cascade; create schema _provider; {statement}", "hosted")
        found[name] = load(dump("hosted")) | {"then": load(dump("hosted", option), question=question)}
    return found


def main():
    start = [host.BINARIES / "initdb", "-D", DATA, "--no-sync", "--auth=trust", "-E", "UTF8"]
    subprocess.run(start, check=True, stdout=subprocess.DEVNULL)
    options = f"-c fsync=off -c listen_addresses='' -c unix_socket_directories={host.SOCKETS}"
    start = [host.BINARIES / "pg_ctl", "-D", DATA, "-l", "/tmp/log", "-s", "-w", "-o", options, "start"]
    subprocess.run(start, check=True)
    sql("create role pgautofailover_monitor login")
    files = old_dumps()
    plain, custom, grants = files["-Fp"], files["-Fc"], files.pop("grants")
    cleaning = files.pop("cleaning")
    windows = plain.decode().replace("\n", "\r\n")
    files |= {
        "custom with gzip": gzip.compress(custom),
        "CR LF": windows.encode(),
        "Notepad": windows.encode("utf-8-sig"),
        "PowerShell": windows.encode("utf-16"),
        "cut in rows": plain[: plain.rindex("\tcafé".encode()) + 3],
        "cut gzip": files["-Z6"][:-30],
        "cut custom": custom[:-30],
        "custom by PowerShell": custom.decode("latin-1").encode("utf-16"),
        "script": b"create table note (); grant select on note to reports;",
        "appended": plain + b"GRANT SELECT ON TABLE public.note TO reports;",
        "cut between statements": plain[: plain.rindex(b"ALTER TABLE ONLY")],
        "cut before gzip": gzip.compress(plain[: plain.rindex(b"ALTER TABLE ONLY")]),
        "cut and large": plain[: plain.rindex(b"ALTER TABLE ONLY")]
        + b"--"
        + b" " * dumps.CHECKED_BYTES
        + b"-",
        "custom without data": custom[: custom.rindex(b"x\x9c")],
        "empty": b"",
        "empty gzip": gzip.compress(b""),
        "extension": plain.replace(b"citext WITH", b"pg_buffercache WITH"),
    }
    results = {name: load(content) for name, content in files.items()}
    results["grants"] = load(grants, question="select has_schema_privilege('web', 'audit', 'usage')")
    replacing = b"-- PostgreSQL database dump\nDROP TABLE public.a;\nCREATE TABLE public.a AS SELECT 2;\n"
    replacing += dumps.END
    results["after an empty one"] = after_an_empty_one(custom, cleaning)
    results["replaced"] = load(b"create table a as select 1;", replacing, question="table public.a")
    print(json.dumps({"text": TEXT, **results, **hosted_dumps()}))


if __name__ == "__main__":
    main()
