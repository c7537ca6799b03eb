"""Add notes to examples/flask from `world` while a test does something to the hosts."""

from __future__ import annotations

import itertools
import json
import threading
import time
import uuid
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from types import TracebackType

from lab import Lab
from tests.support.waiting import wait

# Notes start on schedule, also while earlier ones wait, so a stall is seen in full. The edges take turns. Each note is
# sent once, to the first one that accepts a connection. Prints a line per note: the fields of `Note`.
PROGRAM = """
import http.client, itertools, json, os, socket, ssl, sys, threading, time
name, addresses, run, pause, patience, health_checks = json.loads(sys.argv[1])
context = ssl._create_unverified_context()
lock = threading.Lock()

def is_healthy(address):
    connection = http.client.HTTPConnection(address, timeout=1)
    try:
        connection.request("GET", "/.well-known/tandem/edge")
        return connection.getresponse().status == 200
    except (OSError, http.client.HTTPException):
        return False
    finally:
        connection.close()

def check_health():
    global healthy
    while True:
        time.sleep(1)
        healthy = list(filter(is_healthy, addresses))

def connect(number):
    edges = healthy or addresses
    for turn in range(len(edges)):
        try:
            opened = socket.create_connection((edges[(number + turn) % len(edges)], 443), timeout=1)
            break
        except OSError as error:
            last = error
    else:
        raise last
    opened.settimeout(patience)
    return context.wrap_socket(opened, server_hostname=name)

def send(number):
    started, connection = time.time(), http.client.HTTPSConnection(name, context=context)
    try:
        connection.sock = connect(number)
        body = json.dumps({"text": f"{run}-{number}"})
        connection.request("POST", "/notes/", body, {"Content-Type": "application/json"})
        result = connection.getresponse().status
    except (OSError, http.client.HTTPException) as error:
        result = repr(error)
    connection.close()
    with lock:
        print(json.dumps([started, number, result, time.time()]), flush=True)

healthy = addresses
if health_checks:
    healthy = list(filter(is_healthy, addresses))
    threading.Thread(target=check_health, daemon=True).start()
for number in itertools.count():
    if os.path.exists(f"/run/{run}.stop"):
        break
    following = time.time() + pause
    threading.Thread(target=send, args=(number,)).start()
    time.sleep(max(0, following - time.time()))
"""


@dataclass(frozen=True)
class Note:
    """A note that was sent: at this time in seconds, with this status or error at the time `ended`."""

    sent: float
    number: int
    result: int | str
    ended: float

    @property
    def stored(self) -> bool:
        """Whether the service has acknowledged it."""
        return self.result == 201


class NotesLoad:
    """Sends notes until its end: `with NotesLoad(lab) as load: ...; load.notes`."""

    def __init__(
        self,
        lab: Lab,
        name: str = "",
        addresses: Sequence[str] = (),
        pause: float = 0.1,
        *,
        patience: float = 10.0,
        health_checks: bool = False,
    ) -> None:
        """By default, notes go to the lab's public name at all its edges.

        `pause`: seconds from one note to the next. `patience`: seconds that a client waits for its answer.
        `health_checks`: use only edges whose health check succeeds, as name servers and load balancers do.
        """
        env = lab.env()
        self.run = uuid.uuid4().hex
        self._name, self._addresses = name or env["public_names"][0], addresses or env["edges"]
        self._arguments = json.dumps(
            [self._name, list(self._addresses), self.run, pause, patience, health_checks]
        )
        self._lab = lab
        self._notes: list[Note] = []

    def __enter__(self) -> NotesLoad:
        """Start the load, and return when the first note has a result."""
        self._process = self._lab.popen("world", ["python3", "-c", PROGRAM, self._arguments], stderr=None)
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()
        wait(lambda: self._notes, 60, "the first note")
        return self

    def __exit__(self, kind: type[BaseException] | None, error: object, trace: TracebackType | None) -> None:
        """End the load. A note on its way gets its result first, so that a hung service is not overlooked."""
        assert kind or self._process.poll() is None, "the load has ended early"
        self._lab.run("world", ["touch", f"/run/{self.run}.stop"])
        self._process.wait(60)
        self._reader.join()

    def _read(self) -> None:
        for line in self._process.stdout or ():
            self._notes.append(Note(*json.loads(line)))

    @property
    def notes(self) -> list[Note]:
        """The notes that have a result so far, in the order in which they were sent."""
        return sorted(self._notes, key=lambda note: note.number)

    def wait_for(self, count: int, seconds: float = 120) -> None:
        """Wait until so many notes that were sent from now on are acknowledged."""
        now = time.time()
        wait(
            lambda: sum(note.stored for note in self.notes if note.sent >= now) >= count,
            seconds,
            f"{count} acknowledged notes",
        )

    def texts(self) -> list[str]:
        """Return all notes that the service has, from the first edge that lists them."""
        for address in self._addresses:
            curl = ["curl", "-sSkf", "--connect-timeout", "2", "--retry", "5", "--resolve"]
            done = self._lab.run(
                "world", [*curl, f"{self._name}:443:{address}", f"https://{self._name}/notes/"], timeout=120
            )
            if done.returncode == 0:
                return list(json.loads(done.stdout))
        raise AssertionError(f"no edge lists the notes: {done.stderr}")

    def lost_or_doubled(self) -> list[str]:
        """Return each acknowledged note that the service lacks, and each note that it has more than once."""
        found = Counter(self.texts())
        return [f"lost: {note}" for note in self.lost(found)] + [
            f"{count} times: {text}" for text, count in found.items() if count > 1 and self.run in text
        ]

    @property
    def failed(self) -> list[Note]:
        """The notes without an acknowledgement."""
        return [note for note in self.notes if not note.stored]

    def lost(self, texts: Iterable[str]) -> list[Note]:
        """Return the acknowledged notes that are not among these texts."""
        found = set(texts)
        return [note for note in self.notes if note.stored and f"{self.run}-{note.number}" not in found]

    def longest_gap(self) -> float:
        """Return the longest time in seconds without an acknowledgement, also at the start and the end of the load."""
        notes = self.notes
        times = sorted([notes[0].sent, *(note.ended for note in notes if note.stored), notes[-1].sent])
        return max(later - earlier for earlier, later in itertools.pairwise(times))

    def summary(self) -> str:
        """Return one line of figures for the log."""
        results = Counter(note.result for note in self.failed)
        return f"write gap {self.longest_gap():.1f} s, {len(self.notes)} notes, failed: {dict(results)}"
