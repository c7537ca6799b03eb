"""New users: each looks the name up, sends one request, and leaves."""

from __future__ import annotations

import subprocess
import threading
import time
import uuid
from collections.abc import Collection
from dataclasses import dataclass
from itertools import pairwise
from types import TracebackType

from lab import Lab
from tests.support.waiting import wait

# Runs on `world`. A line per user: when the answer came or the user gave up, status (0: none), and the edge's address.
PROGRAM = """
import os, subprocess, sys, threading, time
command = ["curl", "-sko", "/dev/null", "-w", "%{http_code} %{remote_ip}", "--connect-timeout", "2", "--max-time", "5"]
def visit():
    done = subprocess.run([*command, sys.argv[1]], capture_output=True, text=True)
    sys.stdout.write(f"{time.time()} {done.stdout if done.returncode == 0 else '0 none'}\\n")
    sys.stdout.flush()
while not os.path.exists(sys.argv[2]):
    threading.Thread(target=visit).start()
    time.sleep(float(sys.argv[3]))
"""


@dataclass(frozen=True)
class Visit:
    """One user. ``end`` is a Unix time in seconds."""

    end: float
    status: int
    edge: str

    @property
    def served(self) -> bool:
        """Return whether the user got the page."""
        return self.status == 200


class Visitors:
    """New users in the background: ``with Visitors(lab, url) as visitors: ...``.

    Leaving the block waits for the last one.
    """

    def __init__(self, lab: Lab, url: str, pause: float = 0.25) -> None:
        self.lab = lab
        self._stop = f"/run/{uuid.uuid4().hex}.stop"
        self.arguments = [url, self._stop, str(pause)]
        self.visits: list[Visit] = []

    def __enter__(self) -> Visitors:
        command = ["python3", "-u", "-c", PROGRAM, *self.arguments]
        self._process = self.lab.popen("world", command, stderr=subprocess.STDOUT)
        self._reader = threading.Thread(target=self._read)
        self._reader.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.lab.run("world", ["touch", self._stop], check=True)
        self._reader.join()
        self._process.wait()

    def _read(self) -> None:
        assert self._process.stdout is not None
        for line in self._process.stdout:
            end, status, edge = line.split()
            self.visits.append(Visit(float(end), int(status), edge))

    def wait_served(self, edges: Collection[str], seconds: float, within: float = 30) -> None:
        """Wait until these addresses have served all users for so many seconds, counted from now at the earliest."""
        began = time.time()

        def served() -> bool:
            since = time.time() - seconds
            late = [visit for visit in list(self.visits) if visit.end > since]
            return (
                since > began and bool(late) and all(visit.served and visit.edge in edges for visit in late)
            )

        wait(served, within, f"all users to be served by {edges}")

    @property
    def gap(self) -> float:
        """The longest time in seconds without a successful answer, also at the end."""
        visits = sorted(self.visits, key=lambda visit: visit.end)
        ends = [visits[0].end, *(visit.end for visit in visits if visit.served), visits[-1].end]
        return max(later - earlier for earlier, later in pairwise(ends))

    def line(self) -> str:
        """Return the result as one line."""
        served = [visit for visit in self.visits if visit.served]
        edges = ", ".join(dict.fromkeys(visit.edge for visit in served))
        return (
            f"longest time without a successful answer: {self.gap:.1f} s; "
            f"{len(served)} of {len(self.visits)} users served, by {edges or 'nobody'}"
        )
