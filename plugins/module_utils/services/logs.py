# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The logs of services on a host. Knows nothing of Ansible."""

from __future__ import annotations

import heapq
import json
import re
import subprocess
import tempfile
import threading
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime
from itertools import chain, islice
from operator import itemgetter
from typing import Any

from ..times import seconds_of

CALL_SECONDS = 60
FIELDS = "MESSAGE,SYSLOG_IDENTIFIER,_COMM,_PID"
AGO = re.compile(r"([0-9]{1,9}) ?([smhd])")
UNIT_SECONDS = {"s": 1, "m": 60, "h": 3600, "d": 86400}
COLOR = re.compile(r"\x1b\[[0-9;]*m")
# A terminal would obey them. Tabs and new lines stay.
CONTROL = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]")

Entry = dict[str, Any]  # time, service, program, pid, message
Record = Mapping[str, Any]  # as journalctl prints it


class LogError(Exception):
    """The journal can't be read; the message contains the reason."""


@dataclass(frozen=True)
class Found:
    """Entries, the oldest first. `after`: where to continue. `cut`: whether earlier ones were left out."""

    entries: list[Entry]
    after: str
    cut: bool = False


def start_of(since: str, now: float) -> float:
    """Return a time, or one such as `2h` before `now`, in seconds of time.time(). Raises `ValueError` with the form."""
    if found := AGO.fullmatch(since.strip()):
        return max(now - int(found[1]) * UNIT_SECONDS[found[2]], 0)
    try:
        return max(seconds_of(since), 0)
    except ValueError:
        raise ValueError(
            f'{since!r} is not a time. Next: write it as 30m, 1h, 2d, or as "2026-12-31 23:59:59", in UTC'
        ) from None


def last(names: Sequence[str], count: int, now: float, since: float = 0, text: str = "") -> Found:
    """Return the last entries of services, and of systemd about their units, that contain `text`. Raises `LogError`."""
    options = ["--reverse", *([f"--since=@{since:.6f}"] if since else [])]
    positions, streams = [], []
    with ExitStack() as stack:
        for name, records in [(name, stack.enter_context(_journal(name, options))) for name in names]:
            newest = list(islice(records, 1))
            positions.append(newest[0]["__CURSOR"] if newest else f"@{max(now, since):.6f}")
            streams.append(_entries(name, chain(newest, records)))
        merged = heapq.merge(*streams, key=itemgetter("time"), reverse=True)
        entries = list(islice((entry for entry in merged if text in entry["message"]), count + 1))
    return Found(entries[:count][::-1], " ".join(positions), len(entries) > count)


def following(names: Sequence[str], after: str, text: str = "") -> Found:
    """Return all entries with `text` since `after`, where a call for the same names ended. Raises `LogError`."""
    positions, entries = [], []
    for name, position in zip(names, after.split(), strict=True):
        option = "--since" if position.startswith("@") else "--after-cursor"
        with _journal(name, [f"{option}={position}"]) as journal:
            records = list(journal)
        positions.append(records[-1]["__CURSOR"] if records else position)
        entries += [entry for entry in _entries(name, iter(records)) if text in entry["message"]]
    return Found(sorted(entries, key=itemgetter("time")), " ".join(positions))


def lines_of(entry: Mapping[str, Any], host: str) -> list[str]:
    """Return an entry as `journalctl --output=short-iso --utc` prints it."""
    time = datetime.fromtimestamp(entry["time"], UTC).isoformat(timespec="seconds")
    pid = f"[{entry['pid']}]" if entry["pid"] else ""
    start = _printable(f"{time} {host} {entry['program']}{pid}: ").replace("\n", " ")
    first, *rest = _printable(entry["message"].replace("\r\n", "\n").rstrip("\r\n")).split("\n")
    return [start + first, *(" " * len(start) + line for line in rest)]


def _printable(text: str) -> str:
    return CONTROL.sub(lambda found: f"\\x{ord(found[0]):02x}", COLOR.sub("", text))


def _entries(name: str, records: Iterator[Record]) -> Iterator[Entry]:
    for record in records:
        yield {
            "time": int(record["__REALTIME_TIMESTAMP"]) / 1e6,
            "service": name,
            "program": _text(record.get("SYSLOG_IDENTIFIER") or record.get("_COMM")),
            "pid": int(record["_PID"]) if record.get("_PID") else None,
            "message": _text(record.get("MESSAGE")),
        }


def _text(value: Any) -> str:
    """Return a field. It is a list of bytes if it is not printable, and a list of values if an entry repeats it."""
    if not isinstance(value, list):
        return str(value or "")
    if all(isinstance(item, int) for item in value):
        return bytes(value).decode(errors="backslashreplace")
    return _text(value[0])


@contextmanager
def _journal(name: str, options: Sequence[str]) -> Iterator[Iterator[Record]]:
    """Yield the records of a service while journalctl prints them, and stop it afterwards. Raises `LogError`."""
    units = (f"{name}@*", f"{name}-migrate", f"{name}.service", f"{name}.timer")
    command = ["journalctl", "--no-pager", "--quiet", "--all", "--output=json", f"--output-fields={FIELDS}"]
    command += [*options, f"--namespace=+{name}", *(f"--unit={unit}" for unit in units)]
    with tempfile.TemporaryFile() as errors:
        try:
            process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=errors)
        except OSError as error:
            raise LogError(str(error)) from error
        timer = threading.Timer(CALL_SECONDS, process.kill)

        def records() -> Iterator[Record]:
            yield from (json.loads(line) for line in process.stdout or () if line.endswith(b"\n"))
            if process.wait() < 0:
                raise LogError(f"the search takes more than {CALL_SECONDS} s. Next: limit it with --since")
            if process.returncode:
                errors.seek(0)
                reason = errors.read().decode(errors="replace").strip()
                raise LogError(reason or f"journalctl ended with {process.returncode}")

        with process:
            timer.start()
            try:
                yield records()
            finally:
                timer.cancel()
                process.kill()
