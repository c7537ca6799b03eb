# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Files of `database.init`: their formats, and what to leave out of a dump of another server. Pure functions."""

from __future__ import annotations

import base64
import codecs
import gzip
import io
import re
import zlib
from collections import deque
from collections.abc import Iterable, Iterator
from contextlib import suppress
from itertools import islice

# Options of modules are text. Other content follows this prefix, with which no SQL begins.
BINARY = "data:application/octet-stream;base64,"
START_BYTES = 4096  # enough to recognize a format
CHECKED_BYTES = 16 * 1024**2  # larger files are checked when they are loaded
GZIP = b"\x1f\x8b"
UTF16 = (codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)
ARCHIVE = re.compile(rb"PGDMP|toc\.dat\0")  # the formats custom and tar
HEADER = re.compile(rb"^-- PostgreSQL database dump(\r?)$", re.MULTILINE)
END = b"-- PostgreSQL database dump complete"

EMPTY = ("is empty", "write it again, and check that pg_dump succeeds; or remove it from `init`")
CUT_OFF = (
    "is incomplete: it lacks the last lines that pg_dump writes",
    f"write or copy it again. If it is shortened on purpose, add the line  {END.decode()}",
)
IN_FILE = "in the file; `pg_restore --file dump.sql` makes SQL of the custom format"
UNPACK = "unpack it; only gzip is read"
CONVERT = "convert it into a dump of Postgres, for example with pgloader"
# How a file begins, what it is, and the fix.
OTHER_FORMATS = (
    (
        rb"--\s+-- PostgreSQL database cluster dump",
        "is a dump of a whole server, by pg_dumpall",
        "dump the service's database with pg_dump",
    ),
    (rb"PK\x03\x04", "is a zip archive", UNPACK),
    (rb"BZh\d|\xfd7zXZ|\x28\xb5\x2f\xfd|\x04\x22\x4d\x18", "is packed with bzip2, xz, zstd or lz4", UNPACK),
    (rb"(?:/\*.*\s+)?-- (?:MySQL|MariaDB) dump \d", "is a dump of MySQL or MariaDB", CONVERT),
    (rb"SQLite format 3\0", "is a database of SQLite", CONVERT),
    (rb"version https://git-lfs", "is only a pointer of Git LFS", "run git lfs pull"),
    (
        rb"\xff\xfeP\0G\0D\0M\0P\0",
        "is a dump in the custom format that PowerShell's > has damaged",
        "write it with pg_dump --file",
    ),
)

NAME = rb'(?:"(?:[^"]|"")+"|[^\s",;]+)'
# Only on the old server do these make sense, or the owner of a database may not run them.
OF_OLD_SERVER = re.compile(
    rb"ALTER .* OWNER TO " + NAME + rb";|(?:RE)?SET SESSION AUTHORIZATION\b.*|SET default_tablespace .*"
    rb"|(?:CREATE|ALTER|DROP|COMMENT ON) DATABASE .*|ALTER ROLE .* IN DATABASE .*|\\connect .*"
    rb'|(?:COMMENT ON|DROP) EXTENSION .*|(?:GRANT|REVOKE) .* ON (?:DATABASE|SCHEMA "?public"?) .*'
    # Around large objects; the whole file is one transaction.
    rb"|BEGIN;|COMMIT;",
    re.DOTALL,
)
# Providers add these to a database, and only a superuser can create them.
OF_PROVIDER = re.compile(
    rb"CREATE (EVENT TRIGGER " + NAME + rb'|EXTENSION (?:IF NOT EXISTS )?"?pg_stat_statements"?)\s.*'
    rb"|(?:ALTER|DROP|COMMENT ON) EVENT TRIGGER .*|(?:GRANT|REVOKE) .* ON \w+ [\w\"]+\.\"?pg_stat_statements.*",
    re.DOTALL,
)
# Heroku has extensions in a schema of its own; here they are in `public`.
HEROKU_SCHEMA = re.compile(rb'"?\bheroku_ext"?(?=\.)|(?<=WITH SCHEMA )"?heroku_ext"?')
# The comment of pg_dump before each object.
OBJECT = re.compile(rb"-- (?:Data for )?Name: (?P<name>.*?); Type: (?P<type>.*?); Schema: (?P<schema>.*?);")
PRIVILEGES = re.compile(
    rb"(?:ALTER DEFAULT PRIVILEGES FOR ROLE ("
    + NAME
    + rb") .*)?(?:GRANT|REVOKE) .* (?:TO|FROM) ("
    + NAME
    + rb")"
    rb"(?: WITH GRANT OPTION)?;",
    re.DOTALL,
)
# Of `pg_dump --clean`. The schema public is there already.
CLEANING = re.compile(
    rb'DROP .*|ALTER (?:FOREIGN )?TABLE .* DROP (?:CONSTRAINT .*|DEFAULT;)|CREATE SCHEMA "?public"?;'
    rb"|SELECT pg_catalog\.lo_unlink\(.*",
    re.DOTALL,
)
ROWS = re.compile(rb"COPY .* FROM stdin;", re.DOTALL | re.IGNORECASE)
# What begins a comment, a text or a name in quotes; other words, because $ and E can be a part of them.
TOKEN = re.compile(
    rb"""--|/\*|[Ee]?'|"|\$(?:[A-Za-z_\x80-\xff][\w\x80-\xff]*)?\$|[\w\x80-\xff][\w$\x80-\xff]*|\S"""
)
ESCAPED_END = re.compile(rb"(?:[^'\\]|\\.|'')*+'", re.DOTALL)


