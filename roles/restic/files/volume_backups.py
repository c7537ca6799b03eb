"""Keep and check the backups of volumes in this host's repositories, one for each host that has volumes.

- ``check``: every hour. After a new backup, reads all data of the repository and removes old ones; writes the metrics.
- ``list``: prints the state of the repositories as JSON, for `tandem backups` and `tandem status`.
- ``repair``: before the server starts. Moves repositories away that were not completely created.
- ``users``: prints the file with which the server checks the hosts' passwords.
"""

import argparse
import hashlib
import json
import os
import subprocess
import time
from base64 import b64encode
from datetime import datetime
from pathlib import Path
from typing import Any

REPOSITORIES = Path("/var/lib/restic")
# By host its password, which also encrypts its repository.
KEYS = Path("/etc/tandem/restic/keys")
STATE = "verified.json"
METRICS = "volumes.prom"
# Its unit then restarts the server, which measures the used space only at its start.
MEASURE = "measure"
DAMAGED = ".damaged"
DAY = 86400
# Of the maximum size, above which old backups are removed earlier.
ALMOST_FULL = 0.8
# Of a host's clock, in seconds.
TOLERANCE = 300


def look(repository: Path, verified: dict[str, Any]) -> dict[str, Any]:
    """Return the number of backups, when the oldest and newest one ended, the used bytes, and the last verification."""
    ended = [path.stat().st_mtime for path in (repository / "snapshots").glob("*")]
    files = [path.stat().st_size for path in repository.rglob("*") if path.is_file()]
    return {
        "count": len(ended),
        "oldest": min(ended, default=0.0),
        "stop": max(ended, default=0.0),
        "stored": sum(files),
        "verified": verified,
    }


def states(root: Path, hosts: list[str]) -> dict[str, Any]:
    """Return the state of each host's repository."""
    path = root / STATE
    verified = json.loads(path.read_text()) if path.exists() else {}
    return {host: look(root / host, verified.get(host, {})) for host in hosts}


def failure(error: subprocess.CalledProcessError) -> str:
    """Return which command of restic has failed."""
    name = next(word for word in error.cmd[1:] if not word.startswith("-"))
    return f"restic {name} failed; see journalctl -u tandem-volumes-check"


