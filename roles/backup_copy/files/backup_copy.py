"""Copy the backups that this host keeps into an S3 store, and get them back onto an empty host.

- ``copy``: every five minutes: the repositories of pgBackRest and of restic, and the secret store. Checks them daily.
- ``fetch``: gets the repositories back, also those that were deleted or overwritten in the bucket.
- ``versions``: prints a warning if the bucket does not keep the versions that this needs.
- ``list``: prints the state as JSON, for `tandem backups` and `tandem status`.

Each host has a repository of its own in the bucket, PLATFORM/HOST/backups, which is encrypted by restic.
"""

import argparse
import json
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Mapping
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

SETTINGS = Path("/etc/tandem/backup-copy/store.json")
LIBRARY = Path("/var/lib")
STATE = LIBRARY / "tandem-backup-copy"
CACHE = "/var/cache/tandem-backup-copy"
# The repositories of pgBackRest and restic.
FOLDERS = (LIBRARY / "pgbackrest", LIBRARY / "restic")
SECRETS = LIBRARY / "tandem-secrets/secrets.vault"
# In each folder, what `fetch` has got so far, and what it has replaced.
FETCHED, REPLACED = ".fetched", ".replaced"
EXCLUDED = (
    *("*.pgbackrest.tmp", f"{LIBRARY}/restic/*/locks/*"),
    *(f"{LIBRARY}/*/{name}" for name in (FETCHED, REPLACED)),
)
# Files that change when a backup is added or removed.
HEADS = ("pgbackrest/backup/*/backup.info", "restic/*/index/*", "restic/*/snapshots/*")
FETCHING = "fetching.json"
BACKUPS, RESTORED = "backups", "restored"
# Exit codes of restic: some files could not be read; there is no repository; it is locked.
INCOMPLETE, MISSING, LOCKED = 3, 10, 11
NO_FOLDER = 3  # of rclone
ATTEMPTS = 3
# Deployments wait this long for the store.
ANSWER_SECONDS = 20
HOUR, DAY = 3600, 86400
# Each day, this part of the data is read from the store.
PARTS = 28
# They hold backups that were removed on this host since, by mistake or on purpose.
KEEP = ("--keep-within=1d", "--keep-within-daily=7d")

Snapshot = Mapping[str, Any]  # as restic lists it


class Failed(Exception):
    """The copy was not made or not found; the message says why."""


class Store:
    """The bucket. Keys and passwords are only in the environment of the programs."""

    def __init__(self, settings: Mapping[str, Any]) -> None:
        self.settings = settings
        self.host: str = settings["host"]
        self.place = f"{settings['bucket']}/{settings['folder']}"

    def environment(self, at: str = "") -> dict[str, str]:
        """Return the variables of both programs. `at`: the moment of the objects in the remote `old`."""
        found = {
            "PATH": "/usr/bin:/bin",
            "GOMAXPROCS": "1",
            "AWS_ACCESS_KEY_ID": self.settings["access_key_id"],
            "AWS_SECRET_ACCESS_KEY": self.settings["secret_key"],
            "AWS_DEFAULT_REGION": self.settings["region"],
            "RESTIC_PASSWORD": self.settings["password"],
            "RESTIC_CACHE_DIR": CACHE,
            "RCLONE_CONFIG": "",
        }
        if self.settings["ca"]:
            found |= {"RESTIC_CACERT": self.settings["ca"], "RCLONE_CA_CERT": self.settings["ca"]}
        remote = {
            "TYPE": "s3",
            "PROVIDER": "Other",
            "ENV_AUTH": "true",
            "ENDPOINT": self.settings["endpoint"],
            "REGION": self.settings["region"],
            "NO_CHECK_BUCKET": "true",
        }
        for name, more in {"S3": {}, "OLD": {"VERSION_AT": at} if at else {}}.items():
            found |= {f"RCLONE_CONFIG_{name}_{key}": value for key, value in (remote | more).items()}
        return found

    def restic(
        self, *arguments: str, host: str = "", folder: str = BACKUPS, check: bool = True
    ) -> subprocess.CompletedProcess[str]:
        """Run restic on the repository of a host, by default of this one; its messages go to the journal."""
        repository = f"s3:{self.settings['endpoint']}/{self.place}/{host or self.host}/{folder}"
        environment = self.environment() | {"RESTIC_REPOSITORY": repository}

        def run(*words: str) -> subprocess.CompletedProcess[str]:
            command = ["restic", "--quiet", *words]
            return subprocess.run(command, env=environment, check=False, stdout=subprocess.PIPE, text=True)

        done = run(*arguments)
        if done.returncode == LOCKED:
            # A crash leaves its lock for ever. This removes only those of processes that have ended.
            run("unlock")
            done = run(*arguments)
        if check:
            done.check_returncode()
        return done

    def rclone(self, *arguments: str, at: str = "", seconds: float | None = None) -> str:
        """Run rclone, for at most some seconds, and return its output."""
        command = ["rclone", "--contimeout=15s", "--timeout=1m", "--low-level-retries=3", *arguments]
        return subprocess.run(
            command,
            env=self.environment(at),
            check=True,
            stdout=subprocess.PIPE,
            text=True,
            timeout=seconds,
        ).stdout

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
        if SECRETS.exists():
            store.rclone("copyto", str(SECRETS), f"s3:{store.place}/{store.host}/{SECRETS.name}")
        state |= take(store)
        if due(state["verified"], time.time()):
            state |= {"verified": verify(store, state["verified"]), "versions": keeps_versions(store)}
    finally:
        write("state.json", json.dumps(state))
        write("copy.prom", "".join(f"tandem_backup_copy_{line}\n" for line in metrics(state)))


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