class Unreadable(Exception):
    """The file can't be loaded; the message follows its name, and says why and what to do."""


def to_text(content: bytes) -> str:
    """Return a file's content as an option of a module. Text is without the white space at its end."""
    with suppress(UnicodeDecodeError):
        if not ARCHIVE.match(content):
            return content.decode().rstrip()
    return BINARY + base64.b64encode(content).decode()


def to_bytes(text: str) -> bytes:
    """Return the content for which `to_text` has returned this."""
    return base64.b64decode(text.removeprefix(BINARY)) if text.startswith(BINARY) else text.encode()


def other_format(start: bytes) -> tuple[str, str] | None:
    """Return what a file with this beginning is, and the fix; None if it can be SQL or a dump of a database."""
    start = _unpacked(start, START_BYTES)
    text = start.decode("utf-16", "ignore").encode() if start.startswith(UTF16) else b""
    for pattern, what, fix in OTHER_FORMATS:
        if re.match(pattern, start.removeprefix(codecs.BOM_UTF8)) or re.match(pattern, text):
            return what, fix
    return None


def lacking(start: bytes, size: int) -> tuple[str, str] | None:
    """Return `EMPTY` or `CUT_OFF` for what a failed pg_dump leaves behind, else None.

    `start`: the first `size` bytes of a file. None also if more is needed to tell, or pg_restore.
    """
    content = _unpacked(start, size)
    if size in (len(start), len(content)):
        return None
    if content.startswith(UTF16):
        content = content.decode("utf-16", "ignore").encode()
    if not content.removeprefix(codecs.BOM_UTF8).strip(b" \t\r\n\0"):
        return EMPTY
    is_plain = not ARCHIVE.match(content) and HEADER.search(content, 0, START_BYTES)
    return CUT_OFF if is_plain and b"\n" + END not in content else None


def _unpacked(start: bytes, size: int) -> bytes:
    """Return up to `size` bytes of the content of a file that may be packed with gzip, and cut off."""
    if not start.startswith(GZIP):
        return start
    content = bytearray()
    with suppress(EOFError, zlib.error, gzip.BadGzipFile), gzip.GzipFile(fileobj=io.BytesIO(start)) as file:
        while part := file.read1(size - len(content)):
            content += part
    return bytes(content)


def adapted(
    lines: Iterable[bytes], owner: str, runtime: str, is_empty: bool, left_out: list[str]
) -> Iterator[bytes]:
    """Yield a dump of pg_dump for the owner of another database. Lines keep their numbers.

    It is without owners, and without privileges of others than the service's roles. `is_empty`: the database has
    nothing that the dump could drop. What people have written before or after the dump stays. Adds to `left_out`
    the objects that only a superuser could create. Raises `Unreadable`.
    """
    inside = False
    for text, is_statement in _statements(iter(lines)):
        if text.startswith(b"-- "):
            inside = bool(HEADER.match(text)) or (inside and text.rstrip() != END)
        if not (inside and is_statement) or text.startswith(b"INSERT "):
            yield text
        elif found := OF_PROVIDER.fullmatch(text.strip()):
            left_out += (
                [found[1].replace(b"IF NOT EXISTS ", b"").decode(errors="replace")] if found[1] else []
            )
            yield b"\n" * text.count(b"\n")
        elif _is_kept(text.strip(), owner.encode(), runtime.encode(), is_empty):
            yield HEROKU_SCHEMA.sub(b"public", text)
        else:
            yield b"\n" * text.count(b"\n")


