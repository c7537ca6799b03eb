"""The key of a repository is changed. Runs in the sandbox, as postgres."""

import os
import subprocess
import sys
from pathlib import Path

from backups import rekey
from backups.state import BINARIES, DATA

SETTINGS = """
listen_addresses = ''
fsync = off
archive_mode = on
archive_command = 'pgbackrest --stanza=tandem archive-push %p'
"""
CONFIGURATION = Path("/etc/pgbackrest/pgbackrest.conf")


def run(*command):
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode:
        sys.exit(f"{command}: {done.stdout}{done.stderr}")
    return done.stdout


def accepted_wrong_key(name):
    # pgBackRest checks only the padding, which one wrong key in 256 gets right.
    for number in range(10_000):
        environment = {**os.environ, "PGBACKREST_REPO1_CIPHER_PASS": f"key-{number}"}
        done = subprocess.run(
            ["pgbackrest", "repo-get", name], env=environment, capture_output=True, check=False
        )
        if not done.returncode:
            return f"key-{number}"
    sys.exit(f"pgBackRest refuses every wrong key of {name}")


run(BINARIES / "initdb", "-D", DATA, "--no-sync", "--auth=peer", "--no-instructions")
with (DATA / "postgresql.conf").open("a") as file:
    file.write(SETTINGS)
run(BINARIES / "pg_ctl", "-D", DATA, "-w", "-l", "/tmp/log", "start")
run("pgbackrest", "--stanza=tandem", "stanza-create")
run("pgbackrest", "--stanza=tandem", "--type=full", "backup")

contents = [run("pgbackrest", "repo-get", name) for name in rekey.FILES]
new, unused = accepted_wrong_key(rekey.FILES[0]), accepted_wrong_key(rekey.FILES[2])
text = CONFIGURATION.read_text()
CONFIGURATION.write_text(text.replace("=old-key", f"={new}"))
rekey.FORMER.write_text(f"older-key\nold-key\n{unused}\n")
assert rekey.change(1)
assert not rekey.change(1)
rekey.FORMER.unlink()
assert [run("pgbackrest", "repo-get", name) for name in rekey.FILES] == contents
run("pgbackrest", "--stanza=tandem", "--type=incr", "backup")
run("pgbackrest", "--stanza=tandem", "check")
run(BINARIES / "pg_ctl", "-D", DATA, "-w", "-m", "fast", "stop")
first = run("pgbackrest", "--stanza=tandem", "repo-ls", "backup/tandem").split()[0]
run("pgbackrest", "--stanza=tandem", f"--set={first}", "--delta", "--type=immediate", "restore")
print("restored", first)
