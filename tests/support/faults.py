"""The faults that the platform promises to survive, each run under load and judged by the offline checker."""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from lab import Lab
from tests.bench.machine import speed
from tests.support.cluster import MONITOR_PORT, primary, standby, wait_settled
from tests.support.disk import FILL_DISK, FREE_DISK
from tests.support.hosts import APP_HOSTS, BROKERS, DATACENTERS, EDGES, WITNESS, site
from tests.support.load import ORDERS, READS, USERS, Load
from tests.support.orderflow import check
from tests.support.orderstate import found, payment_gap, queue_leaders, stock, wait_members, wait_quiet
from tests.support.playbook import playbook

WORKERS = r"/bin/[a-z-]+ (relay|consume)$"
HOLD_SECONDS = 20.0
LONGEST_LOAD_SECONDS = 1800.0
# Postgres stops after its archiver. A failed attempt takes pgBackRest's archive-timeout, and a second of pause.
ARCHIVE_ATTEMPT_SECONDS = 2.0
# The `speed` of the machine on which the guarantees were measured, rounded up.
USUAL_MACHINE_SECONDS = 0.35


@dataclass(frozen=True)
class Fault:
    """A fault: how it begins and how it is undone, given the lab, the primary and the standby.

    begin: may return the seconds for which no host was left but one that was still booting.
    hold: seconds between the two, under load. total: seconds of load; None: until the fault is undone.
    promise: seconds without a successful write that profile `fast` allows (docs/explanation/guarantees.md).
    """

    name: str
    begin: Callable[[Lab, str, str], float | None]
    end: Callable[[Lab, str, str], None]
    hold: float = HOLD_SECONDS
    total: float | None = 40.0
    promise: float = 12.0


@dataclass(frozen=True)
class Outcome:
    """What clients saw, and what became of their orders everywhere; times in seconds.

    write_gap: without an acknowledged order. payment_gap: without a payment at the provider, so without a message that
    went through the broker. quiet_after: from the end of the load until every order was final and every event sent.
    load: the part of the full load that the clients made, see `load_share`.
    boot_wait: what the fault's `begin` returned. The promise for a single fault does not cover this time.
    """

    fault: str
    primary: str
    contradictions: list[str]
    write_gap: float
    payment_gap: float
    whole_after: float
    quiet_after: float
    summary: str
    load: float
    boot_wait: float

    def line(self) -> str:
        """The outcome for a table."""
        lost = (
            f"{len(self.contradictions)} CONTRADICTIONS" if self.contradictions else "nothing lost or doubled"
        )
        return (
            f"{self.fault:24} primary {self.primary:10} write gap {self.write_gap:5.1f} s, payment gap "
            f"{self.payment_gap:5.1f} s, whole again {self.whole_after:4.1f} s after healing, orders done "
            f"{self.quiet_after:4.1f} s later, {lost} ({self.load:.0%} of the full load, {self.summary})"
        )


def boot(lab: Lab, host: str) -> None:
    """Power a host on and wait until it answers."""
    lab.boot(host)
    lab.wait(host)


def signal(lab: Lab, host: str, name: str) -> None:
    """Send a signal to every process of a host's Postgres, but not to its keeper."""
    lab.run(host, ["pkill", f"-{name}", "-x", "postgres"], timeout=20).check_returncode()


def switch_over(_lab: Lab, _primary: str, _standby: str) -> None:
    """Move the primary on purpose, as an operator does."""
    run = playbook("playbooks/postgres_switchover.yml", nice=10)
    assert run.rc == 0, run.output[-3000:]


def kill_queue_leader(lab: Lab, _primary: str, _standby: str) -> None:
    """Power off the broker's host that leads most queues."""
    lab.kill(queue_leaders(lab)[0])


def kill_in_turn(lab: Lab, first: str, second: str) -> float:
    """Power off the primary's host. Then, three times: boot it, and power off the other once Postgres has both.

    Postgres may have both before the services of the booted host have started. No host serves requests then.
    Returns the longest such time in seconds.
    """
    lab.kill(first)
    time.sleep(HOLD_SECONDS)
    longest = 0.0
    for killed, other in ((first, second), (second, first), (first, second)):
        lab.boot(killed)
        wait_settled(lab, timeout=300)
        lab.kill(other)
        lost = time.monotonic()
        # The boot has queued this job. The command only waits for it.
        lab.run(killed, ["systemctl", "start", "tandem-serving.service"], timeout=90).check_returncode()
        waited = time.monotonic() - lost
        longest = max(longest, waited)
        time.sleep(max(0.0, HOLD_SECONDS - waited))
    return longest


def boot_brokers(lab: Lab, _primary: str, _standby: str) -> None:
    """Power on what is off of the broker's hosts."""
    for host in BROKERS:
        if not lab.running(host):
            boot(lab, host)


def kill_workers(lab: Lab, _primary: str, _standby: str) -> None:
    """Kill every relay and consumer at once, with what they have in hand."""
    for host in APP_HOSTS:
        lab.run(host, ["pkill", "-KILL", "-f", WORKERS], timeout=20).check_returncode()


