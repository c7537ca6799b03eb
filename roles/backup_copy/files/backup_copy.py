"""Copy the backups that this host keeps into an S3 store, and get them back onto an empty host.

- ``copy``: every five minutes: the repositories of pgBackRest and of restic, and the secret store. Checks them daily.
- ``fetch``: gets the repositories back, also those that were deleted or overwritten in the bucket.
- ``versions``: prints a warning if nothing can be copied, or if the key can destroy the copy.
- ``list``: prints the state as JSON, for `tandem backups` and `tandem status`.

Each host has a repository of its own in the bucket, PLATFORM/HOST/backups, which is encrypted by restic. Beside it
are the secret store, and the id of the platform.
"""

import argparse
import json
import math
import os
import re
import shutil
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).parent))

from s3_client import OWNER, Client, StoreError, Version

SETTINGS = Path("/etc/tandem/backup-copy/store.json")
LIBRARY = Path("/var/lib")
STATE = LIBRARY / "tandem-backup-copy"
CACHE = "/var/cache/tandem-backup-copy"
# The repositories of pgBackRest and restic.
FOLDERS = (LIBRARY / "pgbackrest", LIBRARY / "restic")
SECRETS = LIBRARY / "tandem-secrets/secrets.vault"
RECORD = SECRETS.with_name("platform.json")
# In each folder, what `fetch` has got so far, and what it has replaced.
FETCHED, REPLACED = ".fetched", ".replaced"
EXCLUDED = (
    *("*.pgbackrest.tmp", f"{LIBRARY}/restic/*/locks/*"),
    *(f"{LIBRARY}/*/{name}" for name in (FETCHED, REPLACED)),
)
# Files that change when a backup is added or removed.
HEADS = ("pgbackrest/backup/*/backup.info", "restic/*/index/*", "restic/*/snapshots/*")
FETCHING = "fetching.json"
# What `fetch` leaves free, in bytes and as a part of the disk: with less, the primary of Postgres leaves the host.
RESERVE, RESERVED_PART = 1 << 30, 0.05
BACKUPS, RESTORED = "backups", "restored"
# What a restore needs of a repository: not its locks.
NEEDED = ("config", "keys/", "index/", "snapshots/", "data/")
PROBE = "tandem-check"
# Exit codes of restic: some files could not be read; there is no repository; it is locked; the password is wrong.
INCOMPLETE, MISSING, LOCKED, WRONG_PASSWORD = 3, 10, 11, 12
ATTEMPTS = 3
# Deployments wait this long for the store.
ANSWER_SECONDS = 20
PARALLEL = 16  # requests
HOUR, DAY = 3600, 86400
# Each day, this part of the data is read from the store.
PARTS = 28
# They hold backups that were removed on this host since, by mistake or on purpose.
KEEP = ("--keep-within=1d", "--keep-within-daily=7d")

Snapshot = Mapping[str, Any]  # as restic lists it
# ISO 8601, or as Tandem prints times. `fromisoformat` alone takes 04.05 for 04:00:00.05, and 04-05 for an offset.
TIME = re.compile(
    r"(?:(?:MON|TUE|WED|THU|FRI|SAT|SUN) )?(?P<time>\d{4}-?\d\d-?\d\d(?:[ T_-]\d\d(?P<minutes>:?\d\d"
    r"(?::?\d\d(?:[.,]\d+)?)?)?)?) ?(?:UTC|Z|(?(minutes)(?P<offset>[+-]\d\d(?::?\d\d)?)))?"
)


class Failed(Exception):
    """The copy was not made or not found; the message says why."""


class Foreign(Failed):
    """The folder in the bucket belongs to another platform."""


