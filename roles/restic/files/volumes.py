"""Back up the folders of this host, and restore them.

- ``backup``: the folders, to the repository of the environment. Leaves out a folder whose files are lost.
- ``plan``: chooses the backup of a folder for a restore, remembers the choice, and prints what it means.
- ``restore``: restores what was planned.
"""

import argparse
import contextlib
import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterator, Mapping, Sequence
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, NamedTuple

REPOSITORIES = Path("/etc/tandem/restic")
STATE = Path("/var/lib/tandem-volumes")
CACHE = Path("/var/cache/tandem-volumes")
PLAN = "restore.json"
# Exit code of restic if it could not read some files. It is not repeated before the next day.
INCOMPLETE = 3
# How long to wait for a host with backups, in seconds.
ANSWER_SECONDS = 60
# Clocks may differ by this. Backups from a later time have a wrong one.
TOLERANCE = 300
RESTIC = ("restic", "--no-cache", "--no-lock")  # a lock needs space in the store, which may be full
# ISO 8601, or as Tandem prints times. `fromisoformat` alone takes 04.05 for 04:00:00.05, and 04-05 for an offset.
TIME = re.compile(
    r"(?:(?:MON|TUE|WED|THU|FRI|SAT|SUN) )?(?P<time>\d{4}-?\d\d-?\d\d(?:[ T_-]\d\d(?P<minutes>:?\d\d"
    r"(?::?\d\d(?:[.,]\d+)?)?)?)?) ?(?:UTC|Z|(?(minutes)(?P<offset>[+-]\d\d(?::?\d\d)?)))?"
)

Snapshot = Mapping[str, Any]  # as restic lists it
Environment = Mapping[str, str]


class Refused(Exception):
    """The restore is not possible; the message says why."""


def files(folder: Path) -> Iterator[int]:
    """Yield the size of each file in a folder and below, in bytes."""
    for path, _, names in os.walk(folder):
        for name in names:
            with contextlib.suppress(FileNotFoundError):  # removed meanwhile
                yield Path(path, name).lstat().st_size


def nodes(environment: Environment, snapshot: str, folder: str) -> Iterator[Mapping[str, Any]]:
    """Yield a folder of a backup and all in it, as restic lists them. Raises subprocess.CalledProcessError."""
    command = [*RESTIC, "--json", "ls", "--recursive", snapshot, folder]
    with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as process:
        try:
            for line in process.stdout or ():
                entry = json.loads(line)
                if entry.get("struct_type") == "node":
                    yield entry
            if process.wait():
                raise subprocess.CalledProcessError(process.returncode, command)
        finally:
            process.terminate()


def stored_files(environment: Environment, snapshot: str, folder: str) -> Iterator[int]:
    """Yield the size of each file of a folder in a backup, in bytes. Raises subprocess.CalledProcessError."""
    return (node.get("size", 0) for node in nodes(environment, snapshot, folder) if node["type"] != "dir")


def snapshots(environment: Environment, folder: str) -> list[Snapshot]:
    """Return the backups that contain a folder, newest first, without those from the future."""
    command = [*RESTIC, "--json", "snapshots"]
    done = subprocess.run(
        command, env=environment, check=True, stdout=subprocess.PIPE, timeout=ANSWER_SECONDS
    )
    found = [item for item in json.loads(done.stdout) if folder in item["paths"]]
    found = [item for item in found if moment(item["time"]) < time.time() + TOLERANCE]
    return sorted(found, key=lambda item: moment(item["time"]), reverse=True)


def moment(text: str) -> float:
    """Return a time in seconds since 1970; without an offset it is UTC. Raises `Refused`."""
    found = TIME.fullmatch(" ".join(text.upper().split()))
    try:
        parsed = datetime.fromisoformat(found["time"] + (found["offset"] or "") if found else "")
    except ValueError:
        raise Refused(f'{text!r} is not a time. Write it as "2026-12-31 23:59:59", in UTC') from None
    return parsed.replace(tzinfo=parsed.tzinfo or UTC).timestamp()


