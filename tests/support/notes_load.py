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

# Each note is sent once, to the first edge that accepts a connection. Prints a line per note: when it was sent, its
# number, and the status, or the error.
PROGRAM = """
import http.client, json, os, socket, ssl, sys, time
name, addresses, run, pause = sys.argv[1], sys.argv[2].split(","), sys.argv[3], float(sys.argv[4])
context = ssl._create_unverified_context()

class Edge(http.client.HTTPSConnection):
    def connect(self):
        for address in addresses:
            try:
                self.sock = socket.create_connection((address, 443), timeout=1)
                break
            except OSError as error:
                last = error
        else:
            raise last
        self.sock.settimeout(10)
        self.sock = context.wrap_socket(self.sock, server_hostname=name)

for number in range(1_000_000):
    if os.path.exists(f"/run/{run}.stop"):
        break
    started, connection = time.time(), Edge(name, context=context)
    try:
        body = json.dumps({"text": f"{run}-{number}"})
        connection.request("POST", "/notes/", body, {"Content-Type": "application/json"})
        result = connection.getresponse().status
    except (OSError, http.client.HTTPException) as error:
        result = repr(error)
    connection.close()
    print(json.dumps([started, number, result, time.time()]), flush=True)
    time.sleep(max(0, started + pause - time.time()))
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

    def __init__(self, lab: Lab, name: str = "", addresses: Sequence[str] = (), pause: float = 0.1) -> None:
        """By default, notes go to the lab's public name at all its edges. `pause`: seconds from one to the next."""
        env = lab.env()
        self.run = uuid.uuid4().hex
        self._name, self._addresses = name or env["public_names"][0], addresses or env["edges"]
        self._arguments = [self._name, ",".join(self._addresses), self.run, str(pause)]
        self._lab = lab
        self._lines: list[str] = []

    def __enter__(self) -> NotesLoad:
        """Start the load, and return when the first note has a result."""
        self._process = self._lab.popen("world", ["python3", "-c", PROGRAM, *self._arguments], stderr=None)
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()
        wait(lambda: bool(self._lines), 60, "the first note")
        return self

    def __exit__(self, kind: type[BaseException] | None, error: object, trace: TracebackType | None) -> None:
        """End the load. A note on its way gets its result first, so that a hung service is not overlooked."""
        assert kind or self._process.poll() is None, "the load has ended early"
        self._lab.run("world", ["touch", f"/run/{self.run}.stop"])
        self._process.wait(60)
        self._reader.join()

    def _read(self) -> None:
        for line in self._process.stdout or ():
            self._lines.append(line)

    @property
    def notes(self) -> list[Note]:
        """The notes that have a result so far."""
        return [Note(*json.loads(line)) for line in list(self._lines)]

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
        times = [notes[0].sent, *(note.ended for note in notes if note.stored), notes[-1].ended]
        return max(later - earlier for earlier, later in itertools.pairwise(times))