class Store:
    """The bucket. Keys and passwords are only in the environment of restic. `patient`: whether nobody waits."""

    def __init__(self, settings: Mapping[str, Any], patient: bool = True) -> None:
        self.settings = settings
        self.host: str = settings["host"]
        self.place = f"{settings['bucket']}/{settings['folder']}"
        self.seconds = None if patient else 6 * ANSWER_SECONDS  # for each call of restic
        seconds, attempts = (60, 4) if patient else (ANSWER_SECONDS, 1)
        # Without proxies, like restic.
        self.client = Client(settings, settings["secret_key"], seconds, attempts, proxies=False)

    def path(self, name: str, host: str = "") -> str:
        """Return the whole name of an object in the folder of a host, by default of this one."""
        return f"{self.settings['folder']}/{host or self.host}/{name}"

    def restic(
        self, *arguments: str, host: str = "", folder: str = BACKUPS, check: bool = True
    ) -> subprocess.CompletedProcess[str]:
        """Run restic on the repository of a host, by default of this one; its messages go to the journal."""
        environment = {
            "PATH": "/usr/bin:/bin",
            "GOMAXPROCS": "1",
            "AWS_ACCESS_KEY_ID": self.settings["access_key_id"],
            "AWS_SECRET_ACCESS_KEY": self.settings["secret_key"],
            "AWS_DEFAULT_REGION": self.settings["region"],
            "RESTIC_REPOSITORY": f"s3:{self.settings['endpoint']}/{self.place}/{host or self.host}/{folder}",
            "RESTIC_PASSWORD": self.settings["password"],
            "RESTIC_CACHE_DIR": CACHE,
            **({"RESTIC_CACERT": self.settings["ca"]} if self.settings["ca"] else {}),
        }

        def run(*words: str) -> subprocess.CompletedProcess[str]:
            command = ["restic", "--quiet", *words]
            return subprocess.run(
                command, env=environment, check=False, stdout=subprocess.PIPE, text=True, timeout=self.seconds
            )

        done = run(*arguments)
        if done.returncode == LOCKED:
            # A crash leaves its lock for ever. This removes only those of processes that have ended.
            run("unlock")
            done = run(*arguments)
        if check:
            done.check_returncode()
        return done

    def newest(self, host: str, folder: str = BACKUPS) -> Snapshot | None:
        """Return the newest copy of a host; None if there is none."""
        done = self.restic("snapshots", "--json", "--no-lock", host=host, folder=folder, check=False)
        if done.returncode == MISSING:
            return None
        done.check_returncode()
        return max(json.loads(done.stdout), key=lambda item: item["time"], default=None)


def heads() -> dict[str, int]:
    """Return when each backup was added or removed."""
    found = {}
    for pattern in HEADS:
        for path in LIBRARY.glob(pattern):
            try:
                found[str(path)] = path.stat().st_mtime_ns
            except FileNotFoundError:
                found[str(path)] = 0
    return found


def copy(store: Store) -> None:
    """Copy what has changed, then check the copy if that is due. Writes the metrics also after an error."""
    if (STATE / FETCHING).exists():
        raise Failed("The backups of this host are incomplete: `fetch` was interrupted. Run it again.")
    state = read() or {"since": time.time(), "copied": 0, "size": 0, "verified": {}, "versions": True}
    try:
        if missing := check_owner(store):
            store.client.write(store.path(OWNER), missing + b"\n")
        state["refused"] = ""
        try:
            taken = take(store)
        finally:
            copy_secrets(store)
        # Not before: without the secret store, nobody can open the copy.
        state |= taken
        if due(state["verified"], time.time()):
            state["verified"] = verify(store, state["verified"])
            state["versions"], state["notice"] = protection(store)
    except Foreign as error:
        state["refused"] = str(error)
        raise
    finally:
        write("state.json", json.dumps(state))
        write("copy.prom", "".join(f"tandem_backup_copy_{line}\n" for line in metrics(state)))


def check_owner(store: Store) -> bytes:
    """Raise `Foreign` if the folder of this host is another platform's. Return this platform's id if it lacks it."""
    own: bytes = json.loads(RECORD.read_text())["platform"].encode() if RECORD.exists() else b""
    found = (store.client.read(store.path(OWNER)) or b"").strip()
    problem = (
        f"{store.place}/{store.host} belongs to another platform, so backups are not copied. Next: choose another "
        "bucket in platform_backups.s3. If that platform no longer exists, see docs/backups.md#one-platform-per-folder"
    )
    if own and found:
        if own != found:
            raise Foreign(problem)
        return b""
    # Copies of version 0.2.0 have no id, but only their platform has their password.
    done = store.restic("cat", "config", "--no-lock", check=False)
    if done.returncode == WRONG_PASSWORD:
        raise Foreign(problem)
    if done.returncode != MISSING:
        done.check_returncode()
    return own


def copy_secrets(store: Store) -> None:
    """Copy the encrypted secret store if it has changed."""
    if SECRETS.exists() and (content := SECRETS.read_bytes()) != store.client.read(store.path(SECRETS.name)):
        store.client.write(store.path(SECRETS.name), content)