def identity(folder: str) -> list[int] | None:
    """Return what distinguishes a folder from the same one on another disk, or below its mount point."""
    try:
        return [os.statvfs(folder).f_fsid, Path(folder).stat().st_ino]
    except FileNotFoundError:
        return None


def known_folders(state: Path, folders: Sequence[str]) -> dict[str, Any]:
    """Return the identity of each folder at its last backup.

    Earlier versions did not store it. They left the cache of restic, which is new on a new host.
    """
    if state.exists():
        return dict(json.loads(state.read_text() or "{}"))  # empty after a power loss
    used = CACHE / "CACHEDIR.TAG"
    upgraded = used.exists() and used.stat().st_mtime < time.time() - 3600
    return {folder: identity(folder) for folder in folders} if upgraded else {}


def lost(folder: str, known: Mapping[str, Any], environment: Environment) -> bool:
    """Tell whether a folder is empty because its host or disk is new, or its disk is not mounted."""
    if next(files(Path(folder)), None) is not None or (folder in known and known[folder] == identity(folder)):
        return False
    return any(
        next(stored_files(environment, item["id"], folder), None) is not None
        for item in snapshots(environment, folder)
    )


def back_up(repository: str, host: str, folders: Sequence[str]) -> int:
    """Back up the folders and return the exit code of restic, or `INCOMPLETE` if a folder was left out."""
    state = STATE / f"{repository}.json"
    known = known_folders(state, folders)
    left_out = [folder for folder in folders if lost(folder, known, os.environ)]
    for folder in left_out:
        print(
            f"{folder} is empty, but its backups have files: it is not backed up. Mount its disk, or restore it with "
            "`tandem restore --volume`. If it should be empty, create a file in it.",
            file=sys.stderr,
        )
    code = 0
    if wanted := [folder for folder in folders if folder not in left_out]:
        code = subprocess.run(
            ["restic", "--quiet", "backup", f"--host={host}", *wanted], check=False
        ).returncode
    if code in (0, INCOMPLETE):
        write(state, {folder: identity(folder) for folder in wanted})
    return code or (INCOMPLETE if left_out else 0)


def write(path: Path, content: Any) -> None:
    """Replace a state file in one step."""
    path.parent.mkdir(mode=0o700, exist_ok=True)
    temporary = path.with_suffix(".new")
    with temporary.open("w") as file:
        print(json.dumps(content), file=file, flush=True)
        os.fsync(file.fileno())
    temporary.replace(path)


def environments() -> dict[str, dict[str, str]]:
    """Return by host with backups the variables with which restic reaches the repository of this host."""
    return {
        path.stem: dict(
            line.split("=", 1) for line in path.read_text().splitlines() if line[:1] not in ("", "#")
        )
        for path in sorted(REPOSITORIES.glob("*.env"))
    }


class Backup(NamedTuple):
    """A backup of one repository. `time`: in seconds since 1970; `total`: its number of files in all folders."""

    time: float
    repository: str
    id: str
    total: int


def all_backups(folder: str) -> tuple[list[Backup], list[str]]:
    """Return the backups of a folder in all repositories, newest first, and the hosts that did not respond."""
    found, silent = [], []
    for repository, variables in environments().items():
        try:
            listed = snapshots({**os.environ, **variables}, folder)
        except subprocess.SubprocessError:
            silent.append(repository)
            continue
        for item in listed:
            total = item.get("summary", {}).get("total_files_processed", 0)
            found.append(Backup(moment(item["time"]), repository, item["id"], total))
    return sorted(found, reverse=True), silent


def larger(chosen: Backup, found: Sequence[Backup]) -> Backup | None:
    """Return the newest earlier backup with more than twice as many files.

    A service that was used before the restore has a few files in its backups since then.
    """
    return next((item for item in found if item.time < chosen.time and item.total > 2 * chosen.total), None)