def full_disk(name: str, place: Callable[[str, str], str]) -> Fault:
    """Return the fault that a disk has no space for a minute. Writes may wait until it has space again.

    place: the host, given the primary and the standby.
    """

    def run(command: list[str]) -> Callable[[Lab, str, str], None]:
        return lambda lab, p, s: lab.run(place(p, s), command, timeout=60).check_returncode()

    return Fault(name, run(FILL_DISK), run(FREE_DISK), hold=60.0, total=90.0, promise=75.0)


def cut_during_request(lab: Lab, primary: str, _standby: str) -> None:
    """Cut the primary from the witness while it waits for the response of the failover monitor."""
    lock = "begin; lock table pgautofailover.node in exclusive mode; select pg_sleep(3)"
    command = ["psql", "-p", str(MONITOR_PORT), "-d", "pg_auto_failover", "-Xqc", lock]
    with lab.popen(WITNESS, command, user="postgres") as locked:
        time.sleep(2)
        lab.cut_link(site(primary), site(WITNESS))
        assert locked.wait(20) == 0


def heal(lab: Lab, _primary: str, _standby: str) -> None:
    """Undo a fault of the network."""
    lab.heal()


FAULTS = {
    fault.name: fault
    for fault in (
        Fault("kill-primary", lambda lab, p, s: lab.kill(p), lambda lab, p, s: boot(lab, p)),
        Fault("power-loss-primary", lambda lab, p, s: lab.power_loss(p), lambda lab, p, s: boot(lab, p)),
        Fault(
            "hang-primary", lambda lab, p, s: signal(lab, p, "STOP"), lambda lab, p, s: signal(lab, p, "CONT")
        ),
        Fault("kill-in-turn", kill_in_turn, lambda lab, p, s: boot(lab, s), hold=0.0, total=None),
        Fault("kill-standby", lambda lab, p, s: lab.kill(s), lambda lab, p, s: boot(lab, s)),
        Fault("cut-primary-site", lambda lab, p, s: lab.cut(site(p)), heal),
        Fault("cut-link-datacenters", lambda lab, p, s: lab.cut_link(*DATACENTERS), heal),
        Fault("cut-link-primary-witness", lambda lab, p, s: lab.cut_link(site(p), site(WITNESS)), heal),
        Fault("cut-link-during-request", cut_during_request, heal),
        Fault("cut-link-standby-witness", lambda lab, p, s: lab.cut_link(site(s), site(WITNESS)), heal),
        Fault(
            "kill-app-host",
            lambda lab, p, s: lab.kill(APP_HOSTS[0]),
            lambda lab, p, s: boot(lab, APP_HOSTS[0]),
        ),
        Fault("kill-edge", lambda lab, p, s: lab.kill(EDGES[0]), lambda lab, p, s: boot(lab, EDGES[0])),
        Fault("switchover", switch_over, lambda lab, p, s: None, hold=5, promise=3.0),
        Fault("kill-queue-leader", kill_queue_leader, boot_brokers),
        Fault("kill-workers", kill_workers, kill_workers, hold=8.0),
        Fault("kill-witness", lambda lab, p, s: lab.kill(WITNESS), lambda lab, p, s: boot(lab, WITNESS)),
        full_disk("full-disk-primary", lambda p, s: p),
        full_disk("full-disk-standby", lambda p, s: s),
    )
}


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


def load_share(machine_seconds: float) -> float:
    """Return the part of the full load, 0.5 to 1, that suits a machine of this `speed`.

    All hosts share the machine's cores. At half the usual speed, the full load takes 1.4 cores on the host that is
    left, which gets 0.8 while the other boots. The write gap then measures that overload, not the failover.
    """
    return round(min(1.0, max(0.5, USUAL_MACHINE_SECONDS / machine_seconds)), 2)


def run_fault(lab: Lab, fault: Fault, log: Path) -> Outcome:
    """Run one fault under load and judge it. Raises AssertionError when the platform does not become whole."""
    wait_settled(lab)
    leader, follower = primary(lab), standby(lab)
    before = stock(lab)
    share = load_share(speed())
    seconds = fault.total or LONGEST_LOAD_SECONDS
    with Load(lab, log, seconds, ORDERS * share, READS * share, round(USERS * share)) as load:
        time.sleep(5)
        boot_wait = fault.begin(lab, leader, follower) or 0.0
        time.sleep(fault.hold)
        fault.end(lab, leader, follower)
        if fault.total is None:
            load.stop()
    whole_after = wait_settled(lab)
    contradictions = load.lost_or_doubled()
    quiet_after = wait_quiet(lab)
    wait_members(lab)
    ledger = load.ledger
    contradictions += check({str(ack.order) for ack in ledger.acks}, found(lab, before))
    return Outcome(
        fault.name,
        leader,
        contradictions,
        ledger.write_gap(),
        payment_gap(lab, ledger.started, ledger.planned_end),
        whole_after,
        quiet_after,
        load.summary(),
        share,
        boot_wait,
    )
