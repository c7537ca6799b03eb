"""Files in which secrets pass between the command and a playbook."""

from __future__ import annotations

import codecs
import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path


@contextmanager
def private_file() -> Iterator[Path]:
    """Return a new file that only its user can read, in memory if possible, and remove it afterwards.

    Also what an editor leaves beside it.
    """
    with tempfile.TemporaryDirectory(
        prefix="tandem-", dir=os.environ.get("XDG_RUNTIME_DIR") or None
    ) as folder:
        file = Path(folder, "value")
        file.touch(mode=0o600)
        yield file


def value_of(content: bytes) -> bytes:
    """Return the value in a file: without the end of its last line, and without what programs of Windows add.

    These are a byte order mark, UTF-16, and CR LF as the end of all lines.
    """
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        with suppress(UnicodeDecodeError):  # the playbook refuses what is no text
            content = content.decode("utf-16").encode()
    content = content.removeprefix(codecs.BOM_UTF8)
    if content.count(b"\r\n") == content.count(b"\n"):
        content = content.replace(b"\r\n", b"\n")
    return content.removesuffix(b"\r\n" if content.endswith(b"\r\n") else b"\n")
