"""A `ProxyCommand` of OpenSSH that delays all data: `python delay.py HOST PORT MILLISECONDS`, per round trip.

The lab's kernel may have no netem.
"""

from __future__ import annotations

import os
import socket
import sys
import threading
import time
from collections.abc import Callable
from queue import SimpleQueue

BLOCK_BYTES = 1 << 16


def relay(read: Callable[[], bytes], write: Callable[[bytes], object], seconds: float) -> None:
    """Write each block `seconds` after it was read, until the input ends. Reading continues meanwhile."""
    blocks: SimpleQueue[tuple[float, bytes]] = SimpleQueue()

    def receive() -> None:
        try:
            while block := read():
                blocks.put((time.monotonic() + seconds, block))
        finally:
            blocks.put((0.0, b""))

    threading.Thread(target=receive, daemon=True).start()
    while True:
        due, block = blocks.get()
        if not block:
            return
        time.sleep(max(0.0, due - time.monotonic()))
        write(block)


def main(host: str, port: str, milliseconds: str) -> None:
    """Connect standard input and output with a TCP port, until it closes the connection."""
    one_way = float(milliseconds) / 2000
    connection = socket.create_connection((host, int(port)))
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def send() -> None:
        relay(lambda: os.read(0, BLOCK_BYTES), connection.sendall, one_way)
        connection.shutdown(socket.SHUT_WR)

    def show(block: bytes) -> None:
        sys.stdout.buffer.write(block)
        sys.stdout.buffer.flush()

    threading.Thread(target=send, daemon=True).start()
    relay(lambda: connection.recv(BLOCK_BYTES), show, one_way)


if __name__ == "__main__":
    main(*sys.argv[1:])
