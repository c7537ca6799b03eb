# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Files of the project that are installed as they are: ``platform_error_pages`` and ``platform_dashboards``."""

from __future__ import annotations

import codecs
import json
import posixpath
from collections.abc import Iterator, Mapping, Sequence
from typing import Annotated, Any

from pydantic import AfterValidator, BeforeValidator

from ...problems import Report, listing, shown
from ..project_files import ProjectFiles, absolute
from ..schema import wrong

# The statuses of the edges' own errors.
STATUSES = (400, 401, 403, 404, 405, 413, 414, 421, 429, 431, 500, 502, 503, 504)
PAGES = (*map(str, STATUSES), "default", "maintenance")
# Of all files of a setting. They are sent in one module call with those of the role.
LARGEST_MIB = 2
UTF16_MARKS = (codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)


def _page(value: str) -> str:
    if value not in PAGES:
        raise wrong(f"{value!r} is not a page of the edges", f"write one of {listing(PAGES)}")
    return value


def _text_keys(value: Any) -> Any:
    """YAML reads the key 404 as a number."""
    return {str(key): item for key, item in value.items()} if isinstance(value, Mapping) else value


ErrorPages = Annotated[dict[Annotated[str, AfterValidator(_page)], str], BeforeValidator(_text_keys)]


def check_error_pages(
    pages: Mapping[str, str], project_dir: str, files: ProjectFiles, report: Report
) -> None:
    """Refuse pages that browsers would not show. They are served as UTF-8, but a byte order mark overrides that."""
    paths = {f"platform_error_pages.{name}": path for name, path in pages.items()}
    for where, content in _contents(paths, project_dir, files, report):
        if not content.startswith(UTF16_MARKS) and not _is_utf8(content):
            fix = "name a file with HTML, and save it as UTF-8"
            report.refuse(where, f"{shown(paths[where])} is not text in UTF-8", fix)


def check_dashboards(
    dashboards: Sequence[str], project_dir: str, files: ProjectFiles, report: Report
) -> None:
    """Refuse dashboards that Grafana would not load."""
    paths = {f"platform_dashboards[{index}]": path for index, path in enumerate(dashboards)}
    named: dict[str, str] = {}
    for where, content in _contents(paths, project_dir, files, report):
        path, name = paths[where], posixpath.basename(paths[where])
        if not name.endswith(".json") or not _is_dashboard(content):
            fix = "export it from Grafana as JSON with a title, and save it as NAME.json, in UTF-8 without a BOM"
            report.refuse(where, f"{shown(path)} is not a dashboard", fix)
        elif name in named:
            what = f"{shown(path)} has the same file name as {shown(named[name])}"
            report.refuse(where, what, "rename one of them: they are in one folder on the host")
        named.setdefault(name, path)


def _contents(
    paths: Mapping[str, str], project_dir: str, files: ProjectFiles, report: Report
) -> Iterator[tuple[str, bytes]]:
    """Yield the keys with the contents of their files; refuse files that are missing, empty or too large."""
    size = 0
    for where, path in paths.items():
        full = absolute(project_dir, path)
        text = files.text(full)
        content = (text or "").encode(errors="surrogateescape")
        if text is None:
            fix = "put the file there, or write its path from platform_project_dir"
            report.refuse(where, f"{shown(path)} is not a readable file (looked for {full})", fix)
        elif not content.strip():
            report.refuse(where, f"{shown(path)} is empty", "write its content, or remove the key")
        elif size + len(content) > LARGEST_MIB * 1024**2:
            what = f"with {shown(path)}, the files have more than {LARGEST_MIB} MiB together"
            report.refuse(where, what, "make them smaller, for example with links instead of embedded images")
        else:
            size += len(content)
            yield where, content


def _is_utf8(content: bytes) -> bool:
    return b"\0" not in content and content.decode(errors="replace").encode() == content


def _is_dashboard(content: bytes) -> bool:
    try:
        found = json.loads(content.decode())
    except ValueError:
        return False
    return isinstance(found, dict) and bool(found.get("title"))
