"""A Postgres with a backup, for the programs that run in the sandbox."""

import subprocess
import sys
from pathlib import Path

from backups.state import BINARIES, DATA

SETTINGS = """
listen_addresses = ''
fsync = off
archive_mode = on
wal_log_hints = on
archive_command = 'pgbackrest --stanza=tandem archive-push %p'
hba_file = '/tmp/hba.conf'
ident_file = '/tmp/ident.conf'
"""
# As on the nodes: the owner logs in to its database only.
HBA = "local all postgres peer\nlocal shop shop_owner,shop peer map=local\n"


def run(*command, **options):
    """Run a program to its end, and return its output."""
    done = subprocess.run(command, capture_output=True, text=True, check=False, **options)
    if done.returncode:
        sys.exit(f"{command}: {done.stdout}{done.stderr}")
    return done.stdout


def sql(statements, user="postgres", database="shop"):
    command = [BINARIES / "psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-U", user, "-d", database]
    return run(*command, input=statements).strip()


def start(stored):
    """Start Postgres, run these statements, and make a backup."""
    Path("/tmp/hba.conf").write_text(HBA)
    Path("/tmp/ident.conf").write_text("local postgres shop_owner\nlocal postgres shop\n")
    run(BINARIES / "initdb", "-D", DATA, "--no-sync", "--auth=peer", "--no-instructions")
    with (DATA / "postgresql.conf").open("a") as file:
        file.write(SETTINGS)
    run(BINARIES / "pg_ctl", "-D", DATA, "-w", "-l", "/tmp/log", "start")
    run("pgbackrest", "--stanza=tandem", "stanza-create")
    sql(stored, database="postgres")
    run("pgbackrest", "--stanza=tandem", "--type=full", "backup")
