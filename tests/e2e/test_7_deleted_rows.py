"""Rows that somebody has deleted come back with the documented command, while customers order."""

import re
import subprocess
import time

import pytest

from tests.support.cluster import primary, psql
from tests.support.hosts import WITNESS
from tests.support.load import Load

TABLE = "kept_addresses"
UNIT = "tandem-restore-tables"
FOLDER = "/var/lib/postgresql/scratch"


def tandem(*words, database="users"):
    """Run `tandem restore`; return its exit code and output."""
    command = ["tandem", "restore", "--database", database, *words]
    done = subprocess.run(command, capture_output=True, text=True, timeout=900, check=False)
    print(done.stdout, done.stderr)
    return done.returncode, done.stdout + done.stderr


def sql(lab, statements):
    return psql(lab, primary(lab), statements, "users")


@pytest.fixture(scope="module")
def moment(lab):
    """The second before the mistake; the backup is older."""
    lab.run(WITNESS, ["systemctl", "start", "tandem-backup"], timeout=600).check_returncode()
    sql(lab, f"create table {TABLE} as select n, 'street ' || n as street from generate_series(1, 5000) n")
    sql(lab, f"alter table {TABLE} owner to users_owner; alter table {TABLE} add primary key (n)")
    found = int(time.time()) + 1
    time.sleep(found + 1 - time.time())
    sql(lab, f"delete from {TABLE} where n > 10")
    yield time.strftime("%F %T", time.gmtime(found))
    sql(lab, f"drop table {TABLE}")


def cleaned(lab):
    """Return whether nothing of a restore is left on the host."""
    left = f"""
      ls -d {FOLDER}
      pgrep -u postgres -f {FOLDER}
      systemctl list-units --all --legend=no {UNIT}.service"""
    return lab.run(primary(lab), ["sh", "-c", left]).stdout.strip() == ""


def copies(lab):
    """Return the schemas with copies, and whether the service can read them."""
    return sql(
        lab,
        "select nspname, has_schema_privilege('users', nspname, 'usage') from pg_namespace"
        " where nspname like 'restored%'",
    )


@pytest.mark.full
def test_a_prediction_changes_nothing(lab, moment):
    code, output = tandem("--table", TABLE, "--to", moment, "--check")
    assert code == 0 and "Backup: " in output
    assert copies(lab) == ""


def test_deleted_rows_are_restored_while_customers_order(lab, moment, logs):
    leading = primary(lab)
    with Load(lab, logs / "deleted-rows-load.log", seconds=900, orders=1, reads=2, users=20) as load:
        time.sleep(5)
        code, output = tandem("--table", TABLE, "--to", moment, "-y")
        time.sleep(5)
        load.stop()
    assert code == 0
    print(f"write gap {load.ledger.write_gap():.1f} s")
    assert primary(lab) == leading
    assert load.ledger.acks and load.lost_or_doubled() == []
    assert cleaned(lab)
    insertion, removal = re.findall(r"^ *((?:insert|drop)[^;]+;)", output, re.MULTILINE)
    as_owner = ["runuser", "-u", "postgres", "--", "psql", "-XAtU", "users_owner", "-d", "users", "-c"]
    lab.run(primary(lab), [*as_owner, insertion]).check_returncode()
    assert sql(lab, f"select count(*) from {TABLE}") == "5000"
    assert copies(lab).endswith("|f")
    lab.run(primary(lab), [*as_owner, removal]).check_returncode()


@pytest.mark.full
@pytest.mark.parametrize("how", [["stop"], ["kill", "--signal=KILL"]], ids=["stopped", "killed"])
def test_a_restore_that_ends_early_leaves_nothing(lab, moment, how):
    leading = primary(lab)
    command = ["tandem", "restore", "--database", "users", "--to", moment, "-y"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        end = time.monotonic() + 120
        while lab.run(leading, ["test", "-e", f"{FOLDER}/base"]).returncode:
            assert time.monotonic() < end and process.poll() is None
            time.sleep(0.1)
        lab.run(leading, ["systemctl", *how, UNIT]).check_returncode()
        output, _ = process.communicate(timeout=120)
    assert process.returncode != 0, output
    assert cleaned(lab)
    assert copies(lab) == ""


@pytest.mark.full
def test_a_database_of_no_service_is_refused():
    code, output = tandem("-y", database="postgres")
    assert code != 0 and "Databases of services: " in output
