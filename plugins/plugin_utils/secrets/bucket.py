# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Read the copies of the secret store in the S3 store of the backups, also deleted and overwritten ones."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cached_property, partial
from typing import Any

from ...module_utils.s3_client import OWNER, Client, StoreError, Version
from ...module_utils.secret_copy import COPY
from ...module_utils.times import seconds_of
from .restoring import Copy
from .store import SecretError

# The key may not list versions, or the store has none.
WITHOUT_VERSIONS = (400, 403, 501)


@dataclass(frozen=True)
class Bucket:
    """`settings`: the view `backup_copy` of a host. Methods raise `SecretError`."""

    settings: Mapping[str, Any]
    secret_key: str = field(repr=False)

    def copies(self, at: str = "") -> list[Copy]:
        """Return the copies of all hosts with backups. `at`: only those that were saved until this time, in UTC."""
        until = _seconds(at) if at else float("inf")
        folders = [f"{self.settings['folder']}/{host}" for host in self.settings["hosts"]]
        names = [f"{folder}/{COPY}" for folder in folders]
        with _explained():
            found = [copy for folder in folders for copy in self._copies(folder) if copy.saved <= until]
        if not found:
            raise SecretError(
                f"the bucket {self.settings['bucket']} has no {' or '.join(names)}{at and f' from before {at}'}. "
                "Next: compare platform_name and the names of the hosts with the folders in the bucket"
            )
        return found

    @cached_property
    def _client(self) -> Client:
        return Client(self.settings, self.secret_key)

    def _copies(self, folder: str) -> Iterator[Copy]:
        record = self._record(folder)
        for version in self._versions(f"{folder}/{COPY}"):
            place = f"{self.settings['bucket']}/{version.name}"
            yield Copy(place, version.saved, partial(self._read, version), record)

    def _record(self, folder: str) -> dict[str, Any] | None:
        """Return the platform of copies that don't contain its id: the first one that has written its id there."""
        first = min(self._versions(f"{folder}/{OWNER}"), key=lambda version: version.saved, default=None)
        platform = self._read(first).strip() if first else ""
        return {"platform": platform, "version": 0} if re.fullmatch("[0-9a-f]{32}", platform) else None

    def _versions(self, name: str) -> list[Version]:
        try:
            found = list(self._client.versions(name))
        except StoreError as error:
            if error.status not in WITHOUT_VERSIONS:
                raise
            found = list(self._client.objects(name))
        return [version for version in found if version.name == name and not version.deleted]

    def _read(self, version: Version) -> str:
        with _explained():
            return (self._client.read(version.name, version.id) or b"").decode(errors="replace")


@contextmanager
def _explained() -> Iterator[None]:
    """Raise `SecretError` instead of `StoreError`, with the next step."""
    try:
        yield
    except StoreError as error:
        keys = "the secret key, and access_key_id, bucket and region" if error.status else "endpoint and ca"
        raise SecretError(f"{error}. Next: check {keys} in platform_backups.s3") from None


def _seconds(text: str) -> float:
    """Return a time, by default in UTC, in seconds of time.time()."""
    try:
        return seconds_of(text)
    except ValueError:
        raise SecretError(
            f'{text!r} is not a time. Next: write it as "2026-12-31 23:59:59", in UTC'
        ) from None
