# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Rules for the project's files: apps, environment files, init scripts."""

from __future__ import annotations

import posixpath
from functools import partial

from ....module_utils.postgres import dumps
from ...problems import Report, did_you_mean, shown
from ...projects.lock_commands import MAKE_LOCK
from ..catalog.entries import Catalog
from ..catalog.service import PYTHON, Service, source_kind
from ..catalog.service_names import owner_role
from ..project_files import ProjectFiles, absolute
from .app_file_rules import AppFolder, check_app_folder
from .environment_rules import check_values
from .image_rules import check_image_files
from .reading import STAND_INS
from .static_site_rules import check_site_folder


def check_files(
    catalog: Catalog, project_dir: str, files: ProjectFiles, report: Report, secrets_dir: str
) -> None:
    """Refuse apps, environment files and init scripts that the project does not have."""
    for name, service in catalog.entries.items():
        _check_app(name, service, catalog, project_dir, files, report)
        for number, path in enumerate(service.env_file):
            _is_there(catalog.where(name, "env_file", number), path, project_dir, files, report)
        check_values(name, service, catalog, project_dir, files, report)
        for target, path in service.files.items():
            _check_added(catalog.where(name, "files", target), path, project_dir, files, report)
        _check_init(name, service, catalog, project_dir, files, report)
        _check_complete(name, service, catalog, project_dir, secrets_dir, files, report)


def _check_app(
    name: str, service: Service, catalog: Catalog, project_dir: str, files: ProjectFiles, report: Report
) -> None:
    where, kind = catalog.where(name, "app"), source_kind(service.app)
    if service.image is not None:
        if not service.part_of:  # a part has the image of its service, but not its `build`
            check_image_files(service, partial(catalog.where, name), project_dir, files, report)
        return
    owner = catalog.entries.get(catalog.service_of(name), service)
    if owner.static and service.app != STAND_INS["app"]:
        if kind != "folder" or _is_there(where, service.app, project_dir, files, report):
            check_site_folder(where, service.app, absolute(project_dir, service.app), files, report)
        return
    if kind == "requirement":
        if service.app != STAND_INS["app"]:
            _check_lock(where, service, project_dir, files, report)
        return
    if not _is_there(where, service.app, project_dir, files, report) or kind == "wheel":
        return
    folder = absolute(project_dir, service.app)
    names = [] if kind == "archive" else files.names(folder)
    check_app_folder(AppFolder(where, service, folder, names, files), report)


def _check_lock(where: str, service: Service, project_dir: str, files: ProjectFiles, report: Report) -> None:
    """Refuse a requirement without a lock."""
    app = service.app
    if not files.exists(absolute(project_dir, f"{app}.lock")):
        how = MAKE_LOCK.format(python=service.python or PYTHON, source="-", lock=f"'{app}.lock'")
        report.refuse(where, f"{shown(app)} has no lock ({app}.lock)", f"lock it: echo '{app}' | {how}")


def _check_added(where: str, path: str, project_dir: str, files: ProjectFiles, report: Report) -> None:
    """Refuse a file for releases that is none."""
    if _is_there(where, path, project_dir, files, report) and files.names(absolute(project_dir, path)):
        report.refuse(where, f"{shown(path)} is a folder", "name each of its files")


def _check_init(
    name: str, service: Service, catalog: Catalog, project_dir: str, files: ProjectFiles, report: Report
) -> None:
    paths = service.database.init if service.database else []
    bases = [posixpath.basename(path) for path in paths]
    for number, path in enumerate(paths):
        where = catalog.where(name, "database", "init", number)
        if _is_there(where, path, project_dir, files, report):
            _check_format(where, path, absolute(project_dir, path), files, report)
        first = bases.index(bases[number])
        if first != number:
            what = f"{shown(path)} is named like {shown(paths[first])}"
            report.refuse(where, what, "rename one: applied scripts are recorded by file name")


def _check_format(where: str, path: str, full: str, files: ProjectFiles, report: Report) -> None:
    """Refuse an init script that is neither SQL nor a dump of one database in one file."""
    if inside := files.names(full):
        convert = f"convert it: pg_restore --file dump.sql {path}"
        report.refuse(
            where, f"{shown(path)} is a folder", convert if "toc.dat" in inside else "name each of its files"
        )
    elif found := dumps.other_format(files.start(full, dumps.START_BYTES)):
        report.refuse(where, f"{shown(path)} {found[0]}", found[1])


def _check_complete(
    name: str,
    service: Service,
    catalog: Catalog,
    project_dir: str,
    secrets_dir: str,
    files: ProjectFiles,
    report: Report,
) -> None:
    """Refuse what a failed pg_dump leaves behind. If the database may have run the file before, the primary decides."""
    if not service.database:
        return
    store = partial(absolute, secrets_dir)
    is_deployed = files.exists(store(f"postgres/{owner_role(service.database.name or name)}"))
    for number, path in enumerate(service.database.init):
        where, full = catalog.where(name, "database", "init", number), absolute(project_dir, path)
        start = files.start(full, dumps.CHECKED_BYTES)
        is_file = start or (files.text(full) == "" and not files.names(full))
        if found := is_file and dumps.lacking(start, dumps.CHECKED_BYTES):
            # A new checkout is validated again when it has the secrets. An empty SQL file may be on purpose.
            if is_deployed or (path.endswith(".sql") and not files.exists(store(".platform.json"))):
                report.warn(f"{where}: {shown(path)} {found[0]}; no deployment loads it. Next: {found[1]}")
            else:
                report.refuse(where, f"{shown(path)} {found[0]}", found[1])


def _is_there(where: str, path: str, project_dir: str, files: ProjectFiles, report: Report) -> bool:
    full = absolute(project_dir, path)
    if files.exists(full):
        return True
    folder = posixpath.dirname(path.rstrip("/"))
    beside = [
        posixpath.join(folder, other)
        for other in files.names(posixpath.dirname(full))
        if other != posixpath.basename(full)  # a link to nothing
    ]
    otherwise = "create it, or write its path from platform_project_dir"
    report.refuse(
        where, f"{shown(path)} does not exist (looked for {full})", did_you_mean(path, beside, otherwise)
    )
    return False
