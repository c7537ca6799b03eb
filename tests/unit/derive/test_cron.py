"""A schedule of a crontab is refused with its equivalent for systemd."""

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.cron import as_calendar
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.schedules import calendar_problem


@pytest.mark.parametrize(
    ("text", "calendar"),
    [
        ("0 3 * * *", "*-*-* 03:00:00"),
        ("*/5 * * * *", "*-*-* *:00/5:00"),
        ("30 8-18/2 * * 1-5", "Mon..Fri *-*-* 08..18/2:30:00"),
        ("0,30 0 1 */3 *", "*-01/3-01 00:00,30:00"),
        ("0 9 * * sat,0", "Sat,Sun *-*-* 09:00:00"),
        ("@daily", "daily"),
    ],
)
def test_the_equivalent_is_what_systemd_reads(text, calendar):
    assert as_calendar(text) == calendar
    assert calendar_problem(calendar) is None


@pytest.mark.parametrize(
    "text", ["*-*-* 03:00:00", "Mon *-*-* 09:00 UTC", "0 0 13 * 5", "0 0 * jan *", "@reboot", "a b c d e"]
)
def test_others_have_none(text):
    assert as_calendar(text) is None


def test_it_is_the_fix(case):
    case.services["sweep"] = {"part_of": "users", "command": ["users", "sweep"], "schedule": "0 3 * * *"}
    (problem,) = case.derive().problems
    assert "cron" in problem.what
    assert 'as in "*-*-* 03:00:00"' in problem.fix
