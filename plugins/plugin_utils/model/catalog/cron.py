# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Schedules in the notation of cron, as systemd writes them: the fix for an entry that was copied from a crontab."""

from __future__ import annotations

import re

SHORTHANDS = {"@midnight": "daily", "@annually": "yearly"} | {
    f"@{name}": name for name in ("hourly", "daily", "weekly", "monthly", "yearly")
}
DAYS = ("Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun")
ITEM = re.compile(r"(\*|\d{1,2})(?:-(\d{1,2}))?(?:/(\d{1,2}))?")
DAY = re.compile(r"([0-7]|[a-z]{3})(?:-([0-7]|[a-z]{3}))?", re.IGNORECASE)


def as_calendar(text: str) -> str | None:
    """Return systemd's notation of a schedule, None if it is not cron's, or has no simple equivalent."""
    if text.strip() in SHORTHANDS:
        return SHORTHANDS[text.strip()]
    fields = text.split()
    if len(fields) != 5:
        return None
    minute, hour, day, month = (
        _field(field, lowest) for field, lowest in zip(fields, (0, 0, 1, 1), strict=False)
    )
    weekdays = "" if fields[4] == "*" else _weekdays(fields[4])
    # With both, cron runs on each of them, systemd only where they meet.
    if None in (minute, hour, day, month, weekdays) or (weekdays and day != "*"):
        return None
    return f"{weekdays} *-{month}-{day} {hour}:{minute}:00".strip()


def _field(text: str, lowest: int) -> str | None:
    found = [ITEM.fullmatch(item) for item in text.split(",")]
    parts = []
    for match in found:
        if match is None:
            return None
        first, last, step = match.groups()
        start = first if first == "*" else f"{int(first):02}"
        if step and first == "*":
            start = f"{lowest:02}"
        parts.append(start + (f"..{int(last):02}" if last else "") + (f"/{int(step)}" if step else ""))
    return ",".join(parts)


def _weekdays(text: str) -> str | None:
    parts = []
    for item in text.split(","):
        match = DAY.fullmatch(item)
        names = [_weekday(name) for name in match.groups() if name] if match else [""]
        if "" in names:
            return None
        parts.append("..".join(names))
    return ",".join(parts)


def _weekday(name: str) -> str:
    if name.isdigit():
        return DAYS[int(name)]
    return name.capitalize() if name.capitalize() in DAYS else ""
