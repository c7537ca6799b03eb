"""Read the project of an application: in Python, for Node.js, in Go, a compiled program, a site, or a Dockerfile."""

from __future__ import annotations

import re
import shlex
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.builds.sources import folders
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.static import server_code
from ansible_collections.tandem.platform.plugins.plugin_utils.projects import texts
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.layout import (
    build_script,
    is_python_project,
)

from tandem_cli.scaffold.application import Application, NotReady, label
from tandem_cli.scaffold.images import DOCKERFILE, is_image, read_image
from tandem_cli.scaffold.node_projects import read_node
from tandem_cli.scaffold.python_projects import read_folder, read_wheel

PROJECT_FILES = ("package.json", "go.mod")
COPIED = ("public/", "static/")  # bundlers publish these folders as they are
COMPILED, SCRIPT = b"\x7fELF", b"#!"


def read_application(path: Path, groups: Sequence[str] | None = None) -> Application:
    """Return the application in a folder or file. `groups`: of dependencies, for a new lock. Raises `NotReady`."""
    found = read_project(path, groups)
    if "static" in found.keys:
        refuse_server_code(found.path)
    if found.source == "app" and (path / DOCKERFILE).is_file():
        offer = "its Dockerfile is not used: add what it installs to `packages`, or write `image` instead of `app`"
        return replace(found, open=[*found.open, offer])
    return found


def refuse_server_code(site: Path) -> None:
    """Raise `NotReady` if a static site would publish code for a server. Deployments also check what it builds."""
    is_built = bool(build_script(texts.read_text(site / "package.json")))
    names = [name for name in folders.read_site(site) if not is_built or name.startswith(COPIED)]
    if found := server_code.in_folder(site, names):
        problem = server_code.PROBLEM.format(names=found)
        raise NotReady(
            f"{server_code.FIX[0].upper()}{server_code.FIX[1:]}: {problem}", f"Or, {server_code.DOWNLOADS}"
        )


def read_project(path: Path, groups: Sequence[str] | None) -> Application:
    """Return the application in a folder or file, by the kind of its project. Raises `NotReady`."""
    if path.name == DOCKERFILE and path.is_file():
        return read_image(path.parent)
    if path.is_file():
        return read_wheel(path) if path.suffix == ".whl" else read_program(path)
    if not path.exists():
        raise NotReady(f"Correct the path {path}: nothing is there")
    if is_image(path):
        return read_image(path)
    if is_python(path):
        return read_folder(path, groups)
    for name, read in (("package.json", read_node), ("go.mod", read_go), ("index.html", read_site)):
        if (path / name).exists() and not (read is read_site and needs_image(path)):
            return read(path)
    if (path / DOCKERFILE).is_file():
        return read_image(path)
    if any(path.glob("*.py")):
        raise NotReady(f"Write the packages that it needs into {path}/requirements.txt")
    raise no_project(path)


def needs_image(folder: Path) -> bool:
    """Return whether a folder with pages also has server code, and a Dockerfile to run it."""
    return (folder / DOCKERFILE).is_file() and bool(server_code.in_folder(folder, folders.read_site(folder)))


def no_project(path: Path) -> NotReady:
    """Return the error for a folder without a project."""
    projects = [
        inner
        for inner in sorted(path.iterdir())
        if inner.is_dir() and (is_python(inner) or any((inner / name).exists() for name in PROJECT_FILES))
    ]
    if projects:
        return NotReady(f"Name one of these folders: {', '.join(map(str, projects))}")
    return NotReady(
        f"Name a folder with pyproject.toml, package.json, go.mod or Dockerfile, or a compiled program: {path} is "
        "neither"
    )


def is_python(folder: Path) -> bool:
    """Return whether a folder has a project in Python."""
    names = {inner.name for inner in folder.iterdir()}
    return is_python_project(names)


def read_site(folder: Path) -> Application:
    """Return a folder with pages."""
    return Application(label(folder.resolve().name, "site"), folder, {"static": True}, is_web=False)


def read_go(folder: Path) -> Application:
    """Return the program that was built in a folder with source code in Go. Raises `NotReady`."""
    module = re.search(r"^module\s+(\S+)", (folder / "go.mod").read_text(encoding="utf-8"), re.MULTILINE)
    name = re.sub(r"/v\d+$", "", module[1] if module else "app").rpartition("/")[2]
    built = [path for path in sorted(folder.iterdir()) if path.is_file() and begins(path, COMPILED)]
    if not built:
        commands = [f"./{path.parent.relative_to(folder)}" for path in sorted(folder.glob("cmd/*/main.go"))]
        package = "." if (folder / "main.go").exists() or not commands else commands[0]
        raise NotReady(
            "Build it: GOOS=linux GOARCH=amd64 CGO_ENABLED=0 "
            + shlex.join(["go", "build", "-C", str(folder), "-o", name, package])
        )
    return read_program(next((path for path in built if path.name == name), built[0]))


def begins(path: Path, *starts: bytes) -> bool:
    """Return whether a file begins with one of these texts."""
    with path.open("rb") as file:
        return file.read(4).startswith(starts)


def read_program(path: Path) -> Application:
    """Return a compiled program or a script. Raises `NotReady`."""
    if not begins(path, COMPILED, SCRIPT):
        raise NotReady(f"Name the folder of a project or a program for Linux: {path} is neither")
    text = path.read_bytes().decode("latin-1")
    keys: dict[str, Any] = {"command": [path.name]}
    if "DATABASE_URL" in text:
        keys["database"] = {"local_port": True}
    return Application(label(path.stem, "app"), path, keys, text)
