"""Watch a Postgres node for what pg_auto_failover 2.2 does not see (tandem-postgres-shutdown.service).

It reports the free disk space to the monitor, which moves the primary to the other node before the disk is full.

The last step of a shutdown is to archive the last segments, with up to three attempts and pauses of a second. No node
takes writes meanwhile during a switchover. So after one attempt, the archiver is told to start no other. That may leave
a gap in the archive, which ends with the backup that follows each switchover.

Three shutdowns would never end, and the node would not come back as a standby:

* After a crash, it starts Postgres for its recovery and stops it in smart mode, which waits for all clients, such as
  the metrics exporter. After some seconds, the mode becomes fast, which disconnects them.
* If a shutdown is requested during the recovery after a crash (seen after a full disk), Postgres 17 does not stop its
  checkpointer, and waits for it. The mode becomes immediate, which is safe: Postgres recovers again at its next start.
* A session that ends drops its temporary tables. On a primary that is cut off, that commit waits for the standby, and
  ignores the shutdown. The mode becomes immediate.
"""

import contextlib
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Collection, Mapping
from pathlib import Path

INTERVAL_SECONDS = 0.5
STOPPING_INTERVAL_SECONDS = 0.2
PATIENCE_SECONDS = 5
REPORT_SECONDS = 14
NEEDED_SHARE = 20  # a twentieth of the disk
# A monitor that hangs must not keep this program from its other task.
REPORT_TIMEOUT_SECONDS = 4
CLUSTER_NAME = re.compile("^postgres: .*: (?=checkpointer|archiver)")
WAITS_FOR_STANDBY = re.compile(r"postgres: .* waiting for [0-9A-F]+/[0-9A-F]+")
PSQL = "/usr/lib/postgresql/17/bin/psql"
OPTIONS = ("--no-psqlrc", "--no-password", "--quiet", "--no-align", "--tuples-only", "--set=ON_ERROR_STOP=1")
REPORT_SQL = "select tandem.report_space(:'node', :free, :needed);"


def state(pidfile: Path) -> tuple[int, str] | None:
    """Return the process number and the state in `postmaster.pid`; None while Postgres does not run."""
    try:
        lines = pidfile.read_text().splitlines()
        return int(lines[0]), lines[7].strip()
    except (FileNotFoundError, IndexError, ValueError):
        return None


def children(parent: int, processes: Path = Path("/proc")) -> dict[int, str]:
    """Return the numbers and titles of a process's children, without the name that the parameter cluster_name adds."""
    found = {}
    for folder in processes.glob("[0-9]*"):
        try:
            fields = (folder / "stat").read_text().rpartition(")")[2].split()
            if int(fields[1]) == parent:
                title = (folder / "cmdline").read_text().replace("\0", " ").strip()
                found[int(folder.name)] = CLUSTER_NAME.sub("postgres: ", title)
        except OSError:
            continue  # it has ended
    return found


def archivers(processes: Mapping[int, str]) -> list[int]:
    """Return the archiver of a server that is stopping if it has begun its last attempt: the checkpointer has ended."""
    if any(title.startswith("postgres: checkpointer") for title in processes.values()):
        return []
    return [number for number, title in processes.items() if title.startswith("postgres: archiver")]


def required(seconds: float, titles: Collection[str]) -> signal.Signals | None:
    """Return the signal for a server that has been stopping for some seconds, by the titles of its processes."""
    if seconds < PATIENCE_SECONDS:
        return None
    # While it writes its last checkpoint, its title says so.
    if list(titles) == ["postgres: checkpointer"] or any(map(WAITS_FOR_STANDBY.fullmatch, titles)):
        return signal.SIGQUIT
    return signal.SIGINT


def space(data: Path, minimum: int) -> tuple[int, int]:
    """Return the free and the needed bytes of the disk, or of that of the write-ahead log if it has less."""
    disks = [shutil.disk_usage(path) for path in (data, data / "pg_wal") if path.exists()]
    return min((disk.free, max(minimum, disk.total // NEEDED_SHARE)) for disk in disks)


def report(node: str, free: int, needed: int) -> str:
    """Report the free space to the monitor, which the environment names. Return what an operator should know."""
    values = [f"--set={name}={value}" for name, value in (("node", node), ("free", free), ("needed", needed))]
    try:
        done = subprocess.run(
            [PSQL, *OPTIONS, *values],
            input=REPORT_SQL,
            capture_output=True,
            text=True,
            timeout=REPORT_TIMEOUT_SECONDS,
            check=False,
        )
    except subprocess.TimeoutExpired:
        return "The monitor does not respond"
    if done.returncode:
        return f"The free space can't be reported: {done.stderr.strip()}"
    standby = done.stdout.strip()
    return f"Only {free >> 20} MiB are free: the primary moves to {standby}" if standby else ""


def main(data: Path, node: str, minimum: int) -> None:
    """Watch the server."""
    pidfile = data / "postmaster.pid"
    since = None
    sent = None
    reported = 0.0
    said = ""
    while True:
        if time.monotonic() - reported >= REPORT_SECONDS:
            reported = time.monotonic()
            news = report(node, *space(data, minimum))
            if news not in ("", said):
                print(news, flush=True)
            said = news
        found = state(pidfile)
        if found is None or found[1] != "stopping":
            since = sent = None
        else:
            since = since or time.monotonic()
            seconds, processes = time.monotonic() - since, children(found[0])
            for archiver in archivers(processes):
                with contextlib.suppress(ProcessLookupError):
                    os.kill(archiver, signal.SIGTERM)  # again and again: it also ends a pause
            number = required(seconds, processes.values())
            if number is not None and number != sent:
                print(f"Postgres is still stopping: sending {number.name}", flush=True)
                os.kill(found[0], number)
                sent = number
        time.sleep(INTERVAL_SECONDS if since is None else STOPPING_INTERVAL_SECONDS)


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2], int(sys.argv[3]))
