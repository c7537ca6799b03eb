# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The few requests to an S3 store that restic does not make, for controllers and for the hosts with backups.

Only the standard library: the role backup_copy installs this file beside its program. The signature:
https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html
"""

from __future__ import annotations

import base64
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
from datetime import datetime
from email.message import Message
from functools import cached_property
from typing import Any, NamedTuple
from urllib.parse import quote, urlencode, urlsplit

# In the folder of each host: the id of the platform that writes there.
OWNER = "platform-id"
LARGEST_BYTES = 64 * 1024 * 1024  # of a response
# The parameters of the next page of a list, and the elements that have their values.
NEXT_PAGE = {
    "continuation-token": "NextContinuationToken",
    "key-marker": "NextKeyMarker",
    "version-id-marker": "NextVersionIdMarker",
}


class StoreError(Exception):
    """A request has failed. `status`: that of the response; 0 if there was none."""

    def __init__(self, message: str, status: int = 0) -> None:
        super().__init__(message)
        self.status = status


class Version(NamedTuple):
    """A version of an object, or its deletion. `saved`: in seconds of time.time(); `id`: empty if not listed."""

    name: str
    id: str
    saved: float
    deleted: bool
    latest: bool


@dataclass(frozen=True)
class Client:
    """A bucket. Methods raise `StoreError`.

    `settings`: `endpoint`, `bucket`, `region`, `access_key_id` and `ca`. `seconds`: how long the store may be silent.
    `attempts`: of a request that the store can't answer now. `proxies`: whether to use those of the environment.
    """

    settings: Mapping[str, Any]
    secret_key: str = field(repr=False)
    seconds: float = 30
    attempts: int = 1
    proxies: bool = True

    def read(self, name: str, version: str = "") -> bytes | None:
        """Return an object or one of its versions; None if it does not exist."""
        try:
            return self.request("GET", name, _version(version))[0]
        except StoreError as error:
            if error.status != http.client.NOT_FOUND or " NoSuchBucket" in str(error):
                raise
            return None

    def write(self, name: str, content: bytes) -> str:
        """Store an object, and return the id of this version; empty if the store names none."""
        return self.request("PUT", name, content=content)[1].get("x-amz-version-id", "")

    def copy(self, source: Version, name: str) -> None:
        """Copy a version within the bucket."""
        path = f"{quote(self.settings['bucket'])}/{quote(source.name)}?versionId={quote(source.id, safe='')}"
        self.request("PUT", name, headers={"x-amz-copy-source": path})

    def delete(self, name: str, version: str = "") -> None:
        """Delete an object, or one of its versions for good."""
        self.request("DELETE", name, _version(version))

    def keeps_versions(self) -> bool:
        """Tell whether the bucket keeps deleted and overwritten objects."""
        return _text(self.request("GET", "", {"versioning": ""})[0].decode(), "Status") == "Enabled"

    def objects(self, prefix: str) -> Iterator[Version]:
        """Return the present objects whose names begin with a text."""
        return self._list({"list-type": "2", "prefix": prefix})

    def versions(self, prefix: str) -> Iterator[Version]:
        """Return all versions and deletions of the objects whose names begin with a text."""
        return self._list({"versions": "", "prefix": prefix})

    def _list(self, query: Mapping[str, str]) -> Iterator[Version]:
        after: dict[str, str] = {}
        while True:
            page = self.request("GET", "", {**query, **after})[0].decode(errors="replace")
            for kind, entry in re.findall(r"<(Contents|Version|DeleteMarker)>(.*?)</\1>", page, re.DOTALL):
                yield Version(
                    name=_text(entry, "Key"),
                    id=_text(entry, "VersionId"),
                    saved=datetime.fromisoformat(_text(entry, "LastModified")).timestamp(),
                    deleted=kind == "DeleteMarker",
                    latest=_text(entry, "IsLatest") != "false",
                )
            if _text(page, "IsTruncated") != "true":
                return
            following = {key: value for key, element in NEXT_PAGE.items() if (value := _text(page, element))}
            if following in ({}, after):
                raise StoreError(f"{self.settings['endpoint']} does not name the next page of a list")
            after = following

    def request(
        self,
        method: str,
        name: str,
        query: Mapping[str, str] | None = None,
        content: bytes = b"",
        headers: Mapping[str, str] | None = None,
    ) -> tuple[bytes, Message]:
        """Return the body and the headers of the response. `name`: of an object; empty for the bucket."""
        path = quote(f"/{self.settings['bucket']}/{name}".removesuffix("/"))
        text = urlencode(sorted((query or {}).items()), quote_via=quote)
        for attempt in range(1, self.attempts):
            try:
                return self._send(method, path, text, content, headers or {})
            except StoreError as error:
                if error.status not in (0, 429, 500, 502, 503, 504):
                    raise
                time.sleep(2**attempt)
        return self._send(method, path, text, content, headers or {})

    def _send(
        self, method: str, path: str, query: str, content: bytes, headers: Mapping[str, str]
    ) -> tuple[bytes, Message]:
        endpoint = self.settings["endpoint"]
        url = f"{endpoint}{path}{query and '?'}{query}"
        request = urllib.request.Request(url, content or None, method=method)  # noqa: S310 (always https)
        for name, value in self._signed(method, path, query, content, headers).items():
            request.add_unredirected_header(name, value)
        try:
            with self._opener.open(request, timeout=self.seconds) as response:
                body = response.read(LARGEST_BYTES)
                if response.length:
                    raise http.client.IncompleteRead(body, response.length)
        except urllib.error.HTTPError as error:
            reason = _reason(error.read(LARGEST_BYTES))
            raise StoreError(f"{endpoint} answers {error.code} {reason}", error.code) from None
        except (OSError, http.client.HTTPException) as error:
            raise StoreError(f"{endpoint} can't be reached: {getattr(error, 'reason', error)}") from None
        # A copy can fail after the store has sent the status 200.
        if method == "PUT" and b"<Error>" in body:
            raise StoreError(f"{endpoint} answers {_reason(body)}", 500)
        return body, response.headers

    @cached_property
    def _opener(self) -> urllib.request.OpenerDirector:
        context = ssl.create_default_context(cafile=self.settings["ca"] or None)
        # Accept what restic accepts: many private CAs lack extensions that Python 3.13 demands.
        context.verify_flags = context.verify_flags & ~ssl.VERIFY_X509_STRICT | ssl.VERIFY_X509_PARTIAL_CHAIN
        # By default, urllib also asks macOS for proxies, which kills a forked process such as Ansible's.
        proxies = urllib.request.ProxyHandler(urllib.request.getproxies_environment() if self.proxies else {})
        return urllib.request.build_opener(urllib.request.HTTPSHandler(context=context), proxies)

    def _signed(
        self, method: str, path: str, query: str, content: bytes, more: Mapping[str, str]
    ) -> dict[str, str]:
        """Return the headers of a request, with its signature."""
        now, digest = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), hashlib.sha256(content).hexdigest()
        host = urlsplit(self.settings["endpoint"]).netloc
        headers = {"host": host, "x-amz-content-sha256": digest, "x-amz-date": now, **more}
        if content:
            # Buckets with Object Lock demand it.
            checksum = base64.b64encode(hashlib.md5(content, usedforsecurity=False).digest()).decode()
            headers |= {"content-md5": checksum, "content-type": "application/octet-stream"}
        names, scope = sorted(headers), [now[:8], self.settings["region"], "s3", "aws4_request"]
        lines = [method, path, query, *(f"{name}:{headers[name]}" for name in names), "", ";".join(names)]
        request = hashlib.sha256("\n".join([*lines, digest]).encode()).hexdigest()
        signature = f"AWS4{self.secret_key}".encode()
        for part in (*scope, "\n".join(["AWS4-HMAC-SHA256", now, "/".join(scope), request])):
            signature = hmac.digest(signature, part.encode(), "sha256")
        credential = "/".join([self.settings["access_key_id"], *scope])
        parts = f"Credential={credential}, SignedHeaders={';'.join(names)}, Signature={signature.hex()}"
        return {**headers, "Authorization": f"AWS4-HMAC-SHA256 {parts}"}


def _version(version: str) -> dict[str, str]:
    return {"versionId": version} if version else {}


def _reason(body: bytes) -> str:
    """Return the code of an error with its message, which can name the right region."""
    code, message = (
        " ".join(_text(body.decode(errors="replace"), name).split()) for name in ("Code", "Message")
    )
    return code if message in ("", code) else f"{code} ({message[:200]})"


def _text(xml: str, name: str) -> str:
    found = re.search(f"<{name}>(.*?)</{name}>", xml, re.DOTALL)
    return html.unescape(found[1]) if found else ""