def plan(folder: str, to: str) -> str:
    """Choose the newest backup with files, not after `to`, remember it, and return it as text. Raises `Refused`."""
    until = moment(to) if to else time.time() + TOLERANCE
    found, silent = all_backups(folder)
    for backup in found:
        environment = {**os.environ, **environments()[backup.repository]}
        if backup.time <= until and (sizes := list(stored_files(environment, backup.id, folder))):
            break
    else:
        without = f" These hosts did not respond: {', '.join(silent)}." if silent else ""
        raise Refused(
            f"There is no backup with files of {folder}{f' before {text(until)} UTC' if to else ''}.{without}"
        )
    write(STATE / PLAN, {"folder": folder, "to": to, "repository": backup.repository, "id": backup.id})
    present = list(files(Path(folder)))
    lines = [
        f"Restore {folder} as it was at {text(backup.time)} UTC.",
        f"Backup: {backup.id[:8]} on {backup.repository}, {amount(len(sizes), sum(sizes))}.",
        f"Lost: all changes since then. The folder has {amount(len(present), sum(present))} now.",
    ]
    if before := larger(backup, found):
        # A second later, because the time of a backup has fractions.
        lines.append(
            f'Warning: an earlier backup has {before.total} files. To restore it, use --to "{text(before.time + 1)}".'
        )
    if silent:
        lines.append(f"Warning: {', '.join(silent)} did not respond, and may have a newer backup.")
    return "\n".join(lines)


def text(moment: float) -> str:
    """Return a time in UTC."""
    return f"{datetime.fromtimestamp(moment, UTC):%Y-%m-%d %H:%M:%S}"


def amount(count: int, size: int) -> str:
    """Return a number of files and their size as text."""
    number = f"{size / 1e6:.1f} MB" if size >= 1e5 else f"{size} bytes"
    return f"{count} file{'' if count == 1 else 's'} with {number}"


def change_owner(folder: Path, former: Mapping[str, Any]) -> None:
    """Give the files of a folder's former user and group to its present ones. `former`: its node in the backup.

    Backups have numbers, and on a new host a user has another one. Files of root and of other users stay as they are.
    """
    present = folder.stat()
    users, groups = (
        {then: now} if then and now and then != now else {}
        for then, now in ((former["uid"], present.st_uid), (former["gid"], present.st_gid))
    )
    if users or groups:
        for _, folders, names, parent in os.fwalk(folder):
            for name in (*folders, *names):
                found = os.lstat(name, dir_fd=parent)
                owner = users.get(found.st_uid, -1), groups.get(found.st_gid, -1)
                if owner != (-1, -1):
                    os.chown(name, *owner, dir_fd=parent, follow_symlinks=False)


def restore(folder: str, to: str) -> int:
    """Restore what was planned, and return the exit code of restic. Raises `Refused`."""
    path = STATE / PLAN
    known = json.loads(path.read_text()) if path.exists() else {}
    if (known.get("folder"), known.get("to")) != (folder, to):
        raise Refused("There is no plan for this folder and time; run `plan` first.")
    environment = {**os.environ, **environments()[known["repository"]]}
    source = f"{known['id']}:{folder}"
    command = [*RESTIC, "--quiet", "restore", source, f"--target={folder}", "--delete"]
    code = subprocess.run(command, env=environment, check=False).returncode
    if not code:
        stored = (node for node in nodes(environment, known["id"], folder) if node["path"] == folder)
        change_owner(Path(folder), next(stored))
    return code


def main() -> int:
    """Run a command and return the exit code."""
    parser = argparse.ArgumentParser()
    commands = parser.add_subparsers(dest="command", required=True)
    backup = commands.add_parser("backup")
    backup.add_argument("--repository", required=True)
    backup.add_argument("--host", required=True)
    backup.add_argument("folders", nargs="+")
    for name in ("plan", "restore"):
        command = commands.add_parser(name)
        command.add_argument("folder")
        command.add_argument("--to", default="")
    chosen = parser.parse_args()
    try:
        match chosen.command:
            case "backup":
                return back_up(chosen.repository, chosen.host, chosen.folders)
            case "plan":
                print(plan(chosen.folder, chosen.to))
            case "restore":
                return restore(chosen.folder, chosen.to)
    except (Refused, subprocess.SubprocessError) as error:
        sys.stderr.write(f"{error}\n")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
