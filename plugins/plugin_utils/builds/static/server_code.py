# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Code for a server among the files of a static site. The edges would not run it, but give it to everybody."""

from __future__ import annotations

import re
import tarfile
from collections.abc import Iterable
from pathlib import Path

from ...projects.texts import listed

START_BYTES = 64 * 1024
# The language, the names of its files, and what they contain. Sites also offer other scripts for download.
KINDS = (
    ("PHP", r".*\.(php\d?|phtml|phar)", rb""),
    ("PHP", r".*\.(html?|inc|tpl)|.*\.php\W(bak|old|orig|save)?", rb"<\?php\s"),
    ("ASP", r".*\.(aspx?|as[achm]x|cshtml|vbhtml)", rb""),
    ("JSP", r".*\.jsp[fx]?", rb""),
    ("ColdFusion", r".*\.cf[cm]", rb""),
    ("CGI", r".*\.f?cgi|(.*/)?cgi-bin/.*", rb""),
    ("Perl", r".*\.p[lm]", rb"(?m)^use (CGI|Dancer|Mojolicious)"),
    ("Python", r".*\.(py|wsgi)", rb"(?m)^(from|import) (aiohttp|bottle|cgi|django|fastapi|flask|tornado)\b"),
    ("Ruby", r".*\.r[bu]", rb"(?m)^require .(cgi|rack|rails|sinatra)\b"),
    (
        "Node.js",
        r".*\.[cm]?[jt]s",
        rb"(?m)^(import .* from |(const|let|var) .*= *require\().(express|fastify|koa|nodemailer)['\"]",
    ),
)
PROBLEM = "a static site runs no code, so everybody can download {names}"
FIX = (
    "move such files out of the site, or give it a Dockerfile and run it as an image (docs/how-to/images.md)"
)
DOWNLOADS = "if they are meant for download, write the entry without `strict_files`"


def _named(name: str, start: bytes) -> list[str]:
    found = (
        kind for kind, names, text in KINDS if re.fullmatch(names, name.lower()) and re.search(text, start)
    )
    return [f"{name} ({kind})" for kind in found][:1]


def in_folder(folder: Path, names: Iterable[str]) -> str:
    """Return those of these files that have server code, as a text; empty if none has."""
    found = []
    for name in names:
        with (folder / name).open("rb") as file:
            found += _named(name, file.read(START_BYTES))
    return listed(found)


def in_archive(path: Path) -> str:
    """Return the files with server code in the archive of a site, as a text; empty if it has none."""
    found = []
    with tarfile.open(path) as archive:
        for member in archive:
            if file := archive.extractfile(member):
                found += _named(member.name, file.read(START_BYTES))
    return listed(found)
