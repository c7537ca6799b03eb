# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Rules for the files of an app: a project in Python or for Node.js, or a program."""

from __future__ import annotations

import json
import posixpath
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from ...problems import Report, shown
from ...projects.layout import (
    BY_IMAGE,
    NODE_LOCKS,
    OTHER_LOCKS,
    PNPM_WORKSPACE,
    is_python_project,
    runs_on_node,
)
from ...projects.lock_commands import LOCK_NAME, lock_command, lock_file
from ...projects.texts import decoded, listed
from ..catalog.service import PYTHON, Service
from ..project_files import ProjectFiles

PINNED = r"(?mi)^{}(\[[^\]]*\])?\s*=="
KINDS = (
    "an app is a folder with a project in Python (pyproject.toml or requirements.txt) or for Node.js (package.json), "
    "a .whl, name==version, an archive or a program"
)
# What creates an ASGI application, which gunicorn's own workers can't serve, and what makes a WSGI application of it.
ASGI = re.compile(
    r"(?m)^(?P<name>\w+)\s*(:[^=\n]+)?=\s*([\w.]+\.)?"
    r"(ASGIApp|FastAPI|Litestar|ProtocolTypeRouter|Quart|Starlette|get_asgi_application)\("
)
ASGI_MODULES = ("main", "app", "asgi", "server", "api")


@dataclass(frozen=True)
class AppFolder:
    """A folder that a catalog entry names as its app. `path` is absolute, `names` are those in it."""

    where: str
    service: Service
    path: str
    names: list[str]
    files: ProjectFiles

    def read(self, name: str) -> str | None:
        """Return the text of a file in the folder, or None."""
        text = self.files.text(posixpath.join(self.path, name))
        return text and decoded(text.encode("utf-8", "surrogateescape"))

    def lock_command(self) -> str:
        """Return the command that locks its packages."""
        return lock_command(self.path, self.names, self.read, self.service.python or PYTHON)


def check_app_folder(app: AppFolder, report: Report) -> None:
    """Refuse a folder, an archive or a program that can't be built, or can't run as the entry says."""
    service = app.service
    if not app.names:
        _check_program(app, report)
    elif runs_on_node(app.names, service.jit, service.python, service.node):
        _check_node(app, report)
    elif not is_python_project(app.names):
        report.refuse(app.where, f"{shown(service.app)} has no project", KINDS)
    elif (lock := lock_file(app.names, app.read)) not in app.names:
        simple = "" if "pyproject.toml" in app.names else "; it needs no pyproject.toml"
        report.refuse(
            app.where,
            f"{shown(service.app)} has no {LOCK_NAME}, which names the exact versions of its packages",
            f"run  {app.lock_command()}{simple}",
        )
    else:
        _check_export(app, app.read(lock) or "", report)
        if service.serves_wsgi:
            _check_server(app, app.read(lock), report)


def _check_export(app: AppFolder, lock: str, report: Report) -> None:
    """Warn if the lock of uv or Poetry has other versions than the one that was exported from it."""
    name = next((name for name in ("uv.lock", "poetry.lock") if name in app.names), None)
    versions = re.findall(r'(?m)^name = "(.*)"\r?\nversion = "(.*)"', (name and app.read(name)) or "")
    known = {package for package, _ in versions}
    exported = re.findall(r"(?m)^([a-z0-9-]+)(?:\[.*\])?==([^\s;]+)", lock)
    if old := [
        package for package, version in exported if package in known and (package, version) not in versions
    ]:
        report.warn(
            f"{app.where}: {name} has another version of {listed(old)} than the lock that releases install. "
            f"Next: run  {app.lock_command()}"
        )


def _check_program(app: AppFolder, report: Report) -> None:
    if app.service.serves_wsgi:
        report.refuse(
            app.where,
            f"{shown(app.service.app)} is no Python application, which gunicorn could serve",
            "add the command that starts it, as in [/usr/bin/node, server.js]",
        )


def _check_node(app: AppFolder, report: Report) -> None:
    name = shown(app.service.app)
    if not NODE_LOCKS.keys() & set(app.names):
        root = _workspace(app)
        what = f"{name} has no package-lock.json"
        if other := next((lock for lock in OTHER_LOCKS if lock in app.names), None):
            what = (
                f"{name} is locked with {OTHER_LOCKS[other]} ({other}), and only npm and pnpm are supported"
            )
            report.refuse(app.where, what, BY_IMAGE)
        elif root:
            member = posixpath.relpath(app.path, root)
            how = f"name {root} in `app:`, and start it with a command such as [/usr/bin/node, {member}/server.js]"
            report.refuse(app.where, f"{what}, because it belongs to the workspace {root}", how)
        else:
            report.refuse(app.where, what, f"run  npm install --package-lock-only --prefix {app.path}")
    if not app.service.jit:
        report.refuse(
            app.where, f"{name} is a project for Node.js, which generates machine code", "add jit: true"
        )
    _check_program(app, report)


def _workspace(app: AppFolder) -> str:
    """Return the folder above that has the lock of a workspace, or an empty text."""
    above = posixpath.dirname(app.path)
    while above != posixpath.dirname(above):
        try:
            package = json.loads(app.files.text(f"{above}/package.json") or "{}")
        except ValueError:
            package = {}
        if (isinstance(package, dict) and package.get("workspaces")) or app.files.exists(
            f"{above}/{PNPM_WORKSPACE}"
        ):
            return above
        above = posixpath.dirname(above)
    return ""


def _check_server(app: AppFolder, lock: str | None, report: Report) -> None:
    """Refuse an application that gunicorn can't serve, because it is one for ASGI."""
    if lock is None:
        return
    has_gunicorn = re.search(PINNED.format("gunicorn"), lock)
    target = _asgi_target(app)
    wanted = (app.service.wsgi or "").partition(":")[0]
    if target and (not has_gunicorn or target.partition(":")[0] == wanted):
        report.refuse(
            app.where,
            f"{target} is an ASGI application, which gunicorn can't serve",
            f'write  command: [uvicorn, "{target}", --port, "${{PORT}}", --timeout-keep-alive, "90", '
            '--timeout-graceful-shutdown, "25"]  instead of `wsgi`'
            + ("" if re.search(PINNED.format("uvicorn"), lock) else ", and add uvicorn to its packages"),
        )


def _asgi_target(app: AppFolder) -> str:
    """Return the ASGI application of a project as `module:attribute`; empty if it has none, or a WSGI application."""
    wanted = (app.service.wsgi or "").partition(":")[0]
    for module in dict.fromkeys(
        [wanted, *_modules(app.names, lambda name: app.files.names(f"{app.path}/{name}"))]
    ):
        path = module.replace(".", "/")
        texts = [app.read(f"{base}{path}{end}") for base in ("", "src/") for end in (".py", "/__init__.py")]
        text = next((text for text in texts if text is not None), "")
        if module == wanted and text and not ASGI.search(text):
            return ""
        if found := ASGI.search(text):
            return f"{module}:{found['name']}"
    return ""


def _modules(names: list[str], inside: Callable[[str], list[str]]) -> Iterator[str]:
    """Return the modules that could have the application: those at the top, and in the folders there."""
    yield from (name for name in ASGI_MODULES if f"{name}.py" in names)
    for folder in names:
        if folder.isidentifier():
            others = inside(folder)
            yield from (f"{folder}.{name}" for name in ASGI_MODULES if f"{name}.py" in others)
