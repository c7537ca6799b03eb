"""All databases return to a moment before a change of passwords. Runs in the sandbox, as postgres."""

import time

from backed_up import run, sql, start
from backups import planning, restore
from backups.state import BINARIES, DATA

HASHES = "select rolname, rolpassword from pg_authid where rolpassword is not null and rolname <> 'later' order by 1"

start("""create role shop password 'old'; create role "o'dd; ""x" password 'old'; create database shop""")
time.sleep(2)
moment = time.strftime("%F %T", time.gmtime())
time.sleep(1)
sql(
    """alter role shop password 'new'; alter role "o'dd; ""x" password 'new'; create role later password 'new'"""
)
present = sql(HASHES)

planning.plan(moment, ["wit1"], 5)
run(BINARIES / "pg_ctl", "-D", DATA, "-w", "stop")
# The command was interrupted here, and runs again.
assert "SCRAM" not in planning.plan(moment, ["wit1"], 5)
restore.restore(moment)
run(BINARIES / "pg_ctl", "-D", DATA, "-w", "-l", "/tmp/log", "start")
assert sql("select count(*) from pg_roles where rolname = 'later'") == "0"
assert sql(HASHES) == present
