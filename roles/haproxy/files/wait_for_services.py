# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Wait until each service of the load balancer has a healthy instance, but at most some seconds.

Usage: wait_for_services.py SOCKET SECONDS
"""

from __future__ import annotations

import csv
import socket
import sys
import time

POLL_SECONDS = 0.5


def statistics(path: str) -> str:
    """Return the statistics of HAProxy's servers. Raises OSError when it does not answer."""
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(5)
        connection.connect(path)
        connection.sendall(b"show stat -1 4 -1\n")
        return connection.makefile(encoding="utf-8").read()


def waiting(text: str) -> list[str]:
    """Return the services without an instance that has passed a check. Before its first check, each one is up."""
    rows = [row for row in csv.DictReader(text.lstrip("# ").splitlines()) if row["pxname"].startswith("svc_")]
    healthy = {row["pxname"] for row in rows if row["check_status"].endswith("OK")}
    return sorted(name.removeprefix("svc_") for name in {row["pxname"] for row in rows} - healthy)


def main() -> None:
    """Wait, and say for what if the time ends."""
    end = time.monotonic() + float(sys.argv[2])
    while True:
        try:
            names = waiting(statistics(sys.argv[1]))
        except OSError:
            names = ["HAProxy"]
        if not names:
            return
        if time.monotonic() > end:
            print(f"No longer waiting for {', '.join(names)}.")
            return
        time.sleep(POLL_SECONDS)


if __name__ == "__main__":
    main()
