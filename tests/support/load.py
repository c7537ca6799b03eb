"""Put the shop under load from `world` while a test does something to the lab, and read the ledger."""

from __future__ import annotations

import json
import subprocess
import time
import uuid
from pathlib import Path
from types import TracebackType
from typing import Any

from lab import Lab
from tests.support.ledger import Ledger, check
from tests.support.waiting import wait

PROGRAM = (Path(__file__).parent / "shopload.py").read_text()
READY_TIMEOUT = 120.0
# The full load: orders and reads per second, and the accounts that make them.
ORDERS, READS, USERS = 4.0, 8.0, 100


def config(lab: Lab, **more: Any) -> dict[str, Any]:
    """What shopload needs to reach the shop."""
    env = lab.env()
    return {
        "name": env["public_names"][0],
        "addresses": list(env["edges"]),
        "ca": Path(env["ca_file"]).read_text(),
        **more,
    }


class Load:
    """Open-loop load in the background: `with Load(lab, seconds=40) as load: ...; ledger = load.ledger`.

    The body starts when the users are registered and the first orders run; leaving it waits for the end.

    A long load with few `orders` a second needs few `users`. Otherwise each token expires before its next use, and
    each order costs a password hash. Once such logins time out, their retries keep a slow lab overloaded.
    """

    def __init__(
        self,
        lab: Lab,
        log: Path,
        seconds: float,
        orders: float = ORDERS,
        reads: float = READS,
        users: int = USERS,
        pages: float = 0.0,
        patience: float = 5.0,
        health_checks: bool = False,
    ) -> None:
        self.lab = lab
        self.log = log
        self.settings = config(
            lab,
            run=f"load-{uuid.uuid4().hex[:8]}",
            seconds=seconds,
            orders_per_second=orders,
            reads_per_second=reads,
            pages_per_second=pages,
            users=users,
            patience=patience,
            health_checks=health_checks,
        )
        self.ledger = Ledger()

    def __enter__(self) -> Load:
        self.log.parent.mkdir(parents=True, exist_ok=True)
        self.output = self.log.open("w")
        self.process = self.lab.popen(
            "world",
            ["python3", "-u", "-c", PROGRAM, json.dumps(self.settings)],
            stdout=self.output,
            stderr=subprocess.STDOUT,
        )
        deadline = time.monotonic() + READY_TIMEOUT
        while '"started"' not in self.log.read_text():
            if self.process.poll() is not None or time.monotonic() > deadline:
                self.process.kill()
                raise AssertionError(
                    f"the load did not start; its last lines:\n{self.log.read_text()[-3000:]}"
                )
            time.sleep(0.2)
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        if kind is None:
            assert self.process.wait(timeout=self.settings["seconds"] + 120) == 0, self.log.read_text()[
                -3000:
            ]
        else:
            self.process.kill()
        self.output.close()
        self.ledger = Ledger.read(line for line in self.log.read_text().splitlines() if line.startswith("{"))

    def wait_for(self, count: int, seconds: float = 120) -> None:
        """Wait until so many further orders are acknowledged."""
        wanted = self.log.read_text().count('"ack"') + count
        wait(lambda: self.log.read_text().count('"ack"') >= wanted, seconds, f"{count} acknowledged orders")

    def stop(self) -> None:
        """End the load before its time; what is under way is finished."""
        self.lab.run("world", ["touch", f"/run/{self.settings['run']}.stop"]).check_returncode()

    def listed(self) -> dict[str, list[Any]]:
        """Return the orders that the shop lists for every user."""
        settings = config(self.lab, verify=self.ledger.emails, ca=self.settings["ca"])
        done = self.lab.run("world", ["python3", "-c", PROGRAM, json.dumps(settings)], timeout=300)
        assert done.returncode == 0, f"orders could not be listed: {done.stdout[-2000:]}{done.stderr[-2000:]}"
        return Ledger.read(done.stdout.splitlines()).orders

    def lost_or_doubled(self) -> list[str]:
        """Compare the orders of every user with the ledger; return [] if each exists exactly once."""
        return check(self.ledger, self.listed())

    def summary(self) -> str:
        """One line of figures for the log."""
        ledger = self.ledger
        return (
            f"{len(ledger.acks)} orders acknowledged, {len(ledger.gave_up)} unknown, {len(ledger.failures())} of "
            f"{len(ledger.attempts)} requests failed, longest answer {ledger.longest():.1f} s, "
            f"write gap {ledger.write_gap():.1f} s, "
            f"checkout p50 {ledger.percentile('checkout', 0.5):.0f} ms "
            f"p99 {ledger.percentile('checkout', 0.99):.0f} ms, "
            f"read p50 {ledger.percentile('read', 0.5):.0f} ms p99 {ledger.percentile('read', 0.99):.0f} ms"
        )
