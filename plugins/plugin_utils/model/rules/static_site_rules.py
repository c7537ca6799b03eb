# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Rules for static sites: catalog entries whose files the edges serve, without a process."""

from __future__ import annotations

import posixpath
from collections.abc import Mapping
from typing import Any

from ...problems import Report, Where, shown
from ...projects.layout import NODE_LOCKS, START_PAGE, build_script
from ..catalog.service import KEYS, Service, source_kind
from ..project_files import ProjectFiles

FIXES = {
    "hosts": "remove it: the edges serve the site",
    "environment": "write them into the file .env of the project, which its build reads",
    "env_file": "write the variables into the file .env of the project, which its build reads",
    "cache": "remove it: the edges have the files themselves",
    "strip_prefix": "remove it: files are always found without the route",
    "database": "move it to an entry of its own, which the pages request",
}


def check_site(service: Service, written: Mapping[str, Any], where: Where, report: Report) -> None:
    """Refuse a site without a route, and keys that configure processes."""
    if not service.routes:
        report.refuse(where(), "is a static site without routes", 'add routes, as in ["/"]')
    if service.ingress == "haproxy":
        report.refuse(where("ingress"), "haproxy can't serve files", "remove it: NGINX serves static sites")
    for key, value in written.items():
        if key in KEYS and not KEYS[key].static_sites and value not in (None, False):
            fix = FIXES.get(key, f"remove {key}, or static if the app is a program")
            report.refuse(where(key), "has no meaning for a static site, which has no process", fix)


def check_site_folder(where: str, app: str, folder: str, files: ProjectFiles, report: Report) -> None:
    """Refuse an app that is no folder with pages, nor a project that can build them."""
    names = files.names(folder)
    if source_kind(app) != "folder" or not names:
        report.refuse(
            where,
            f"{shown(app)} is no folder with files",
            f"name the folder with {START_PAGE}, or the site's project",
        )
    elif not build_script(files.text(posixpath.join(folder, "package.json")) or ""):
        if START_PAGE not in names:
            fix = f"name the folder with {START_PAGE}, or a project whose package.json has a script `build`"
            report.refuse(where, f"{shown(app)} has no {START_PAGE}", fix)
    elif not NODE_LOCKS.keys() & set(names):
        fix = f"run  npm install --package-lock-only --prefix {folder}"
        report.refuse(where, f"{shown(app)} has no package-lock.json", fix)
