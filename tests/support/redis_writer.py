"""Runs on a data host as the user postgres: writes to Redis and to Postgres, and prints each acknowledged write.

Usage: redis_writer.py PORT PREFIX, with the password as the first line of the input. It ends with the input.
"""

from __future__ import annotations

import contextlib
import itertools
import socket
import subprocess
import sys
import threading
import time

PSQL = "/usr/lib/postgresql/17/bin/psql"
COMMIT = "create temporary table written ()"


def say(line: str) -> None:
    """Print a line with the time."""
    sys.stdout.write(f"{line} {time.time()}\n")
    sys.stdout.flush()


def write_redis(port: int, prefix: str, password: str) -> None:
    """Add about 20 numbers a second to a set, and connect again after an error."""
    numbers = itertools.count()
    while True:
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port), 10) as connection:
            replies = connection.makefile("rb")
            connection.sendall(f"AUTH {password}\r\n".encode())
            reply = replies.readline()
            while reply[:1] in (b"+", b":"):
                time.sleep(0.05)
                member = f"{prefix}-{next(numbers)}"
                connection.sendall(f"SADD written {member}\r\n".encode())
                if (reply := replies.readline()).startswith(b":"):
                    say(f"redis {member}")
        time.sleep(0.1)


def write_postgres() -> None:
    """Commit a few times a second, while the node of this host is the primary."""
    while True:
        if not subprocess.run([PSQL, "-Xp5432", "-c", COMMIT], capture_output=True, check=False).returncode:
            say("postgres -")
        time.sleep(0.4)


if __name__ == "__main__":
    arguments = (int(sys.argv[1]), sys.argv[2], sys.stdin.readline().strip())
    threading.Thread(target=write_redis, args=arguments, daemon=True).start()
    threading.Thread(target=write_postgres, daemon=True).start()
    sys.stdin.read()
