"""Tables of a database are restored beside the present ones. Runs in the sandbox, as postgres."""

import re
import subprocess
import sys
import time

from backed_up import sql, start
from backups import tables
from backups.copying import Database
from backups.planning import Refused
from backups.state import NoSpace

STORED = """
create role shop_owner login;
create role shop login;
create database other;
\\c other
create table busy as select n, array[n, n % 7] as list, 'row ' || n as note, point(n, n) as place
  from generate_series(1, 3000) n;
create index on busy (n);
create index on busy using hash (note);
create index on busy using gin (list);
create index on busy using gist (place);
create index on busy using spgist (place);
create index on busy using brin (n);
create database shop owner shop_owner;
\\c shop shop_owner
alter default privileges for role shop_owner in schema public grant select on tables to shop;
grant usage on schema public to shop;
create type state as enum ('new', 'paid');
create type old as enum ('a');
create function positive(n int) returns bool language plpgsql as $$
  begin return n > 0; end $$;
create table orders (id int generated always as identity primary key, state state,
  note text check (positive(length(note))), twice int generated always as (id * 2) stored,
  at timestamptz default now());
insert into orders (state, note) select 'paid', E'tab\\t and \\\\. and \\n' || n from generate_series(1, 1000) n;
create table "Odd ""na\\me:x" ("select" old[], price float8) ;
insert into "Odd ""na\\me:x" values ('{a}', 0.1::float8 + 0.2), (null, 'NaN'), (null, 'NaN');
create schema audit;
create table audit.log (day date) partition by range (day);
create table audit.log_2026 partition of audit.log for values from ('2026-01-01') to ('2027-01-01');
insert into audit.log values ('2026-05-01');
"""
# The files of other databases are not restored, and their WAL must not matter.
ELSEWHERE = """
update busy set list = list || 1, note = note || '!' where n % 3 = 0;
delete from busy where n % 5 = 0;
vacuum (freeze, analyze) busy;
insert into busy select n, '{1}', 'new', point(n, 0) from generate_series(1, 3000) n;
delete from busy where n > 100;
vacuum busy;
alter table busy add later int default 5, alter n type bigint;
create database third template other;
"""
MISTAKE = """
delete from orders where id > 100;
update orders set note = 'changed' where id = 1;
drop table "Odd ""na\\me:x";
drop type old;
create or replace function positive(n int) returns bool language plpgsql as $$
  begin raise 'code of the service runs'; end $$;
"""


def refused(to="", database="shop"):
    """Return why a restore is refused, and check that it leaves nothing."""
    schemas = "select count(*) from pg_namespace"
    before = sql(schemas, database=database)
    try:
        tables.restore(SHOP, [], to, ["wit1"])
    except (Refused, NoSpace) as error:
        assert not tables.FOLDER.exists()
        assert sql(schemas, database=database) == before
        return str(error)
    sys.exit(f"{to} was not refused")


def check(statement, expected, user="postgres"):
    found = sql(statement, user)
    if found != expected:
        sys.exit(f"{statement}: {found!r}")


SHOP = Database("shop", "shop_owner")
start(STORED)
sql("insert into orders (state, note) values ('new', 'after the backup')")
sql(ELSEWHERE, database="other")
time.sleep(1)
moment = time.strftime("%F %T", time.gmtime())
time.sleep(1)
sql(MISTAKE)

plan = tables.plan(SHOP, ["orders", "ordres"], moment, ["wit1"], 5)
print(plan)
assert "there is no table ordres now" in plan
began = time.monotonic()
text = tables.restore(SHOP, [], moment, ["wit1"])
print(text, f"\nrestored in {time.monotonic() - began:.1f} s")
copies = "restored_" + moment.translate(str.maketrans(" ", "_", "-:"))
assert not tables.FOLDER.exists()
check(f"select count(*), count(distinct note), max(twice) from {copies}.orders", "1001|1001|2002")
check(f"""select * from {copies}."Odd ""na\\me:x" order by 1""", "{a}|0.30000000000000004\n|NaN\n|NaN")
check(f"select * from {copies}_audit.log", "2026-05-01")
check(f"select has_schema_privilege('shop', '{copies}', 'usage')", "f")

# What the text says works as it is written.
sql("create or replace function positive(n int) returns bool return n > 0")
insertion, removal = re.findall(r"^  ((?:insert|drop)[^;]+;)", text, re.MULTILINE)
sql(insertion, "shop_owner")
check("select count(*), count(*) filter (where note = 'changed') from orders", "1001|1")

# Again, with another table: earlier copies of the same moment stay.
tables.restore(SHOP, ["audit.log", "audit.log"], moment, ["wit1"])
check(f"select count(*) from {copies}.orders", "1001")
sql(removal, "shop_owner")

# The whole database was dropped. `tandem deploy` creates it again; its types are still missing.
sql("drop database shop", database="postgres")
assert "`tandem deploy` creates it" in refused(moment, database="postgres")
sql("create database shop owner shop_owner", database="postgres")
print(tables.restore(SHOP, ["orders"], moment, ["wit1"]))
check(f"select count(*) from {copies}.orders where state = 'paid'", "1000")
sql(f"drop schema {copies} cascade")

assert "in the future" in refused("2100-01-01")
assert "is not a time" in refused("yesterday")
assert "the oldest one ended" in refused("2020-01-01")
tables.RESERVED_PART = 1
assert "more must be free" in refused()

# Stopped while the scratch instance starts.
arguments = ["--database=shop", "--owner=shop_owner", "--repositories=wit1", f"--to={moment}"]
job = subprocess.Popen([sys.executable, "-m", "backups", "restore-tables", *arguments])
while not (tables.FOLDER / "postmaster.pid").exists():
    assert job.poll() is None
    time.sleep(0.01)
job.terminate()
assert job.wait() == 1
assert not tables.FOLDER.exists()
check("select count(*) from pg_namespace where nspname like 'restored%'", "0")
