"""Users notice nothing of the upgrade, and a second run changes nothing."""

from tests.upgrade.conftest import FOLDER


def test_no_request_failed_and_no_order_is_lost_or_doubled(present, upgrade):
    assert upgrade.load.lost_or_doubled() == []
    assert upgrade.load.ledger.failures() == []


def test_no_service_is_built_again(present, upgrade):
    assert upgrade.new_releases == set()


def test_a_second_run_changes_nothing(present):
    again = present.play("site", log=FOLDER / "second.log")
    print(f"second run: {again.seconds:.0f} s")
    assert again.hosts_changed == {}, again.changed_tasks()
