# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Restore a secret store from an encrypted copy, with the id and the recovery key of its platform."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ...module_utils import secret_copy
from . import archive, first_format, identity, published, recovery_keys
from .identity import Identity
from .private_files import files_of
from .store import SecretError, Store


@dataclass(frozen=True)
class Copy:
    """An encrypted copy. `saved`: in seconds of time.time(); `read` returns its text, and raises `SecretError`.

    `record`: what its host knows of it. Only copies of version 0.2.0 need that.
    """

    place: str
    saved: float
    read: Callable[[], str]
    record: Mapping[str, Any] | None = None


def on_disk(path: Path) -> Copy:
    """Return the copy in a file, in its folder, or on the mounted disk of a host. Raises `SecretError`."""
    places = (path, path / secret_copy.COPY, path / secret_copy.FOLDER.relative_to("/") / secret_copy.COPY)
    try:
        file = next((place for place in places if place.is_file()), None)
        if file is None:
            raise SecretError(
                f"{path} has no {secret_copy.COPY}. Next: name that file, or the disk of a host"
            )
        if file.stat().st_size > archive.LARGEST_BYTES:
            raise SecretError(
                f"{file} has more than {archive.LARGEST_BYTES} bytes. Next: name {secret_copy.COPY}"
            )
        content, saved, record = file.read_bytes(), file.stat().st_mtime, _record(file)
    except PermissionError as error:
        raise SecretError(
            f"{error.filename} can't be read. Next: copy its folder with sudo, and make yourself its owner"
        ) from None
    text = content.decode("utf-8-sig", errors="replace")
    if not text.startswith("$ANSIBLE_VAULT;"):
        raise SecretError(f"{file} is no copy of a secret store. Next: name {secret_copy.COPY} of a host")
    return Copy(str(file), saved, lambda: text, record)


def _record(copy: Path) -> dict[str, Any] | None:
    """Return the record beside a copy; None if there is none, or if it is damaged."""
    try:
        return dict(json.loads(copy.with_name(secret_copy.RECORD).read_bytes()))
    except (FileNotFoundError, ValueError):
        return None


def restore(store: Store, copies: Iterable[Copy], key: str, check: bool = False) -> list[str]:
    """Write the newest copy that a key opens into an empty store, and return lines for people.

    `check`: write nothing. Raises `SecretError`, and then nothing was written.
    """
    if files_of(store.directory):
        raise SecretError(f"{store.directory} has secrets. Next: move this folder away")
    copy, files, newer = _open(copies, key)
    contents = archive.secrets_of(files)
    saved = time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(copy.saved))
    lines = [
        f"{'Would restore' if check else 'Restored'} {len(contents)} secrets of {saved} from {copy.place}."
    ]
    if newer:
        lines.append(
            f"This key does not open {newer} newer copies. If it was changed since, use the new one."
        )
    if first_format.is_copy(files, key):
        if not check:
            first_format.write(store, contents)
        return [*lines, "Version 0.1 has saved this copy, so the next deployment creates a recovery key."]
    platform, version = _origin(files, copy.record, key)
    if platform is None:
        platform = identity.new_platform()
        lines.append(
            "This copy does not have the id of its platform, which gets a new one. The recovery key stays. On other "
            "computers, move the secret store away, and run tandem secrets join."
        )
    if recovery_keys.find(platform) not in (None, key):
        raise SecretError(
            f"this user has another recovery key for the platform, in {recovery_keys.folder() / platform}. Next: "
            "restore a copy that it opens, or move that file away"
        )
    if not check:
        if recovery_keys.find(platform) is None:
            recovery_keys.save(platform, key)
        identity.write(store.directory, Identity(platform, encrypted=True))
        # First, so that nothing is generated after an interruption.
        published.write(store.directory, published.restored(version, contents))
        for name, content in contents.items():
            store.write(name, content)
    return lines


def _open(copies: Iterable[Copy], key: str) -> tuple[Copy, dict[str, bytes], int]:
    """Return the newest copy that a key opens, its files, and the number of newer ones."""
    ordered = sorted(copies, key=lambda copy: copy.saved, reverse=True)
    for newer, copy in enumerate(ordered):
        if (packed := archive.decrypt(copy.read(), key)) is not None:
            return copy, archive.unpack(packed), newer
    raise SecretError(
        f"this key does not open {ordered[0].place}, or the file is damaged. Next: enter the recovery key that the "
        "platform had when it was saved"
    )


def _origin(files: Mapping[str, bytes], record: Mapping[str, Any] | None, key: str) -> tuple[str | None, int]:
    """Return the id of a copy's platform, and the version of the secrets. Copies of version 0.2.0 have neither."""
    if identity.FILE in files:
        return json.loads(files[identity.FILE])["platform"], json.loads(files[published.FILE])["version"]
    if record:
        return record["platform"], record["version"]
    return recovery_keys.platform_of(key), 0
