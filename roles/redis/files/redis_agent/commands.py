"""What operators and timers do with the data of an instance. Functions raise OSError, and `NoDatabase`."""

from __future__ import annotations

import shutil
import time
from contextlib import closing, suppress
from pathlib import Path

from . import storage, valkey
from .local import link_of, read_parameters
from .rows import Rows
from .rules import Notes
from .settings import Instance, Settings
from .valkey import ValkeyError

DUMP, BASE = "dump.rdb", "appendonly.aof.1.base.rdb"
BACKUP = "backup"  # the folder that restic backs up
# So much newer than the row that no change of the other host meanwhile is newer still.
EPOCHS_AHEAD = 1000
RESTART_SECONDS = 120


def dump(instance: Instance) -> str:
    """Write the data into the folder that is backed up. A copy that may be outdated leaves that empty."""
    target = instance.data / BACKUP / DUMP
    target.unlink(missing_ok=True)
    with closing(valkey.connect(instance)) as connection:
        info = connection.info("replication")
        if info["role"] != "master" and link_of(info) != "up":
            return f"{instance.name}: not saved, because this copy has no primary"
        while _is_busy(connection):
            time.sleep(0.2)
        connection.call("BGSAVE")
        while (info := connection.info("persistence"))["rdb_bgsave_in_progress"] == "1":
            time.sleep(0.2)
    if info["rdb_last_bgsave_status"] != "ok":
        raise ValkeyError(f"not saved; see journalctl -u tandem-redis@{instance.name}")
    (instance.data / DUMP).replace(target)
    return f"{instance.name}: saved {target.stat().st_size} bytes"


def _is_busy(connection: valkey.Connection) -> bool:
    info = connection.info("persistence")
    return "1" in (info["rdb_bgsave_in_progress"], info["aof_rewrite_in_progress"])


def load(instance: Instance, file: Path, settings: Settings) -> str:
    """Replace the data by that of an RDB file, and make this copy the primary. The present data stays in a folder."""
    staged = instance.data / f"{storage.NEXT}.new"
    shutil.rmtree(staged, ignore_errors=True)
    staged.mkdir()
    try:
        keys = _convert(file, staged / BASE, read_parameters(instance.configuration / "valkey.conf"))
        storage.write(staged / storage.MANIFEST, f"file {BASE} seq 1 type b\n")
        storage.write_notes(staged, _leading(instance, settings))
        shutil.rmtree(instance.data / storage.NEXT, ignore_errors=True)
        staged.rename(instance.data / storage.NEXT)
    finally:
        shutil.rmtree(staged, ignore_errors=True)
    # systemd starts it again, also if it has failed before.
    with suppress(OSError), closing(valkey.connect(instance)) as connection:
        connection.call("SHUTDOWN", "NOSAVE", "NOW", "FORCE")
    end = time.monotonic() + RESTART_SECONDS
    while (instance.data / storage.NEXT).exists():
        if time.monotonic() > end:
            raise ValkeyError(
                f"it does not start, and gets the data when it does; see journalctl -u tandem-redis@{instance.name}"
            )
        time.sleep(0.1)
    return f"Keys of {instance.name}: {keys}. Its former data is in {max(instance.data.glob('former-*'), default='')}"


def _convert(source: Path, target: Path, parameters: dict[str, str]) -> int:
    """Load a file in another process, write it in the format of this Valkey, and return the number of keys."""
    with source.open("rb") as file:
        if file.read(5) != b"REDIS":
            raise ValkeyError("the file is no dump.rdb. Create one with `redis-cli --rdb dump.rdb`")
    shutil.copyfile(source, target)
    place = ("--dir", str(target.parent), "--dbfilename", target.name)
    # Redis 7.4 and later write a newer version, which mostly has the same content.
    with valkey.trial(*place, "--rdb-version-check", "relaxed") as connection:
        info = connection.info("memory", "keyspace")
        if int(info["used_memory"]) > int(parameters["maxmemory"]):
            raise ValkeyError(
                f"the data needs {info['used_memory_human']}. Raise redis.memory, and deploy first"
            )
        connection.call("SAVE")
    return sum(
        int(text.split(",")[0].removeprefix("keys=")) for text in info.values() if text.startswith("keys=")
    )


def promote(instance: Instance, settings: Settings) -> None:
    """Make this copy the primary, even if it is outdated or empty."""
    storage.write_notes(instance.data / storage.PRESENT, _leading(instance, settings))


def _leading(instance: Instance, settings: Settings) -> Notes:
    """Return notes with which the agent writes the row, as if Postgres had lost it."""
    with closing(Rows(settings)) as rows:
        row = rows.read().rows.get(instance.name)
    known = max(row.epoch if row else 0, storage.read_notes(instance.data / storage.PRESENT).epoch)
    return Notes(known + EPOCHS_AHEAD, holds=True, complete=True)


def delete(instance: Instance, settings: Settings) -> str:
    """Delete the row and the data of a stopped instance. Returns an empty text if there were none."""
    if (instance.runtime / "socket").exists():
        raise ValkeyError("it still runs")
    # First: with a row, an empty copy would never become the primary.
    with closing(Rows(settings)) as rows:
        found = rows.delete(instance.name)
    if instance.data.exists():
        shutil.rmtree(instance.data)
        found = True
    return f"deleted the data of {instance.name}" if found else ""
