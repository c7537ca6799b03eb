"""The present release of the shop works with the data of the earlier one."""

from tests.support.load import Load
from tests.support.playbook import ROOT
from tests.upgrade.conftest import FOLDER


def test_it_is_deployed_under_load(lab, present):
    with Load(
        lab, FOLDER / "applications-load.log", seconds=1500, orders=0.5, reads=2, users=3, patience=15
    ) as load:
        run = present.play("site", "-e", f"platform_project_dir={ROOT}", nice=10)
        load.stop()
    print(f"applications deployed in {run.seconds:.0f} s; {load.summary()}")
    assert load.lost_or_doubled() == []
    assert load.ledger.failures() == []