def take(store: Store) -> dict[str, float]:
    """Copy the repositories in one state: again if a backup was added or removed meanwhile."""
    # What is encrypted can't be compressed.
    options = [
        "--json",
        "--compression=off",
        "--group-by=host",
        f"--host={store.host}",
        *(f"--exclude={name}" for name in EXCLUDED),
    ]
    if store.settings["max_upload"]:
        options.append(f"--limit-upload={store.settings['max_upload'] * 1000 // 8}")
    folders = [str(folder) for folder in FOLDERS if folder.exists()]
    for attempt in range(1, ATTEMPTS + 1):
        started, before = time.time(), heads()
        done = store.restic("backup", *options, *folders, check=False)
        if done.returncode == MISSING:
            store.restic("init")
            done = store.restic("backup", *options, *folders, check=False)
        if done.returncode not in (0, INCOMPLETE):
            done.check_returncode()
        summary = json.loads(done.stdout.splitlines()[-1])
        if done.returncode == 0 and heads() == before:
            return {"copied": started, "size": summary["total_bytes_processed"]}
        store.restic("forget", summary["snapshot_id"])
        if done.returncode == INCOMPLETE and attempt == ATTEMPTS - 1:
            # The bucket may have lost the list of files of the last copy. Then all are read again.
            store.restic("repair", "index")
            options.append("--force")
    raise Failed("Files can't be read, or backups were added or removed during each attempt.")


def due(verified: Mapping[str, Any], now: float) -> bool:
    """Tell whether to check the copy: daily, and hourly after a problem."""
    return not verified or now - verified["at"] >= (DAY if verified["ok"] else HOUR)


def verify(store: Store, before: Mapping[str, Any]) -> dict[str, Any]:
    """Check the copy, remove old states only if it is sound, and return the result. `before`: the last result."""
    started, problem = time.time(), ""
    part = int(started / DAY) % PARTS + 1
    try:
        if before and not before["ok"]:
            # The newest state is complete again. Earlier ones lose the files that are nowhere else.
            store.restic("repair", "snapshots", "--forget")
        store.restic("check", f"--read-data-subset={part}/{PARTS}")
        store.restic("forget", "--group-by=host", *KEEP, "--prune")
    except subprocess.CalledProcessError as error:
        problem = f"restic {error.cmd[2]} failed; see the journal of tandem-backup-copy"
        # Then the next copy contains again what the bucket has lost.
        store.restic("repair", "index", check=False)
    return {"at": started, "ok": not problem, "problem": problem}


def protection(store: Store) -> tuple[bool | None, str]:
    """Return whether the bucket keeps versions (None: unknown), and why they may not protect the copy from its key."""
    versions = None
    try:
        versions = store.client.keeps_versions()
        return versions, "the key can delete old versions" if versions and deletes_versions(store) else ""
    except StoreError as error:
        return versions, f"it is not known whether deleted objects can be restored ({error})"


def deletes_versions(store: Store) -> bool:
    """Tell whether the key can delete a version for good, by trying it with an object of its own."""
    name = store.path(PROBE)
    version = store.client.write(name, b"test")
    if not version:
        store.client.delete(name)
        raise StoreError("the store does not name the version of a new object")
    try:
        store.client.delete(name, version)
    except StoreError as error:
        store.client.delete(name)
        # 400: some stores with Object Lock.
        if error.status not in (400, 401, 403):
            raise
        return False
    return True


def metrics(state: Mapping[str, Any]) -> list[str]:
    """Return the metrics. Before the first copy, its age is the time since the first attempt."""
    lines = [f"timestamp_seconds {state['copied'] or state['since']}"]
    if state["verified"]:
        lines += [f"verified {int(state['verified']['ok'])}"]
        lines += [f"verified_timestamp_seconds {state['verified']['at']}"]
    return lines


