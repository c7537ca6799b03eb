# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Read a journal with libsystemd (sd-journal(3)), in the Journal Export Format. Functions raise `OSError`."""

from __future__ import annotations

import ctypes
import os
import re
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import cache
from pathlib import Path

SYSTEM = "system"
FOLDERS = ("/var/log/journal", "/run/log/journal")
CURSOR = re.compile(r"s=\w{32};i=\w+;b=\w{32};m=\w+;t=([0-9a-f]+);x=\w+")
LOCAL_ONLY = 1
# The store refuses fields of 2 MB.
LONGEST_FIELD_BYTES = 1024**2


def export(field: bytes) -> bytes:
    """Return `NAME=VALUE` in the export format."""
    if b"\n" not in field:
        return field + b"\n"
    name, _, value = field.partition(b"=")
    return b"%b\n%b%b\n" % (name, len(value).to_bytes(8, "little"), value)


def modified(name: str) -> list[int]:
    """Return the modification times of a journal's active files, in nanoseconds. journald sets them for new entries."""
    folder = _machine() if name == SYSTEM else f"{_machine()}.{name}"
    times = []
    for parent in FOLDERS:
        with suppress(FileNotFoundError), os.scandir(f"{parent}/{folder}") as files:
            times += [file.stat().st_mtime_ns for file in files if "@" not in file.name]
    return times


def read(name: str, after: str, limit_bytes: int) -> tuple[bytes, str]:
    """Return the entries after a cursor ("": all) until they reach a limit, and the cursor of the last one."""
    entries = bytearray()
    with _opened(name, after) as journal:
        while len(entries) < limit_bytes and journal.call("next"):
            if (cursor := journal.cursor()) != after:
                entries += journal.entry()
                after = cursor
    return bytes(entries), after


def rewind(name: str, cursor: str, seconds: int) -> str:
    """Return the cursor of the last entry that is this much older than a cursor; "" if there is none."""
    if not (found := CURSOR.fullmatch(cursor)):
        return ""
    until = int(found[1], 16) - seconds * 10**6
    # Backwards, because a search by time can skip entries if the clock was set.
    with _opened(name, cursor) as journal:
        while journal.call("previous"):
            if journal.microseconds() <= until:
                return journal.cursor()
    return ""


@cache
def _machine() -> str:
    return Path("/etc/machine-id").read_text(encoding="ascii").strip()


@cache
def _library() -> ctypes.CDLL:
    return ctypes.CDLL("libsystemd.so.0")


def _checked(result: int, function: str) -> int:
    if result < 0:
        raise OSError(-result, f"sd_journal_{function}: {os.strerror(-result)}")
    return result


class _Journal:
    """An open journal and its present entry."""

    def __init__(self, name: str) -> None:
        self.handle = ctypes.c_void_p()
        namespace = None if name == SYSTEM else name.encode()
        opened = _library().sd_journal_open_namespace(ctypes.byref(self.handle), namespace, LOCAL_ONLY)
        _checked(opened, "open_namespace")

    def call(self, function: str, *arguments: object) -> int:
        return _checked(getattr(_library(), f"sd_journal_{function}")(self.handle, *arguments), function)

    def cursor(self) -> str:
        text = ctypes.c_char_p()
        self.call("get_cursor", ctypes.byref(text))
        cursor = (text.value or b"").decode()
        _library().free(text)
        return cursor

    def microseconds(self) -> int:
        time = ctypes.c_uint64()
        self.call("get_realtime_usec", ctypes.byref(time))
        return time.value

    def entry(self) -> bytes:
        data, size = ctypes.c_void_p(), ctypes.c_size_t()
        next_field = _library().sd_journal_enumerate_available_data
        arguments = (self.handle, ctypes.byref(data), ctypes.byref(size))
        fields = [b"__REALTIME_TIMESTAMP=%d\n" % self.microseconds()]
        # An entry that a power loss has damaged is sent as far as it can be read.
        while next_field(*arguments) > 0:
            fields.append(export(ctypes.string_at(data, min(size.value, LONGEST_FIELD_BYTES))))
        return b"".join(fields) + b"\n"


@contextmanager
def _opened(name: str, cursor: str) -> Iterator[_Journal]:
    journal = _Journal(name)
    try:
        journal.call("set_data_threshold", ctypes.c_size_t(LONGEST_FIELD_BYTES))
        if cursor:
            journal.call("seek_cursor", cursor.encode())
        yield journal
    finally:
        _library().sd_journal_close(journal.handle)
