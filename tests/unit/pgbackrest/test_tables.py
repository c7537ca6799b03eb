"""Tables or all databases are restored, with the real Postgres and pgBackRest."""

import subprocess
from pathlib import Path

import pytest
from backups import copying
from backups.planning import Refused

from tools import host_packages

ROOT = Path(__file__).resolve().parents[3]
START = """
mkdir -p /etc/pgbackrest /var/lib/pgbackrest /run/postgresql /var/lib/postgresql/17 /var/lib/tandem-backups
chown postgres: /var/lib/pgbackrest /run/postgresql /var/lib/postgresql /var/lib/postgresql/17 /var/lib/tandem-backups
cat >/etc/pgbackrest/pgbackrest.conf <<END
[global]
repo1-path=/var/lib/pgbackrest
repo1-bundle=y
repo1-retention-full=2
lock-path=/tmp/lock
spool-path=/tmp/spool
log-level-file=off
archive-async=y
start-fast=y
[global:archive-push]
archive-timeout=1
[tandem]
pg1-path=/var/lib/postgresql/17/node
END
chmod 1777 /dev/shm
cd /tmp
export PYTHONPATH=/run/repository/roles/pgbackrest/files
exec runuser -u postgres -- python3 -B /run/repository/tests/unit/pgbackrest/$0.py
"""


@pytest.mark.slow
@pytest.mark.parametrize("program", ["restored_tables", "restored_passwords"])
def test_a_restore(program):
    command = [
        "bwrap",
        *("--overlay-src", str(host_packages.ensure()), "--tmp-overlay", "/"),
        *("--dev", "/dev", "--proc", "/proc"),
        *("--unshare-net", "--unshare-pid", "--unshare-ipc", "--cap-add", "ALL", "--clearenv"),
        *("--die-with-parent", "--setenv", "PATH", "/usr/sbin:/usr/bin"),
        *("--ro-bind", str(ROOT), "/run/repository", "sh", "-ec", START, program),
    ]
    done = subprocess.run(command, capture_output=True, text=True, timeout=400, check=False)
    print(done.stdout, done.stderr)
    assert done.returncode == 0


FOUND = [{"name": name} for name in ("public.orders", "audit.log", "public.audit.log", "public.odd name")]


@pytest.mark.parametrize(
    ("names", "expected"),
    [
        ([], ["public.orders", "audit.log", "public.audit.log", "public.odd name"]),
        (["orders", "odd name", "public.orders"], ["public.orders", "public.odd name"]),
        (["audit.log"], ["audit.log"]),
        (["public.audit.log"], ["public.audit.log"]),
    ],
)
def test_tables_are_selected_by_name(names, expected):
    assert [table["name"] for table in copying.select(FOUND, names)] == expected


def test_unknown_tables_are_refused_with_the_known_ones():
    with pytest.raises(Refused, match=r"did not have log, Orders then. It had audit.log, public.audit.log"):
        copying.select(FOUND, ["log", "Orders", "orders"])
    with pytest.raises(Refused, match="It had no tables"):
        copying.select([], [])


def test_rows_are_inserted_once_also_without_a_key():
    """Columns that are generated, or do not exist any more, are left out."""
    table = {"present": "public.t", "schema": "restored_1", "copy": "t"}
    table["columns"] = [["id", "integer"], ["gone", "text"], ['"select"', "text"]]
    present = {"columns": ["id", '"select"', "added"], "key": False}
    assert " ".join(copying.insertion(table, present).split()) == (
        'insert into public.t (id, "select") overriding system value select id, "select" from restored_1.t'
        ' except all select id, "select" from public.t;'
    )
