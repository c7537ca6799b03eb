# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Times that people write, and times in JSON documents."""

from __future__ import annotations

import re
from datetime import UTC, datetime

# ISO 8601, or as Tandem prints times. `fromisoformat` alone takes 04.05 for 04:00:00.05, and 04-05 for an offset.
TIME = re.compile(
    r"(?:(?:MON|TUE|WED|THU|FRI|SAT|SUN) )?(?P<time>\d{4}-?\d\d-?\d\d(?:[ T_-]\d\d(?P<minutes>:?\d\d"
    r"(?::?\d\d(?:[.,]\d+)?)?)?)?) ?(?:UTC|Z|(?(minutes)(?P<offset>[+-]\d\d(?::?\d\d)?)))?"
)


def seconds_of(text: str) -> float:
    """Return a time, by default in UTC, in seconds of time.time(). Raises `ValueError`."""
    found = TIME.fullmatch(" ".join(text.upper().split()))
    moment = datetime.fromisoformat(found["time"] + (found["offset"] or "") if found else "")
    return moment.replace(tzinfo=moment.tzinfo or UTC).timestamp()


def iso(seconds: float | None) -> str | None:
    """Return seconds of time.time() as 2026-12-31T23:59:59Z; None without a time."""
    return f"{datetime.fromtimestamp(seconds, UTC):%Y-%m-%dT%H:%M:%SZ}" if seconds else None
