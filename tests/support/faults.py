"""The faults that the platform promises to survive, and the load under which they are judged."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from lab import Lab
from tests.support.cluster import primary, standby, undo_faults, wait_settled
from tests.support.disk import FILL_DISK
from tests.support.hosts import APP_HOSTS, site
from tests.support.notes_load import NotesLoad
from tests.support.playbook import play

# Seconds without an acknowledged write that docs/explanation/guarantees.md allows with the profile `fast`.
FAILOVER_SECONDS, SWITCHOVER_SECONDS = 12.0, 3.0
# Postgres stops after its archiver. A failed attempt takes pgBackRest's archive-timeout, and a second of pause.
ARCHIVE_ATTEMPT_SECONDS = 2.0
# So many acknowledged notes show that writes continue: two seconds of the load.
NOTES = 20

Step = Callable[[Lab, str, str], object]
"""What is done to the lab, given the primary and the standby from before the fault."""


@dataclass(frozen=True)
class Fault:
    """A fault. It lasts `hold` seconds, and until writes continue, unless it `blocks` them.

    end: what undoes it, besides `undo_faults`. promise: the seconds without an acknowledged write that are allowed.
    moves: whether the other node is the primary afterwards; None if both are right.
    planned: the primary shuts down in order, so failed attempts to archive add to the promise.
    """

    name: str
    begin: Step
    end: Step | None = None
    hold: float = FAILOVER_SECONDS
    promise: float = FAILOVER_SECONDS
    moves: bool | None = None
    planned: bool = False
    blocks: bool = False


KILL_PRIMARY = Fault("kill-primary", lambda lab, p, s: lab.kill(p), moves=True)
POWER_LOSS = Fault("power-loss-primary", lambda lab, p, s: lab.power_loss(p), moves=True)
CUT_SITE = Fault("cut-primary-site", lambda lab, p, s: lab.cut(site(p)), moves=True)


def full_disk(name: str, place: Callable[[str, str], str]) -> Fault:
    """Return the fault that a disk has no space for a minute. Writes may wait until 15 s after that.

    place: the host, given the primary and the standby.
    """
    return Fault(
        name, lambda lab, p, s: lab.run(place(p, s), FILL_DISK, check=True), hold=60, promise=75, blocks=True
    )


def boot(lab: Lab, host: str) -> None:
    """Power a host on and wait until it answers."""
    lab.boot(host)
    lab.wait(host)


def switch_over(_lab: Lab, _primary: str, _standby: str) -> None:
    """Move the primary on purpose, as an operator does."""
    play("playbooks/postgres_switchover.yml", nice=10)


def archiving_delay(lab: Lab, host: str, since: int) -> float:
    """Return the seconds that a switchover may take longer because archive_command failed on the old primary.

    Raises AssertionError if the host's Postgres has not shut down after `since`, a Unix time.
    """
    command = ["journalctl", "-u", "tandem-postgres", "--since", f"@{since}", "-o", "cat", "--no-pager"]
    journal = lab.run(host, command, timeout=60).stdout
    _, requested, rest = journal.partition("received fast shutdown request")
    assert requested, journal[-3000:]
    shutdown = rest.partition("database system is shut down")[0]
    return ARCHIVE_ATTEMPT_SECONDS * shutdown.count("archive command failed")


def wait_whole(lab: Lab) -> None:
    """Wait until Postgres has both nodes, and all hosts serve requests."""
    wait_settled(lab, 180)
    for host in APP_HOSTS:
        # The boot has queued this job. The command only waits for it.
        lab.run(host, ["systemctl", "start", "tandem-serving.service"], timeout=90, check=True)


@contextmanager
def writing(lab: Lab, *, health_checks: bool = False) -> Iterator[NotesLoad]:
    """Write ten notes a second during the block, and until the platform is whole after it.

    Raises AssertionError if a note is lost or doubled.
    """
    with NotesLoad(lab, patience=5, health_checks=health_checks) as load:
        try:
            load.wait_for(NOTES)
            yield load
            wait_whole(lab)
            load.wait_for(NOTES)
        finally:
            print(f"\n{load.summary()}")
    assert load.lost_or_doubled() == []


def inject(lab: Lab, fault: Fault, wait_for_writes: Callable[[], None]) -> str:
    """Begin a fault, hold it, and end it, except for `undo_faults`. Return the primary from before."""
    leader, follower = primary(lab), standby(lab)
    fault.begin(lab, leader, follower)
    try:
        time.sleep(fault.hold)
        if not fault.blocks:
            wait_for_writes()
    finally:
        if fault.end:
            fault.end(lab, leader, follower)
    return leader


def survive(lab: Lab, fault: Fault) -> None:
    """Run a fault and its repair while notes are written. Raises AssertionError if a promise is broken."""
    wait_whole(lab)
    started = int(time.time())
    with writing(lab) as load:
        leader = inject(lab, fault, lambda: load.wait_for(NOTES))
        undo_faults(lab)
    assert fault.moves in (None, primary(lab) != leader), f"the primary was {leader}, and is {primary(lab)}"
    promise = fault.promise + (archiving_delay(lab, leader, started) if fault.planned else 0)
    assert load.longest_gap() <= promise, load.summary()
