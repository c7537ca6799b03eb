"""Choose the repository, the backup and the timeline from which a moment can be restored."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Iterable, Mapping, Sequence
from datetime import UTC, datetime
from typing import Any

from . import archive, node, passwords, pgbackrest, psql, state
from .archive import Archive
from .records import Timeline, follows, intact, missing, timeline_at

# The plan, and later what is done.
STATE_FILE = "restore.json"
# ISO 8601, or as Tandem prints times. `fromisoformat` alone takes 04.05 for 04:00:00.05, and 04-05 for an offset.
TIME = re.compile(
    r"(?:(?:MON|TUE|WED|THU|FRI|SAT|SUN) )?(?P<time>\d{4}-?\d\d-?\d\d(?:[ T_-]\d\d(?P<minutes>:?\d\d"
    r"(?::?\d\d(?:[.,]\d+)?)?)?)?) ?(?:UTC|Z|(?(minutes)(?P<offset>[+-]\d\d(?::?\d\d)?)))?"
)


class Refused(Exception):
    """The restore is not possible; the message says why."""


def moment(text: str) -> datetime:
    """Return a moment; without an offset it is UTC. Raises `Refused`."""
    found = TIME.fullmatch(" ".join(text.upper().split()))
    try:
        parsed = datetime.fromisoformat(found["time"] + (found["offset"] or "") if found else "")
    except ValueError:
        raise Refused(f'{text!r} is not a time. Write it as "2026-12-31 23:59:59", in UTC') from None
    return parsed.replace(tzinfo=parsed.tzinfo or UTC).astimezone(UTC)


def past(text: str) -> datetime:
    """Return a moment that is not in the future. Raises `Refused`."""
    found = moment(text)
    if found.timestamp() > time.time():
        raise Refused(f"{text_of(found.timestamp())} is in the future")
    return found


def plan(to: str, repositories: list[str], seconds: float) -> str:
    """Choose the backup, remember the choice, and return the plan as text. Raises `Refused`.

    `seconds`: how long the last verification took, which restores everything.
    """
    target = past(to)
    leads = node.leads() and node.running()
    known = state.read(STATE_FILE)
    if known.get("target") != target.isoformat() or not known["done"]:
        # A repository that was away may lack the history of the present timeline.
        archives = archive.complete(repositories) if leads else archive.read(repositories)
        known = {
            "target": target.isoformat(),
            **choose(target.timestamp(), archives, timelines(archives)),
            # An interrupted run has stopped Postgres, and has read them before.
            "passwords": passwords.read() if leads else known.get("passwords", {}),
        }
        state.write(STATE_FILE, json.dumps(known))
    if leads:
        # Postgres finds the moment by the first commit after it, so there has to be one.
        psql.execute("select pg_current_xact_id()")
    lost = time.time() - target.timestamp()
    lines = [
        f"Restore all databases to {text_of(target.timestamp())}.",
        f"Lost: everything written since then, in the last {duration(lost)}.",
        f"Backup: {known['label']} of {known['host']}, {duration(target.timestamp() - known['stop'])} older.",
        f"Duration: about {duration(seconds + 30)} without the services.",
        "Kept: the archive keeps all. A standby keeps its data until the restored node accepts writes.",
    ]
    lines += warnings(known)
    if known["done"]:
        lines.append("This node is restored already. The remaining steps follow.")
    return "\n".join(lines)


def warnings(known: Mapping[str, Any]) -> list[str]:
    """Return what may go wrong with a choice."""
    found = []
    if known.get("damaged"):
        found.append("Warning: the backup has damaged pages, and there is no other one.")
    if known["lacking"]:
        found.append(
            f"Warning: {known['lacking']} WAL segments are missing. The restore fails if it needs one."
        )
    return found


def duration(seconds: float) -> str:
    """Return a duration in words."""
    for unit, length in (("days", 86400), ("hours", 3600), ("minutes", 60)):
        if seconds >= 2 * length:
            return f"{seconds / length:.1f} {unit}"
    return f"{seconds:.0f} seconds"


def text_of(when: float) -> str:
    """Return a time in UTC."""
    return f"{datetime.fromtimestamp(when, UTC):%Y-%m-%d %H:%M:%S} UTC"


def choose(when: float, archives: Sequence[Archive], known: Mapping[int, Timeline]) -> dict[str, Any]:
    """Return the choice for a moment: an intact backup, with the fewest gaps after it, as new as possible.

    `known`: the timelines of all archives and of this node. Raises `Refused`.
    """
    timeline = timeline_at(known, when)
    history = f"{timeline:08X}.history"
    choices, without = [], []
    for archive_ in archives:
        usable = [b for b in archive_.backups if b.stop < when and follows(b, timeline, known)]
        if usable and timeline > 1 and history not in archive_.files:
            without.append(archive_.host)
        elif usable:
            backup = (intact(usable) or usable)[-1]
            gaps = len(missing(archive_.files, backup.first_segment))
            choices.append((backup.damaged, gaps, -backup.stop, archive_, backup))
    if not choices and without:
        raise Refused(
            f"the archive of {' and '.join(without)} lacks {history}, without which the time can't be reached"
        )
    if not choices:
        oldest = min((archive_.backups[0].stop for archive_ in archives), default=None)
        since = f"the oldest one ended {text_of(oldest)}" if oldest else "there is none"
        raise Refused(f"no backup that can be reached is older than the time; {since}")
    _, gaps, _, archive_, backup = min(choices, key=lambda choice: choice[:3])
    return {
        "repository": archive_.number,
        "host": archive_.host,
        "timeline": timeline,
        "label": backup.label,
        "stop": backup.stop,
        "size": backup.size,
        "damaged": backup.damaged,
        "lacking": gaps,
        "done": False,
    }


def timelines(archives: Iterable[Archive]) -> dict[int, Timeline]:
    """Return all timelines that an archive or this node knows, except the first one.

    A timeline began when the first of them got its history file. A file that was archived again has a later time.
    """
    began: dict[str, float] = {path.name: path.stat().st_mtime for path in archive.WAL.glob("*.history")}
    texts = {name: (archive.WAL / name).read_text() for name in began}
    for archive_ in archives:
        for name, time_ in pgbackrest.histories(archive_.number, archive_.folder).items():
            began[name] = min(time_, began.get(name, time_))
            if name not in texts:
                texts[name] = pgbackrest.history(archive_.number, archive_.folder, name)
    return {int(name[:8], 16): Timeline.read(began[name], text) for name, text in texts.items()}
