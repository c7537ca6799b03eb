"""No entry that a journal still has is missing in a store, whatever fails on the way.

Both hosts have a store and send their journals to both.
"""

from __future__ import annotations

import time
import uuid
from collections.abc import Iterator
from itertools import cycle
from pathlib import Path

import pytest

from lab import Lab
from tests.support.log_store import LogStore, LogStoreError
from tests.support.waiting import wait

MSK, SPB = "m-upload-msk", "m-upload-spb"
SERVICES = ("orders", "users", "products")
OUTAGE = 20
"""Seconds; twice the time that an uploader sends again at its start."""
ARRIVES = 120
"""Seconds until all entries are in a store again; uploaders wait up to 30 s before they restart."""

# Numbered lines at a steady rate: arguments are the text before the number, how many, and how many a second.
WRITER = """import sys, time
mark, count, rate = sys.argv[1], int(sys.argv[2]), float(sys.argv[3])
began = time.monotonic()
for number in range(count):
    time.sleep(max(0, began + number / rate - time.monotonic()))
    print(f"{mark} line {number}", flush=True)
"""
# Messages in journald's own protocol, which has no limit of lines.
UNUSUAL = r"""import fcntl, os, socket, sys, time
journal = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
journal.connect("/run/systemd/journal/socket")
for text in ("two\nlines", "\0 ü", "x" * 3_000_000, "last"):
    value = f"{sys.argv[1]} {text}".encode()
    file = os.memfd_create("entry", os.MFD_ALLOW_SEALING)
    os.write(file, b"MESSAGE\n" + len(value).to_bytes(8, "little") + value + b"\n")
    fcntl.fcntl(file, fcntl.F_ADD_SEALS, 0b1111)  # all seals
    socket.send_fds(journal, [b""], [file])
time.sleep(2)  # journald reads the name of the process
"""


@pytest.fixture(scope="module")
def lab() -> Lab:
    return Lab([Path(__file__).resolve().parents[2] / "inventory"])


@pytest.fixture(scope="module")
def stores(lab: Lab) -> list[LogStore]:
    return [LogStore(lab, host) for host in (MSK, SPB)]


@pytest.fixture(autouse=True)
def _started(lab: Lab) -> Iterator[None]:
    """Afterwards all runs, and systemd has forgotten the failures for which it delays the next start."""
    yield
    for host in (MSK, SPB):
        if not lab.running(host):
            lab.boot(host)
        lab.run(host, ["systemctl", "start", "tandem-victoria-logs"], check=True)
        lab.run(host, ["systemctl", "reset-failed", "journal-upload-*"], check=True)


def write(lab: Lab, host: str, count: int, rate: float) -> tuple[str, set[str]]:
    """Start three services with their own journals and one without; return the mark of their lines, and the lines."""
    mark = f"mark{uuid.uuid4().hex}"
    for service in (*SERVICES, "system"):
        command = ["systemd-run", "--quiet", "--collect", "-p", "LogRateLimitBurst=1000000"]
        command += ["-p", f"LogNamespace={service}"] if service != "system" else []
        text = f"{mark} {service}"
        lab.run(host, [*command, "python3", "-c", WRITER, text, str(count), str(rate)], check=True)
    return mark, {f"{mark} {name} line {number}" for name in (*SERVICES, "system") for number in range(count)}


def kept(lab: Lab, host: str, mark: str) -> set[str]:
    """Return the lines that the host's journals have."""
    command = f"journalctl --namespace='*' -o cat _COMM=python3 | grep '^{mark}'"
    return set(lab.run(host, ["sh", "-c", command]).stdout.splitlines())


def wait_stored(store: LogStore, mark: str, lines: set[str]) -> float:
    """Wait until the store has all these lines; return the seconds that it took."""
    began = time.monotonic()
    while True:
        try:
            stored = {entry["_msg"] for entry in store.query(f'_COMM:=python3 "{mark}" | fields _msg', 3600)}
        except LogStoreError as error:  # it is starting
            stored, problem = set(), str(error)
        else:
            problem = ""
        missing = lines - stored
        if not missing:
            return time.monotonic() - began
        assert time.monotonic() < began + ARRIVES, (
            f"{store.host} lacks {len(missing)} of {len(lines)} lines, such as {min(missing)}. {problem}"
        )
        time.sleep(1)


def test_all_journals_arrive_in_both_stores(lab: Lab, stores: list[LogStore]) -> None:
    """Also when several journals are written at the same time."""
    mark, lines = write(lab, MSK, 10000, 2000)
    time.sleep(5)  # the time of writing
    for store in stores:
        print(f"{store.host}: {wait_stored(store, mark, lines):.0f} s")


def test_a_host_has_one_uploader_for_each_store(lab: Lab) -> None:
    assert lab.run(MSK, ["pgrep", "--count", "--full", "journal_upload.py"]).stdout == "2\n"


def test_unusual_entries_arrive_and_stop_no_others(lab: Lab, stores: list[LogStore]) -> None:
    mark = f"mark{uuid.uuid4().hex}"
    lab.run(MSK, ["python3", "-c", UNUSUAL, mark], check=True)
    cut = f"{mark} ".ljust(1024**2 - len("MESSAGE="), "x")
    wait_stored(stores[0], mark, {f"{mark} two\nlines", f"{mark} \0 ü", cut, f"{mark} last"})


def test_neither_a_stopped_store_nor_a_killed_uploader_loses_entries(
    lab: Lab, stores: list[LogStore]
) -> None:
    """The store of one site is stopped, and the uploader for the other one is killed again and again."""
    msk, spb = stores
    mark, lines = write(lab, MSK, OUTAGE * 300, 300)
    lab.run(SPB, ["systemctl", "stop", "tandem-victoria-logs"], check=True)
    end = time.monotonic() + OUTAGE
    for pause in cycle((1, 4 / 3, 5 / 3)):
        time.sleep(pause)
        lab.run(MSK, ["systemctl", "kill", "-s", "KILL", "journal-upload-msk"], check=True)
        # systemd would wait longer each time.
        lab.run(MSK, ["systemctl", "restart", "journal-upload-msk"], check=True)
        if time.monotonic() > end:
            break
    print(f"killed uploader: {wait_stored(msk, mark, lines):.0f} s")
    lab.run(SPB, ["systemctl", "start", "tandem-victoria-logs"], check=True)
    print(f"stopped store: {wait_stored(spb, mark, lines):.0f} s")


def test_a_power_loss_loses_nothing_that_a_journal_still_has(lab: Lab, stores: list[LogStore]) -> None:
    """Neither entries of the host nor those that its store had accepted from others."""
    own, _ = write(lab, SPB, 3000, 100)
    others, lines = write(lab, MSK, 3000, 100)
    wait(lambda: len(kept(lab, SPB, own)) > 4 * 1500, 60, "half of the lines")
    for service in SERVICES:
        lab.run(SPB, ["journalctl", f"--namespace={service}", "--sync"], check=True)
    lab.run(SPB, ["journalctl", "--sync"], check=True)
    time.sleep(5)  # for entries that are sent, but not on the disk
    lab.power_loss(SPB)
    lab.boot(SPB)
    survived = kept(lab, SPB, own)
    assert len(survived) > 4 * 1500, "the journals kept too little to prove anything"
    for store in stores:
        print(f"{store.host}: {wait_stored(store, others, lines):.0f} s")
        print(f"{store.host}: {wait_stored(store, own, survived):.0f} s, {len(survived)} lines survived")
