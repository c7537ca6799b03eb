"""Runs on a host as root: connects as each user to each target, and prints by user the numbers of those that accept.

Its input is JSON with `users`, and `targets` as pairs of address and port.
"""

from __future__ import annotations

import json
import os
import pwd
import socket
import sys
from collections.abc import Sequence


def accepts(address: str, port: int) -> bool:
    """Return whether a connection is accepted."""
    with socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET) as client:
        client.settimeout(5)
        return client.connect_ex((address, port)) == 0


def reached(user: str, targets: Sequence[tuple[str, int]]) -> list[int]:
    """Return the numbers of the targets that a process of this user reaches."""
    results, tell = os.pipe()
    if os.fork() == 0:
        os.setuid(pwd.getpwnam(user).pw_uid)
        os.write(
            tell, json.dumps([number for number, place in enumerate(targets) if accepts(*place)]).encode()
        )
        os._exit(0)
    os.close(tell)
    os.wait()
    with os.fdopen(results) as file:
        return list(json.load(file))


if __name__ == "__main__":
    wanted = json.load(sys.stdin)
    print(json.dumps({user: reached(user, wanted["targets"]) for user in wanted["users"]}))
