"""The commands for a shell, a dump, a login and the lock, on the deployed shop."""

import json
import subprocess
import sys

from tests.support.cluster import primary, psql
from tests.support.hosts import APP_HOSTS, DATA_HOSTS
from tests.support.playbook import INVENTORY, ROOT

LOCK = "/run/tandem-deployment"


def tandem(command, *words, input="", code=0):
    start = [sys.executable, "-m", "tandem_cli", *command.split(), f"--inventory={INVENTORY}"]
    done = subprocess.run([*start, *words], cwd=ROOT, input=input, capture_output=True, text=True)
    assert done.returncode == code, done.stdout + done.stderr
    return done.stdout + done.stderr


def test_the_shell_is_the_owner_and_its_table_is_in_a_dump(lab, tmp_path):
    file = tmp_path / "users.dump"
    assert "users_owner" in tandem("db shell", "users", "-c", "select session_user")
    try:
        tandem("db shell", "users", input="create table typed as select '{{ 6 * 7 }}' as text;")
        owner = "select tableowner from pg_tables where tablename = 'typed'"
        assert psql(lab, primary(lab), owner, "users") == "users_owner"
        tandem("db dump", "users", "-o", str(file))
    finally:
        psql(lab, primary(lab), "drop table if exists typed", "users")
    restore = ["sh", "-c", "base64 -d | pg_restore --table=typed --file=-"]
    encoded = subprocess.check_output(["base64", file], text=True)
    assert "{{ 6 * 7 }}" in lab.run(DATA_HOSTS[0], restore, input=encoded, check=True).stdout
    assert "orders" in tandem("db shell", "nobody", code=2)


def test_a_command_runs_on_each_host_with_its_words():
    shown = tandem("ssh", "app", "sh", "-c", 'echo "$(id -un)@$(hostname) $0"; exit 3', "{{ a }} $b", code=3)
    assert all(f"root@{host} {{{{ a }}}} $b" in shown for host in APP_HOSTS)


def test_a_lock_is_removed_only_after_a_confirmation(lab):
    holder = {"run": "a1", "by": "ann", "what": "deploying orders", "since": 0}
    lab.run(APP_HOSTS[0], ["tee", LOCK], input=json.dumps(holder), check=True)
    try:
        assert "ann has been deploying orders since 1970-01-01" in tandem("unlock", code=1)
        assert "Removed the lock." in tandem("unlock", "--yes")
        assert lab.run(APP_HOSTS[0], ["test", "-e", LOCK]).returncode
    finally:
        lab.run(APP_HOSTS[0], ["rm", "-f", LOCK])
