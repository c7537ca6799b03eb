"""Processes that run on one host of the platform: what is refused, what hosts and the database get."""

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.celery_commands import (
    celery_scheduler,
)

BEAT = {"app": "sweep==1", "hosts": "app", "command": ["celery", "-A", "notes", "beat"], "run_on": "one_host"}
ROLE = "tandem_lease_beat"


def services(case, host="msk-app1"):
    return {item["name"]: item for item in case.platform_views["views"][host]["services"]}


def databases(case):
    return {item["name"]: item for item in case.platform_views["postgres"]["databases"]}


def test_each_entry_takes_its_lease_by_a_role_of_its_own(case):
    case.services["beat"] = BEAT
    lease = services(case)["beat"]["lease"]
    assert f"dbname=tandem_leases user={ROLE} " in lease["dsn"]
    assert "host=10.1.0.31,10.2.0.31 " in lease["dsn"]
    assert lease["secret"] in services(case)["beat"]["secrets"]
    assert {"name": f"postgres/{ROLE}", "kind": "random"} in case.platform_views["secrets"]
    assert databases(case)["tandem_leases"] == {
        "name": "tandem_leases",
        "owner": "tandem_leases_owner",
        "runtime": "tandem_leases",
        "init": [],
        "clients": ["10.1.0.21/32", "10.2.0.21/32"],
        "connection_limit": 0,
        "members": {ROLE: 4},
    }


def test_other_entries_need_no_lease(case):
    assert "tandem_leases" not in databases(case)
    assert all(service["lease"] is None for service in services(case).values())


def test_connections_for_leases_are_counted(case):
    case.services["beat"] = BEAT
    case.platform["platform_postgres"]["parameters"]["max_connections"] = 25
    (problem,) = case.problems
    assert problem.what.endswith(" + leases 2")


def test_a_timer_without_a_database_takes_its_lease_there(case):
    sweep = {"app": "sweep==1", "hosts": "app", "command": ["sweep"], "schedule": "daily"}
    case.services["sweep"] = sweep
    case.services["own"] = sweep | {"database": {}}
    assert services(case)["sweep"]["lease"]
    assert services(case)["own"]["lease"] is None
    assert databases(case)["tandem_leases"]["members"] == {"tandem_lease_sweep": 4}
    case.groups["first"] = ["msk-app1"]
    case.services["sweep"]["hosts"] = "first"
    assert services(case)["sweep"]["lease"] is None


@pytest.mark.parametrize(
    "changes",
    [{"port": 5200}, {"instances": 2}, {"manager": "supervisord"}, {"restart": "on-failure"}],
    ids=str,
)
def test_what_could_be_two_or_none_is_refused(case, changes):
    case.services["beat"] = BEAT | changes
    (key,) = changes
    (problem,) = case.derive().problems
    assert problem.where == f"services.beat.{key}"
    assert "can't be combined with run_on: one_host: " in problem.what


@pytest.mark.parametrize(
    ("command", "kind"),
    [
        ("celery -A notes beat", "beat"),
        ("/opt/bin/celery --app=notes beat -l info", "beat"),
        ("python -m celery -A beat worker", ""),
        ("celery -A notes worker -B", "worker"),
        ("celery worker --beat", "worker"),
        ("celery -A notes worker -l info", ""),
        ("beat celery", ""),
        ("other beat", ""),
    ],
)
def test_celerys_scheduler_is_recognized(command, kind):
    assert celery_scheduler(command.split()) == kind
    assert celery_scheduler(["sh", "-c", command]) == kind


def test_a_scheduler_on_two_hosts_gets_a_notice(case):
    case.services["beat"] = {key: value for key, value in BEAT.items() if key != "run_on"}
    (notice,) = [text for text in case.derive().warnings if "beat" in text]
    assert notice == (
        "services.beat: celery beat is Celery's scheduler and runs 2 times, so every task is sent 2 times. "
        "Add run_on: one_host"
    )
    case.services["beat"] = BEAT
    assert not [text for text in case.derive().warnings if "beat" in text]
