"""Every restore reads a time in the same way: as Tandem prints it, and never as another one."""

import runpy
import sys
from datetime import UTC, datetime
from importlib import import_module
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.module_utils import s3_client
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import bucket

ROLES = Path(__file__).parents[2] / "roles"
MOMENT = datetime(2026, 12, 26, 4, 5, tzinfo=UTC).timestamp()


def copy_seconds(text):
    utc = runpy.run_path(str(ROLES / "backup_copy/files/backup_copy.py"))["utc"]
    return datetime.fromisoformat(utc(text)).timestamp()


@pytest.fixture(params=["databases", "volumes", "backup copy", "secret store"])
def seconds(request, monkeypatch):
    monkeypatch.syspath_prepend(ROLES / "pgbackrest/files")
    monkeypatch.setitem(sys.modules, "s3_client", s3_client)
    return {
        "databases": lambda text: import_module("backups.planning").moment(text).timestamp(),
        "volumes": lambda text: runpy.run_path(str(ROLES / "restic/files/volumes.py"))["moment"](text),
        "backup copy": copy_seconds,
        "secret store": bucket._seconds,
    }[request.param]


@pytest.mark.parametrize(
    ("text", "later"),
    [
        ("2026-12-26 04:05:07 UTC", 7),  # plans, `tandem status`
        ("2026-12-26 04:05 UTC", 0),  # deployments, copies of the secret store
        ("Sat 2026-12-26 04:05:07 UTC", 7),  # systemd
        ("2026-12-26T04:05:07Z", 7),
        ("20261226T040507Z", 7),
        (" 2026-12-26\u00a0 04:05 utc\r\n", 0),
        ("2026-12-26 04:05:07.25 UTC", 7.25),
        ("2026-12-26 05:05:07.25+01", 7.25),  # psql
        ("2026-12-26T07:05:07.250000000+03:00", 7.25),  # restic
        ("2026-12-26 01:05:07 -0300", 7),  # git
        ("2026-12-26 04:05", 0),
        ("2026-12-26_04:05", 0),
        ("2026-12-26 04", -300),
        ("2026-12-26", -4 * 3600 - 300),
    ],
)
def test_a_time_is_read(seconds, text, later):
    assert seconds(text) == MOMENT + (int(later) if seconds is copy_seconds else later)


@pytest.mark.parametrize(
    "text",
    [
        *(f"2026-12-26 {time}" for time in ("04.05", "04,05", "04-05", "04:05.30", "04.05.30", "04.05 UTC")),
        *(f"2026-12-26 04:05 {zone}" for zone in ("CET", "PM", "UTC+3", "+03:00 UTC")),
        *("2026-12-26+01:00", "2026-12-26 25:00", "2026-02-30", "26.12.2026", "10 minutes ago", "UTC", ""),
    ],
)
def test_what_could_be_misread_is_refused_with_the_form(seconds, text):
    with pytest.raises(Exception, match=r'is not a time.*"2026-12-31 23:59:59", in UTC'):
        seconds(text)
