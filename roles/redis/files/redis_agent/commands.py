"""What operators and timers do with the data of an instance. Functions raise OSError, and `NoDatabase`."""

from __future__ import annotations

import re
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
# Valkey refuses the versions from this one on (Redis 7.4), although most of their content is the same.
FOREIGN_VERSION = 12
# So such a file gets Valkey's header, and a field that Valkey ignores, whose value ends with the 9 bytes of the former
# header. The last 8 bytes here are the CRC-64 of those before: that sets it back to 0, so the file's checksum holds.
OWN_HEADER = b"VALKEY080\xfa\x04from\x11" + bytes.fromhex("877578799307945c")
# By the type in a dump.
NEWER_DATA = {
    **dict.fromkeys((22, 23, 24, 25), "a hash whose fields expire"),
    **dict.fromkeys((26, 27), "a stream of Redis 8.6 or later"),
}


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
    _copy_dump(source, target)
    place = ("--dir", str(target.parent), "--dbfilename", target.name)
    try:
        with valkey.trial(*place, "--rdb-version-check", "relaxed") as connection:
            info = connection.info("memory", "keyspace")
            if int(info["used_memory"]) > int(parameters["maxmemory"]):
                raise ValkeyError(
                    f"the data needs {info['used_memory_human']}. Raise redis.memory, and deploy first"
                )
            connection.call("SAVE")
    except ValkeyError as error:
        if not (found := re.search(r"Unknown RDB encoding type (\d+)|no matching module", str(error))):
            raise
        what = NEWER_DATA.get(int(found[1]), f"data of type {found[1]}") if found[1] else "data of a module"
        raise ValkeyError(
            f"the file has {what}, which this Valkey can't load. Nothing was changed. Next: load the file into a "
            "spare server of its own version, delete that data there, and save it again"
        ) from None
    return sum(
        int(text.split(",")[0].removeprefix("keys=")) for text in info.values() if text.startswith("keys=")
    )


def _copy_dump(source: Path, target: Path) -> None:
    """Copy an RDB file, with a header that Valkey accepts."""
    with source.open("rb") as old, target.open("wb") as new:
        if not (header := re.fullmatch(rb"REDIS(\d{4})|VALKEY\d{3}", old.read(9))):
            raise ValkeyError("the file is no dump.rdb. Create one with `redis-cli --rdb dump.rdb`")
        new.write((OWN_HEADER if int(header[1] or 0) >= FOREIGN_VERSION else b"") + header[0])
        shutil.copyfileobj(old, new)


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