def fetch(store: Store, at: str, replace: bool) -> str:
    """Get the repositories that this host lacks, and return as text what it has now. An interrupted call continues.

    `at`: the state of the bucket at this moment; by default the newest one. `replace`: also get repositories that
    exist. They are used until the others are complete, and kept. Raises `Failed`.
    """
    marker = STATE / FETCHING
    known = json.loads(marker.read_text()) if marker.exists() else {}
    if not known or known["at"] != at:
        folders = known.get("all") or [str(path) for path in FOLDERS if replace or not has_backups(path)]
        if not folders:
            return "This host has backups. Nothing was changed."
        if known:
            # `find` replaces what that call has restored in the bucket, so it can't continue.
            write(FETCHING, json.dumps({**known, "at": None}))
        elif kept := [folder for folder in folders if Path(folder, REPLACED).exists()]:
            raise Failed(f"{kept[0]}/{REPLACED} exists. Remove it first. Nothing was changed.")
        found = find(store, at)
        if not found:
            if replace or known:
                raise Failed(f"There is no such copy in {store.place}. Nothing was changed.")
            return f"There is no copy in {store.place}."
        wanted = [folder for folder in folders if folder in found["paths"]]
        known = {**found, "at": at, "all": folders, "folders": wanted}
        check_space(store, known)
        for folder in folders:
            shutil.rmtree(Path(folder, FETCHED), ignore_errors=True)
        write(FETCHING, json.dumps(known))
    else:
        check_space(store, known)
    while known["folders"]:
        folder = Path(known["folders"][0])
        source, target = f"{known['id']}:{folder}", f"--target={folder / FETCHED}"
        store.restic("--no-lock", "restore", source, target, host=known["host"], folder=known["folder"])
        own(folder / FETCHED, folder.stat())
        try:
            subprocess.run(["systemctl", "stop", "tandem-backup.timer", "tandem-backup.service"], check=True)
            put_in_place(folder)
        finally:
            subprocess.run(["systemctl", "start", "tandem-backup.timer"], check=True)
        known["folders"].pop(0)
        write(FETCHING, json.dumps(known))
    if known["folder"] == RESTORED:
        place(store, store.path(f"{RESTORED}/", known["host"]), {})
    marker.unlink()
    return f"This host has the backups that {known['host']} had at {known['time'][:19]} UTC."


def check_space(store: Store, known: Mapping[str, Any]) -> None:
    """Raise `Failed` unless the folders of a copy fit on their disks, beside the present ones."""
    needed: Counter[int] = Counter()  # bytes by disk
    for folder in map(Path, known["folders"]):
        command = ("--no-lock", "ls", "--json", "--recursive", known["id"], str(folder))
        listed = store.restic(*command, host=known["host"], folder=known["folder"]).stdout.splitlines()
        existing = folder if folder.exists() else LIBRARY
        device, disk = existing.stat().st_dev, shutil.disk_usage(existing)
        needed[device] += sum(json.loads(line).get("size", 0) for line in listed)
        # What an interrupted call has got is used or removed.
        needed[device] -= sum(path.stat().st_size for path in (folder / FETCHED).rglob("*") if path.is_file())
        missing = needed[device] + max(RESERVE, disk.total * RESERVED_PART) - disk.free
        if missing > 0:
            raise Failed(
                f"The disk of {folder} lacks {math.ceil(missing / 1e6)} MB for the copy. The backups on this host are "
                "unchanged. Next: free space there, and run this again"
            )


def has_backups(folder: Path) -> bool:
    """Tell whether a folder has a repository of pgBackRest or restic with backups."""
    return any(next(folder.glob(pattern), None) for pattern in ("backup/*/backup.info", "*/snapshots/*"))


def find(store: Store, at: str) -> dict[str, Any]:
    """Return the newest copy of this host, or else of another one; empty if there is none.

    After everything was deleted, or with `at`, the former versions are copied to another folder of the bucket.
    """
    hosts = [store.host, *(host for host in store.settings["hosts"] if host != store.host)]
    for old in (False, True):
        for host in hosts:
            folder = RESTORED if old else BACKUPS
            if old:
                moment = datetime.fromisoformat(at).timestamp() if at else deleted_after(store, host)
                if not moment:
                    continue
                place(store, store.path(f"{RESTORED}/", host), objects_at(store, host, moment))
            elif at:
                continue
            if snapshot := store.newest(host, folder):
                known = {key: snapshot[key] for key in ("id", "time", "paths")}
                return {**known, "host": host, "folder": folder}
    return {}


def deleted_after(store: Store, host: str) -> float:
    """Return the moment of the last copy whose objects the bucket still has as versions; 0 if there is none."""
    versions = store.client.versions(store.path(f"{BACKUPS}/snapshots/", host))
    return max((version.saved + 1 for version in versions if not version.deleted), default=0)


def objects_at(store: Store, host: str, moment: float) -> dict[str, Version]:
    """Return the objects that the repository of a host had at a moment, by their names in it."""
    folder = store.path(f"{BACKUPS}/", host)
    found: dict[str, Version] = {}
    for part in NEEDED:
        for version in store.client.versions(folder + part):
            name = version.name.removeprefix(folder)
            # Some stores tell only whole seconds. Of the others with the same time, the first one is the newest.
            newer = name not in found or (version.saved, version.latest) > (
                found[name].saved,
                found[name].latest,
            )
            if version.saved <= moment and newer:
                found[name] = version
    return {name: version for name, version in found.items() if not version.deleted}


