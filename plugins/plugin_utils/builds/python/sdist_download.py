# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Download the source archive of a locked package. pip can't do that without running the archive's code.

A program of its own, for the sandbox. Its input has the arguments of `download` as JSON.
The indexes are those of the lock and of pip's settings; https://packaging.python.org/specifications/simple-repository-api/
"""

from __future__ import annotations

import base64
import hashlib
import json
import netrc
import os
import re
import shlex
import ssl
import sys
import urllib.request
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urljoin, urlsplit, urlunsplit

from packaging.utils import InvalidSdistFilename, parse_sdist_filename
from packaging.version import Version

PYPI = "https://pypi.org/simple/"
TIMEOUT_SECONDS = 120
NAMES = {"-i": "--index-url", "-f": "--find-links"}
VARIABLE = re.compile(r"\$\{([A-Z0-9_]+)\}")  # as for pip


class _Links(HTMLParser):
    def __init__(self) -> None:
        super().__init__()
        self.found: list[str] = []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.found += [value for name, value in attrs if (tag, name) == ("a", "href") and value]


def download(
    name: str, version: str, hashes: Sequence[str], options: Sequence[str], settings: Mapping[str, str]
) -> None:
    """Download the archive that has one of the hashes into the current folder, if an index has one.

    `options`: lines of the lock; `settings`: pip's, by name. Raises `OSError` if an index or file can't be read.
    """
    context = ssl.create_default_context(cafile=settings.get("cert") or os.environ.get("REQUESTS_CA_BUNDLE"))
    for page in _pages(name, options, settings) if version else ():
        for url in _links(page, context):
            file = unquote(urlsplit(url).path).rpartition("/")[2]
            with suppress(InvalidSdistFilename):
                if parse_sdist_filename(file) == (name, Version(version)):
                    content = _read(url, page, context)[0]
                    if hashlib.sha256(content).hexdigest() in hashes:
                        Path(file).write_bytes(content)
                        return


def _pages(name: str, options: Sequence[str], settings: Mapping[str, str]) -> Iterator[str]:
    """Return the folders and pages with links to a package's files."""
    given = {f"--{key}": value.split() for key, value in settings.items()}
    for line in options:
        option, *values = shlex.split(line.replace("=", " ", 1) if "=" in line.split()[0] else line)
        option = NAMES.get(option, option)
        given[option] = [
            *(() if option == "--index-url" else given.get(option, ())),
            *(VARIABLE.sub(lambda found: os.environ.get(found[1]) or found[0], value) for value in values),
        ]
    yield from given.get("--find-links", ())
    if "--no-index" not in given:
        indexes = [*(given.get("--index-url") or [PYPI]), *given.get("--extra-index-url", ())]
        yield from (f"{index.rstrip('/')}/{name}/" for index in indexes)


def _links(page: str, context: ssl.SSLContext) -> list[str]:
    address = urlsplit(page)
    if address.scheme not in ("http", "https"):
        folder = Path(unquote(address.path) if address.scheme else page)
        return [path.absolute().as_uri() for path in sorted(folder.glob("*"))]
    try:
        content, final = _read(page, page, context)
    except urllib.error.HTTPError as error:
        if error.code == 404:
            return []
        raise
    parser = _Links()
    parser.feed(content.decode("utf-8", "replace"))
    # A page must not lead to files of this machine.
    return [url for link in parser.found if urlsplit(url := urljoin(final, link)).scheme in ("http", "https")]


def _read(url: str, page: str, context: ssl.SSLContext) -> tuple[bytes, str]:
    """Return the content at an address, and the address after redirects. Only the page's own host gets its login."""
    address, index = urlsplit(url), urlsplit(page)
    plain = urlunsplit(address._replace(netloc=address.netloc.rpartition("@")[2], fragment=""))
    # S310: `_links` gives file: addresses only for folders of the lock or of pip's settings, never for a page.
    request = urllib.request.Request(plain, headers={"Accept": "text/html, */*;q=0.1"})  # noqa: S310
    login = None
    if index.username and (address.scheme, address.hostname) == (index.scheme, index.hostname):
        login = f"{unquote(index.username)}:{unquote(index.password or '')}"
    with suppress(OSError, netrc.NetrcParseError):
        known = netrc.netrc(os.environ.get("NETRC")).hosts.get(address.hostname or "")
        login = login or (known and f"{known[0]}:{known[2]}")
    if login:
        request.add_unredirected_header("Authorization", f"Basic {base64.b64encode(login.encode()).decode()}")
    # S310: the same address as above; urllib follows no redirect to a file.
    with urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS, context=context) as answer:  # noqa: S310
        return answer.read(), answer.geturl()


if __name__ == "__main__":
    try:
        download(**json.load(sys.stdin))
    except OSError as problem:
        sys.exit(str(problem))