def keeps_versions(store: Store) -> bool:
    """Tell whether the bucket keeps deleted objects."""
    command = ("backend", "versioning", f"s3:{store.settings['bucket']}")
    return store.rclone(*command, seconds=ANSWER_SECONDS).strip() == "Enabled"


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
        for folder in folders:
            if not known and Path(folder, REPLACED).exists():
                raise Failed(f"{folder}/{REPLACED} exists. Remove it first. Nothing was changed.")
            shutil.rmtree(Path(folder, FETCHED), ignore_errors=True)
        found = find(store, at)
        if not found:
            if replace or known:
                raise Failed(f"There is no such copy in {store.place}. Nothing was changed.")
            return f"There is no copy in {store.place}."
        wanted = [folder for folder in folders if folder in found["paths"]]
        known = {**found, "at": at, "all": folders, "folders": wanted}
        write(FETCHING, json.dumps(known))
    while known["folders"]:
        folder = Path(known["folders"][0])
        source, target = f"{known['id']}:{folder}", f"--target={folder / FETCHED}"
        store.restic("--no-lock", "restore", source, target, host=known["host"], folder=known["folder"])
        own(folder / FETCHED, folder.stat())
        put_in_place(folder)
        known["folders"].pop(0)
        write(FETCHING, json.dumps(known))
    if known["folder"] == RESTORED:
        store.rclone("delete", f"s3:{store.place}/{known['host']}/{RESTORED}/")
    marker.unlink()
    return f"This host has the backups that {known['host']} had at {known['time'][:19]} UTC."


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
                moment = at or deleted_after(store, host)
                if not moment:
                    continue
                source, target = (f"{store.place}/{host}/{name}/" for name in (BACKUPS, RESTORED))
                options = ("--server-side-across-configs", "--transfers=16", "--checkers=16")
                store.rclone("sync", *options, f"old:{source}", f"s3:{target}", at=moment)
            elif at:
                continue
            if snapshot := store.newest(host, folder):
                known = {key: snapshot[key] for key in ("id", "time", "paths")}
                return {**known, "host": host, "folder": folder}
    return {}


def deleted_after(store: Store, host: str) -> str:
    """Return the moment of the last copy whose objects the bucket still has as versions; empty if there is none."""
    place = f"s3:{store.place}/{host}/{BACKUPS}/snapshots/"
    try:
        listed = store.rclone("lsjson", "--s3-versions", "--use-server-modtime", place)
    except subprocess.CalledProcessError as error:
        if error.returncode != NO_FOLDER:
            raise
        return ""
    moments = [item["ModTime"][:19] for item in json.loads(listed)]
    return utc(max(moments), seconds=1) if moments else ""


def utc(text: str, seconds: int = 0) -> str:
    """Return a moment as rclone reads it, some seconds later. Raises `Failed`."""
    try:
        moment = datetime.fromisoformat(text)
    except ValueError:
        raise Failed(f'{text!r} is not a time. Write it as "2026-12-31 23:59:59", in UTC') from None
    moment = moment.replace(tzinfo=moment.tzinfo or UTC).astimezone(UTC) + timedelta(seconds=seconds)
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
    temporary.write_text(content)
    temporary.replace(STATE / name)


def warning(store: Store) -> str:
    """Return what is wrong with the bucket's versions; empty if nothing is."""
    bucket = store.settings["bucket"]
    try:
        if keeps_versions(store):
            return ""
    except subprocess.SubprocessError:
        return f"WARNING: the bucket {bucket} can't be reached, or the key is wrong. Backups are not copied."
    return (
        f"WARNING: the bucket {bucket} keeps no versions of its objects. Whoever has the key of the platform can "
        "delete the copy of the backups for good. Turn versioning on (docs/backups.md#copy-in-an-s3-store)."
    )


def main() -> int:
    """Run a command and return the exit code."""
    parser = argparse.ArgumentParser()
    parser.add_argument("command", choices=["copy", "fetch", "versions", "list"])
    parser.add_argument("--at", default="")
    parser.add_argument("--replace", action="store_true")
    chosen = parser.parse_args()
    settings = json.loads(SETTINGS.read_text())
    store = Store(settings)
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
    except (Failed, subprocess.SubprocessError) as error:
        sys.stderr.write(f"{error}\n")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
