"""Add notes to examples/flask from `world` while a test does something to the hosts."""

from __future__ import annotations

import itertools
import json
import tempfile
import time
import uuid
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from types import TracebackType

from lab import Lab

# Each note is sent once, to the first edge that accepts a connection. Prints a line per note: when it was sent, its
# number, and the status, or the error.
PROGRAM = """
import http.client, json, socket, ssl, sys, time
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
    started, connection = time.time(), Edge(name, context=context)
    try:
        body = json.dumps({"text": f"{run}-{number}"})
        connection.request("POST", "/notes/", body, {"Content-Type": "application/json"})
        result = connection.getresponse().status
    except OSError as error:
        result = repr(error)
    connection.close()
    print(json.dumps([started, number, result]), flush=True)
    time.sleep(max(0, started + pause - time.time()))
"""


@dataclass(frozen=True)
class Note:
    """A note that was sent: at this time in seconds, with this status or error."""

    sent: float
    number: int
    result: int | str

    @property
    def stored(self) -> bool:
        """Whether the service has acknowledged it."""
        return self.result == 201


class NotesLoad:
    """Sends notes until its end: `with NotesLoad(lab, name, addresses) as load: ...; load.notes`."""

    def __init__(self, lab: Lab, name: str, addresses: Sequence[str], pause: float = 0.1) -> None:
        self.notes: list[Note] = []
        self.run = uuid.uuid4().hex
        self._command = ["python3", "-c", PROGRAM, name, ",".join(addresses), self.run, str(pause)]
        self._lab = lab

    def __enter__(self) -> NotesLoad:
        # A full pipe would stop the load.
        self._output = tempfile.TemporaryFile("w+")
        self._process = self._lab.popen("world", self._command, stdout=self._output)
        return self

    def __exit__(self, kind: type[BaseException] | None, error: object, trace: TracebackType | None) -> None:
        time.sleep(1)
        self._lab.run("world", ["pkill", "-f", "/notes/"])
        self._process.communicate(timeout=30)
        with self._output as output:
            output.seek(0)
            lines = [line for line in output.read().splitlines() if line.endswith("]")]
        self.notes = [Note(*json.loads(line)) for line in lines]

    @property
    def failed(self) -> list[Note]:
        """The notes without an acknowledgement."""
        return [note for note in self.notes if not note.stored]

    def lost(self, texts: Iterable[str]) -> list[Note]:
        """Return the acknowledged notes that are not among these texts."""
        found = set(texts)
        return [note for note in self.notes if note.stored and f"{self.run}-{note.number}" not in found]

    def longest_gap(self) -> float:
        """Return the longest time in seconds between two acknowledged notes."""
        times = [note.sent for note in self.notes if note.stored]
        return max((later - earlier for earlier, later in itertools.pairwise(times)), default=0.0)
