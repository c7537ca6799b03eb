# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Run a file of `database.init`: SQL or a dump of pg_dump. Knows nothing of Ansible."""

from __future__ import annotations

import codecs
import gzip
import io
import shutil
import subprocess
import tempfile
import zlib
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.tandem.platform.plugins.module_utils.postgres import databases, dumps, host

FOLDER = "/var/tmp"  # noqa: S108  # only for a private folder; /tmp is in memory
EMPTY_SQL = """
select not exists (select from pg_class where pg_get_userbyid(relowner) = %(owner)s)
   and not exists (select from pg_type where pg_get_userbyid(typowner) = %(owner)s)
   and not exists (select from pg_proc where pg_get_userbyid(proowner) = %(owner)s
                     and pronamespace <> 'tandem'::regnamespace)
   and not exists (select from pg_namespace where pg_get_userbyid(nspowner) = %(owner)s)"""


@dataclass(frozen=True)
class Target:
    """A database of this node, whose Postgres listens on `port`, and its roles."""

    database: str
    owner: str
    runtime: str
    port: int


def check(database: str, name: str, script: str) -> None:
    """Raise `host.HostError` if a file can be seen to lack its content without unpacking all of it."""
    if found := dumps.lacking(dumps.to_bytes(script)[: dumps.CHECKED_BYTES], dumps.CHECKED_BYTES):
        raise host.HostError(f"init script {name} of {database} {'. Next: '.join(found)}")


def run(target: Target, name: str, script: str) -> list[str]:
    """Run one file and note it, in one transaction; return the objects of a dump that are left out.

    `script`: see `dumps.to_text`. Raises `host.HostError`.

    With psql, since scripts may use its commands. The session is the owner's. With `set role` in a session of the
    superuser, whatever the script calls in the database could go back to the superuser.
    """
    with tempfile.TemporaryDirectory(dir=FOLDER) as directory:
        first, second = Path(directory, "script.sql"), Path(directory, "note.sql")
        shutil.chown(directory, host.USER)
        try:
            left_out = _write_sql(first, dumps.to_bytes(script), target)
            second.write_text(databases.NOTE_SQL, encoding="utf-8")
        except dumps.Unreadable as error:
            raise host.HostError(f"init script {name} of {target.database} {error}") from None
        except OSError as error:
            raise host.HostError(f"init script {name} can't be written to {FOLDER}: {error}") from None
        command = ["psql", "--no-psqlrc", "--quiet", "--single-transaction", "--set", "ON_ERROR_STOP=1"]
        command += ["--set", f"script={name}", "--set", f"digest={databases.digest(script)}"]
        command += ["--host", host.SOCKETS, "--port", str(target.port), "--dbname", target.database]
        command += ["--username", target.owner, "--file", str(first), "--file", str(second)]
        if (said := _failure(command, first, second)) is not None:
            with first.open("rb") as lines:
                said = f"{said}\n{dumps.advice(said, lines)}".rstrip()
            raise host.HostError(
                f"init script {name} failed in {target.database}, nothing of it stays:\n{said}"
            )
    return left_out


def _write_sql(path: Path, content: bytes, target: Target) -> list[str]:
    """Write what psql has to run; return the objects that are left out. Raises `dumps.Unreadable` and OSError."""
    left_out: list[str] = []
    if found := dumps.other_format(content[: dumps.START_BYTES]):
        raise dumps.Unreadable(". Next: ".join(found))
    try:
        with path.open("wb") as file:
            stream = io.BytesIO(content)
            shutil.copyfileobj(
                gzip.GzipFile(fileobj=stream) if content.startswith(dumps.GZIP) else stream, file
            )
    except (EOFError, zlib.error, gzip.BadGzipFile) as error:
        raise dumps.Unreadable(f"can't be unpacked: {error}. Next: write or copy it again") from None
    other = path.with_suffix(".new")
    if dumps.ARCHIVE.match(_start(path)):
        if (said := _failure(["pg_restore", "--file", str(other), str(path)], path)) is not None:
            raise dumps.Unreadable(
                f"can't be read:\n{said}\nNext: dump it again, with pg_dump --format=plain"
            )
        other.replace(path)
    if (start := _start(path)).startswith((*dumps.UTF16, codecs.BOM_UTF8)):
        _from_windows(path, other, "utf-16" if start.startswith(dumps.UTF16) else "utf-8-sig")
        other.replace(path)
    if found := dumps.CUT_OFF if _lacks_end(path) else dumps.lacking(_start(path), dumps.START_BYTES):
        raise dumps.Unreadable(". Next: ".join(found))
    if header := dumps.HEADER.search(_start(path)):
        connection = host.connect(host.local_dsn(target.port, target.database), 60_000)
        is_empty = host.query(connection, EMPTY_SQL, {"owner": target.owner})[0][0]
        connection.close()
        with path.open("rb") as source, other.open("wb") as file:
            lines = (line.replace(b"\r\n", b"\n") for line in source) if header[1] else source
            file.writelines(dumps.adapted(lines, target.owner, target.runtime, is_empty, left_out))
        other.replace(path)
    return left_out


def _from_windows(source: Path, target: Path, encoding: str) -> None:
    """Copy a file with a byte order mark as UTF-8, with LF for CR LF. Raises `dumps.Unreadable` and OSError."""
    try:
        with source.open(encoding=encoding, newline="\n") as lines, target.open("wb") as file:
            file.writelines(line.replace("\r\n", "\n").encode() for line in lines)
    except UnicodeError:
        raise dumps.Unreadable(f"is not valid {encoding}. Next: write it with pg_dump --file") from None


def _lacks_end(path: Path) -> bool:
    """Return whether a file begins like a dump, but does not have its last comment."""
    with path.open("rb") as lines:
        return bool(dumps.HEADER.search(_start(path))) and not any(
            line.startswith(dumps.END) for line in lines
        )


def _start(path: Path) -> bytes:
    with path.open("rb") as file:
        return file.read(dumps.START_BYTES)


def _failure(command: list[str], *files: Path) -> str | None:
    """Run a program of Postgres that reads these files; return the end of its errors if it fails."""
    for path in files:
        shutil.chown(path, host.USER)
    done = subprocess.run(
        [host.BINARIES / command[0], *command[1:]],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.PIPE,
        text=True,
        errors="replace",
        cwd=host.HOME,
        check=False,
        **host.identity(),
    )
    return host.tail(done.stderr) if done.returncode else None
