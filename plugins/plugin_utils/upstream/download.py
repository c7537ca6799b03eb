# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Download files over HTTP. Proxies come from the environment (`https_proxy`, `no_proxy`)."""

from __future__ import annotations

import http.client
import time
import urllib.error
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

TIMEOUT_SECONDS = 10
"""To connect, and for each part of the answer."""
LONGEST_SECONDS = 900
LARGEST_BYTES = 200_000_000
PART_BYTES = 1 << 16


class DownloadError(Exception):
    """A file can't be downloaded; the message has its address and the reason."""


def check(url: str) -> None:
    """Request a file, but do not read it. Raises `DownloadError`."""
    with _answer(url):
        pass


def download(url: str, target: Path) -> None:
    """Write a file to `target`, which is incomplete if this raises `DownloadError`."""
    started = time.monotonic()
    with _answer(url) as answer, target.open("wb") as stream:
        size = 0
        while part := answer.read(PART_BYTES):
            size += len(part)
            if size > LARGEST_BYTES:
                raise DownloadError(f"{url} has more than {LARGEST_BYTES // 1_000_000} MB")
            if time.monotonic() - started > LONGEST_SECONDS:
                raise DownloadError(f"{url} takes longer than {LONGEST_SECONDS // 60} minutes")
            stream.write(part)
        expected = answer.headers.get("Content-Length")
        if expected is not None and int(expected) != size:
            raise DownloadError(f"{url} ended after {size} of {expected} bytes")


@contextmanager
def _answer(url: str) -> Iterator[Any]:
    # By default, urllib also asks macOS for proxies, which kills a forked process such as Ansible's.
    proxies = urllib.request.ProxyHandler(urllib.request.getproxies_environment())
    try:
        with urllib.request.build_opener(proxies).open(url, timeout=TIMEOUT_SECONDS) as answer:
            yield answer
    except urllib.error.HTTPError as error:
        raise DownloadError(f"{url} answers with status {error.code}") from None
    except (OSError, http.client.HTTPException) as error:
        reason = getattr(error, "reason", None) or error
        raise DownloadError(f"{url} can't be downloaded ({reason})") from None