def windows(stored: dict[str, int], keep_days: int, maximum: int) -> dict[str, int]:
    """Return by host for how many days its backups are kept. `stored` and `maximum`: bytes; 0 is no maximum.

    Before the server refuses new backups, the hosts that use more than an equal share keep theirs for half of the time.
    So no host can push out the backups of others, and none its own of the last days.
    """
    full = maximum and sum(stored.values()) > ALMOST_FULL * maximum
    return {
        host: max(1, keep_days // 2) if full and size * len(stored) > maximum * ALMOST_FULL else keep_days
        for host, size in stored.items()
    }


def due(state: dict[str, Any], keep_days: int) -> bool:
    """Tell whether a repository has a new backup, one that is too old, or a failed check."""
    last = state["verified"]
    checked = last.get("ok") and last["at"] > state["stop"]
    return bool(state["count"]) and not (checked and state["stop"] - state["oldest"] < (keep_days + 1) * DAY)


def correct_times(command: list[str], repository: Path) -> None:
    """Give backups from the future the time at which they arrived. Raises subprocess.CalledProcessError.

    The clock of their host was wrong. Until their time comes, they would be the newest ones, and would not be removed.
    """
    listed = subprocess.run(
        [*command, "--no-lock", "--json", "snapshots"], check=True, stdout=subprocess.PIPE
    )
    for snapshot in json.loads(listed.stdout):
        arrived = (repository / "snapshots" / snapshot["id"]).stat().st_mtime
        if datetime.fromisoformat(snapshot["time"]).timestamp() > arrived + TOLERANCE:
            told = datetime.fromtimestamp(arrived).strftime("%Y-%m-%d %H:%M:%S")
            subprocess.run(
                [*command, "rewrite", "--forget", f"--new-time={told}", snapshot["id"]], check=True
            )


def verify(repository: Path, key: Path, keep_days: int) -> dict[str, Any]:
    """Check all backups completely, remove the old ones only if all are sound, and return the result."""
    started = time.time()
    command = ["restic", "--no-cache", "--quiet", f"--repo={repository}", f"--password-file={key}"]
    # A backup that is running keeps a lock, and one that was interrupted leaves it.
    wait = "--retry-lock=1h"
    # All backups of these days before the newest one: an empty or a false one never replaces a good one.
    window = f"--keep-within={keep_days}d"
    problem = ""
    try:
        subprocess.run([*command, "unlock"], check=True)
        correct_times(command, repository)
        subprocess.run([*command, "check", "--read-data", wait], check=True)
        subprocess.run([*command, "forget", "--group-by=", window, "--prune", wait], check=True)
        subprocess.run([*command, "check", wait], check=True)
    except subprocess.CalledProcessError as error:
        problem = failure(error)
    return {
        "at": started,
        "ok": not problem,
        "problem": problem,
        "seconds": round(time.time() - started, 1),
    }


def check(root: Path, keys: Path, hosts: list[str], keep_days: int, maximum: int) -> None:
    """Check the repositories with new or too old backups, and those whose last check failed."""
    found = states(root, hosts)
    days = windows({host: state["stored"] for host, state in found.items()}, keep_days, maximum)
    for host, state in found.items():
        if due(state, days[host]):
            known = {name: other["verified"] for name, other in states(root, hosts).items()}
            known[host] = verify(root / host, keys / host, days[host])
            write(root / STATE, json.dumps(known))
            if days[host] < keep_days:
                write(root / MEASURE, "")
    write(root / METRICS, "".join(f"{line}\n" for line in metrics(states(root, hosts))))


def write(path: Path, content: str) -> None:
    """Replace a file in one step."""
    temporary = path.with_suffix(".new")
    with temporary.open("w") as file:
        print(content, end="", file=file, flush=True)
        os.fsync(file.fileno())
    temporary.replace(path)


def metrics(found: dict[str, Any]) -> list[str]:
    """Return the same metrics as for backups of the database, with the name of the host that has the volumes."""
    lines = []
    for host, state in found.items():
        values = {"count": state["count"], "stored_bytes": state["stored"]}
        if state["count"]:
            values["newest_timestamp_seconds"] = state["stop"]
        if state["verified"]:
            values["verified"] = int(state["verified"]["ok"])
            values["verified_timestamp_seconds"] = state["verified"]["at"]
        lines += [f'tandem_backup_{name}{{volumes="{host}"}} {value}' for name, value in values.items()]
    return lines


def repair(root: Path, hosts: list[str]) -> None:
    """Move repositories without a configuration away, so that the next backup creates a new one.

    The server syncs each file except `config`, so a power loss in the first 30 s of a repository can leave it empty.
    """
    for host in hosts:
        config = root / host / "config"
        if any((root / host / "keys").glob("*")) and not (config.exists() and config.stat().st_size):
            (root / DAMAGED).mkdir(exist_ok=True)
            moved = config.parent.rename(root / DAMAGED / f"{host}-{time.strftime('%Y%m%d-%H%M%S')}")
            print(f"{config} is empty or missing. The repository was moved to {moved}.")


def user(host: str, password: bytes) -> str:
    """Return a line of an htpasswd file. The passwords are random, so a plain hash is enough."""
    return f"{host}:{{SHA}}{b64encode(hashlib.sha1(password, usedforsecurity=False).digest()).decode()}"


def main() -> None:
    """Run a command."""
    parser = argparse.ArgumentParser()
    parser.add_argument("command", choices=["check", "list", "repair", "users"])
    parser.add_argument("--keep-days", type=int, default=14)
    parser.add_argument("--maximum", type=int, default=0)
    chosen = parser.parse_args()
    hosts = sorted(path.name for path in KEYS.glob("*"))
    match chosen.command:
        case "check":
            check(REPOSITORIES, KEYS, hosts, chosen.keep_days, chosen.maximum)
        case "list":
            print(json.dumps(states(REPOSITORIES, hosts)))
        case "repair":
            repair(REPOSITORIES, hosts)
        case "users":
            print("\n".join(user(host, (KEYS / host).read_bytes()) for host in hosts))


if __name__ == "__main__":
    main()