def advice(errors: str, lines: Iterable[bytes]) -> str:
    """Return what to do about the errors of psql in a file with these lines; empty if it is no dump."""
    place = re.search(r":(\d+): ERROR: ", errors)
    failed = deque(filter(None, map(OBJECT.match, islice(lines, int(place[1]) if place else 0))), maxlen=1)
    name, kind, schema = (
        (part.decode(errors="replace") for part in failed[0].groups()) if failed else [""] * 3
    )
    if kind == "EXTENSION" or re.search("permission denied to create extension|is not available", errors):
        without = f"; if the service does not need it, dump with --exclude-extension={name}" if name else ""
        return f"Next: add the extension to database.extensions in the catalog{without}"
    if not name:
        return ""
    if re.search(r'schema "extensions" does not exist|extensions\.\w+.* does not exist', errors):
        return (
            f"Next: list its extensions in database.extensions, and write public. for extensions. {IN_FILE}"
        )
    option = {"PUBLICATION": "--no-publications", "SUBSCRIPTION": "--no-subscriptions"}.get(kind)
    option = option or (f"--exclude-schema={schema}" if schema not in ("-", "public") else "")
    how = f"dump with {option}" if option else f"delete its statements {IN_FILE}"
    return f"This is in the {kind} {name}. Next: if the service does not need that, {how}"


def _is_kept(statement: bytes, owner: bytes, runtime: bytes, is_empty: bool) -> bool:
    if OF_OLD_SERVER.fullmatch(statement) or (is_empty and CLEANING.fullmatch(statement)):
        return False
    if found := PRIVILEGES.fullmatch(statement):
        creator, role = (name.strip(b'"') for name in found.groups(owner))
        return creator == owner and role in (b"PUBLIC", owner, runtime)
    return True


def _statements(lines: Iterator[bytes]) -> Iterator[tuple[bytes, bool]]:
    """Yield each statement with True, and rows and comments with False. Raises `Unreadable`."""
    parts: list[bytes] = []
    quote = b""
    for line in lines:
        if not parts and (not line.strip() or line.startswith((b"--", b"\\"))):
            yield line, line.startswith(b"\\")
            continue
        parts.append(line)
        quote, last = _scan(line, quote)
        if not quote and last == b";":
            statement, parts = b"".join(parts), []
            yield statement, True
            if ROWS.fullmatch(statement.strip()):
                yield from _rows(lines)
    yield b"".join(parts), False


def _rows(lines: Iterator[bytes]) -> Iterator[tuple[bytes, bool]]:
    for line in lines:
        yield line, False
        if line.rstrip(b"\r\n") == b"\\.":
            return
    # psql would load the rows so far, and succeed.
    raise Unreadable("is incomplete: it ends within the rows of a table. Next: write or copy it again")


def _scan(line: bytes, quote: bytes) -> tuple[bytes, bytes]:
    """Return the quote or comment that is open after a line, and its last token. `quote`: the one before it."""
    position, last = 0, b""
    while True:
        if quote:
            position = _after(quote, line, position)
            if position < 0:
                return quote, last
        token = TOKEN.search(line, position)
        if token is None or token[0] == b"--":
            return b"", last
        position, last = token.end(), token[0]
        is_quote = last in (b"'", b"E'", b"e'", b'"', b"/*") or (len(last) > 1 and last.startswith(b"$"))
        quote = last if is_quote else b""


def _after(quote: bytes, line: bytes, position: int) -> int:
    """Return the position after the end of a quote or comment; -1 if it is not in this line."""
    if quote in (b"E'", b"e'"):
        found = ESCAPED_END.match(line, position)
        return found.end() if found else -1
    end = b"*/" if quote == b"/*" else quote
    index = line.find(end, position)
    return index + len(end) if index >= 0 else -1
