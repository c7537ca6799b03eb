# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Read the copies of the secret store in the S3 store of the backups, also deleted and overwritten ones.

A new controller has neither rclone nor the AWS SDK, so the two requests are signed here:
https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html
"""

from __future__ import annotations

import hashlib
import hmac
import html
import http.client
import re
import ssl
import time
import urllib.error
import urllib.request
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import partial
from typing import Any
from urllib.parse import quote, urlencode, urlsplit

from ...module_utils.secret_copy import COPY
from .archive import LARGEST_BYTES
from .restoring import Copy
from .store import SecretError

TIMEOUT_SECONDS = 30
# The key may not list versions, or the store has none.
WITHOUT_VERSIONS = (400, 403, 501)


class Refused(SecretError):
    """The store has answered with this status."""

    def __init__(self, message: str, status: int) -> None:
        super().__init__(message)
        self.status = status


@dataclass(frozen=True)
class Bucket:
    """`settings`: the view `backup_copy` of a host. Methods raise `SecretError`."""

    settings: Mapping[str, Any]
    secret_key: str = field(repr=False)

    def copies(self, at: str = "") -> list[Copy]:
        """Return the copies of all hosts with backups. `at`: only those that were saved until this time, in UTC."""
        until = _seconds(at) if at else float("inf")
        names = [f"{self.settings['folder']}/{host}/{COPY}" for host in self.settings["hosts"]]
        found = [copy for name in names for copy in self._versions(name) if copy.saved <= until]
        if not found:
            raise SecretError(
                f"the bucket {self.settings['bucket']} has no {' or '.join(names)}{at and f' from before {at}'}. "
                "Next: compare platform_name and the names of the hosts with the folders in the bucket"
            )
        return found

    def _versions(self, name: str) -> Iterator[Copy]:
        try:
            entries = list(self._list_versions(name))
        except Refused as error:
            if error.status not in WITHOUT_VERSIONS:
                raise
            entries = _elements(self._get("", {"list-type": "2", "prefix": name}), "Contents")
        for entry in entries:
            if _text(entry, "Key") == name:
                query = {"versionId": version} if (version := _text(entry, "VersionId")) else {}
                saved = _seconds(_text(entry, "LastModified"))
                yield Copy(f"{self.settings['bucket']}/{name}", saved, partial(self._get, name, query))

    def _list_versions(self, name: str) -> Iterator[str]:
        after: dict[str, str] = {}
        while True:
            page = self._get("", {"versions": "", "prefix": name, **after})
            yield from _elements(page, "Version")
            if _text(page, "IsTruncated") != "true":
                return
            after = {
                "key-marker": _text(page, "NextKeyMarker"),
                "version-id-marker": _text(page, "NextVersionIdMarker"),
            }

    def _get(self, name: str, query: Mapping[str, str]) -> str:
        endpoint = self.settings["endpoint"]
        path = quote(f"/{self.settings['bucket']}/{name}".removesuffix("/"))
        text = urlencode(sorted(query.items()), quote_via=quote)
        headers = self._headers(urlsplit(endpoint).netloc, path, text)
        try:
            context = ssl.create_default_context(cafile=self.settings["ca"] or None)
            opener = urllib.request.build_opener(urllib.request.HTTPSHandler(context=context))
            opener.addheaders = list(headers.items())
            with opener.open(f"{endpoint}{path}{text and '?'}{text}", timeout=TIMEOUT_SECONDS) as response:
                return str(response.read(LARGEST_BYTES).decode(errors="replace"))
        except urllib.error.HTTPError as error:
            code = _text(error.read(LARGEST_BYTES).decode(errors="replace"), "Code")
            raise Refused(
                f"{endpoint} answers {error.code} {code}. Next: check the secret key, and access_key_id, bucket and "
                "region in platform_backups.s3",
                error.code,
            ) from None
        except (OSError, http.client.HTTPException) as error:
            raise SecretError(
                f"{endpoint} can't be reached: {getattr(error, 'reason', error)}. Next: check endpoint and ca in "
                "platform_backups.s3"
            ) from None

    def _headers(self, host: str, path: str, query: str) -> dict[str, str]:
        """Return the headers of a request without a body, with its signature."""
        now, empty = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), hashlib.sha256().hexdigest()
        headers = {"host": host, "x-amz-content-sha256": empty, "x-amz-date": now}
        names, scope = ";".join(headers), [now[:8], self.settings["region"], "s3", "aws4_request"]
        lines = [
            "GET",
            path,
            query,
            *(f"{name}:{value}" for name, value in headers.items()),
            "",
            names,
            empty,
        ]
        request = hashlib.sha256("\n".join(lines).encode()).hexdigest()
        signature = f"AWS4{self.secret_key}".encode()
        for part in (*scope, "\n".join(["AWS4-HMAC-SHA256", now, "/".join(scope), request])):
            signature = hmac.digest(signature, part.encode(), "sha256")
        credential = "/".join([self.settings["access_key_id"], *scope])
        parts = f"Credential={credential}, SignedHeaders={names}, Signature={signature.hex()}"
        return {**headers, "Authorization": f"AWS4-HMAC-SHA256 {parts}"}


def _elements(xml: str, name: str) -> list[str]:
    return re.findall(f"<{name}>(.*?)</{name}>", xml, re.DOTALL)


def _text(xml: str, name: str) -> str:
    return html.unescape(next(iter(_elements(xml, name)), ""))


def _seconds(text: str) -> float:
    """Return a time, by default in UTC, in seconds of time.time()."""
    try:
        moment = datetime.fromisoformat(text)
    except ValueError:
        raise SecretError(
            f'{text!r} is not a time. Next: write it as "2026-12-31 23:59:59", in UTC'
        ) from None
    return moment.replace(tzinfo=moment.tzinfo or UTC).timestamp()
