"""A restore of tables that is only predicted, refused or interrupted leaves nothing.

tests/e2e/test_platform.py has one that succeeds.
"""

from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.support.backups import RESTORE_UNIT, SCRATCH, left_by_restore, restorable_moment, restored_schemas
from tests.support.cli import tandem
from tests.support.cluster import primary

pytestmark = pytest.mark.lab("small", keeps=True)

RESTORE = ("restore", "--database", "notes")


@pytest.fixture(scope="module")
def moment(lab):
    return restorable_moment(lab)


def test_a_prediction_changes_nothing(lab, moment):
    assert "Backup: " in tandem(*RESTORE, "--table", "note", "--to", moment, "--check").text
    assert restored_schemas(lab, primary(lab), "notes") == ""


def test_a_database_of_no_service_is_refused():
    refused = tandem("restore", "--database", "postgres", "-y", code=None)
    assert refused.code != 0 and "Databases of services: " in refused.text


@pytest.mark.parametrize("how", ["stop", "kill --signal=KILL"], ids=["stopped", "killed"])
def test_a_restore_that_ends_early_leaves_nothing(lab, moment, how):
    leading = primary(lab)
    # On the host, because a small database is restored in seconds.
    interrupt = f"until [ -e {SCRATCH}/base ]; do sleep 0.1; done; systemctl {how} {RESTORE_UNIT}"
    with ThreadPoolExecutor() as pool:
        restore = pool.submit(tandem, *RESTORE, "--to", moment, "-y", code=None)
        lab.run(leading, ["timeout", "120", "sh", "-c", interrupt], timeout=130, check=True)
    assert restore.result().code != 0, restore.result().text
    assert left_by_restore(lab, leading) == ""
    assert restored_schemas(lab, leading, "notes") == ""