def place(store: Store, folder: str, wanted: Mapping[str, Version]) -> None:
    """Make a folder of the bucket contain copies of these versions, and nothing else."""
    present = {item.name.removeprefix(folder) for item in store.client.objects(folder)}
    with ThreadPoolExecutor(PARALLEL) as pool:
        list(pool.map(lambda name: store.client.delete(folder + name), present - wanted.keys()))
        # Also those that are there: an interrupted call may have copied other versions.
        list(pool.map(lambda name: store.client.copy(wanted[name], folder + name), wanted))


def utc(text: str) -> str:
    """Return a moment in UTC. Raises `Failed`."""
    found = TIME.fullmatch(" ".join(text.upper().split()))
    try:
        moment = datetime.fromisoformat(found["time"] + (found["offset"] or "") if found else "")
    except ValueError:
        raise Failed(f'{text!r} is not a time. Write it as "2026-12-31 23:59:59", in UTC') from None
    moment = moment.replace(tzinfo=moment.tzinfo or UTC).astimezone(UTC)
    return f"{moment:%Y-%m-%dT%H:%M:%SZ}"


def put_in_place(folder: Path) -> None:
    """Move what was fetched to its place. On the same disk, so that repositories are complete at any time."""
    for item in sorted((folder / FETCHED).iterdir()):
        present = folder / item.name
        replaced = folder / REPLACED / item.name
        if replaced.exists():
            # An interrupted call has put another state here.
            shutil.rmtree(present, ignore_errors=True)
        elif present.exists():
            replaced.parent.mkdir(mode=0o700, exist_ok=True)
            present.rename(replaced)
        item.rename(present)
    (folder / FETCHED).rmdir()


def own(folder: Path, owner: os.stat_result) -> None:
    """Give files to the owner of another folder, who may have another number than on the lost host.

    Without a restic server yet, this is root: systemd changes the owner when the server starts.
    """
    for path in (folder, *folder.rglob("*")):
        os.chown(path, owner.st_uid, owner.st_gid, follow_symlinks=False)


def read() -> dict[str, Any]:
    """Return the state; empty before the first copy."""
    path = STATE / "state.json"
    return dict(json.loads(path.read_text())) if path.exists() else {}


def write(name: str, content: str) -> None:
    """Replace a state file in one step."""
    STATE.mkdir(mode=0o700, exist_ok=True)
    temporary = STATE / f".{name}"
    with temporary.open("w") as file:
        print(content, end="", file=file, flush=True)
        os.fsync(file.fileno())
    temporary.replace(STATE / name)


def warning(store: Store) -> str:
    """Return what is wrong with the bucket; empty if nothing is. Only the first host tells about its versions."""
    bucket = store.settings["bucket"]
    try:
        check_owner(store)
    except Foreign as error:
        return f"WARNING: {error}"
    except (StoreError, subprocess.SubprocessError) as error:
        return f"WARNING: the bucket {bucket} can't be used: {error}. Backups are not copied."
    if store.host != store.settings["hosts"][0]:
        return ""
    versions, notice = protection(store)
    if versions is False:
        notice = "it keeps no versions of its objects"
    return notice and (
        f"WARNING: backups are copied to the bucket {bucket}, but {notice}. Whoever has the key of the platform may "
        "delete the copy for good. Next: docs/backups.md#prepare-the-bucket"
    )


def main() -> int:
    """Run a command and return the exit code."""
    parser = argparse.ArgumentParser()
    parser.add_argument("command", choices=["copy", "fetch", "versions", "list"])
    parser.add_argument("--at", default="")
    parser.add_argument("--replace", action="store_true")
    chosen = parser.parse_args()
    settings = json.loads(SETTINGS.read_text())
    store = Store(settings, patient=chosen.command != "versions")
    try:
        match chosen.command:
            case "copy":
                copy(store)
            case "fetch":
                print(fetch(store, utc(chosen.at) if chosen.at else "", chosen.replace))
            case "versions":
                print(warning(store), end="")
            case "list":
                print(json.dumps({**read(), "now": time.time(), "bucket": settings["bucket"]}))
    except (Failed, StoreError, subprocess.SubprocessError) as error:
        sys.stderr.write(f"{error}\n")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
