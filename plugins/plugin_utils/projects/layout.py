# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""How a Python project becomes a wheel: a build backend packs its packages, or its whole folder is packed as it is.

Most web applications are folders from which a server starts, and no packages. Without settings, build backends refuse
them, or leave out templates and whatever lies beside the first package.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable, Mapping
from pathlib import Path, PurePosixPath
from typing import Any

from packaging.utils import canonicalize_name

Settings = Mapping[str, Any]

PYTHON_FILES = (
    *("pyproject.toml", "requirements.lock", "requirements.txt", "requirements", "requirements.in"),
    *("setup.py", "manage.py", "Pipfile", "uv.lock", "poetry.lock"),
)
# Files of packages that setuptools includes without settings, and those that no program reads.
INCLUDED = {".py", ".pyi", ".typed", ".md", ".rst", ".c", ".h", ".pyx", ".pxd"}
# Python files and folders that are not part of an application.
TOOLS = {
    *(
        "benchmarks",
        "bin",
        "ci",
        "conftest",
        "doc",
        "docs",
        "env",
        "example",
        "examples",
        "fabfile",
        "manage",
    ),
    *("noxfile", "requirements", "scripts", "setup", "tasks", "test", "tests", "tools"),
}
# Requirements of setuptools' builds that change nothing about which files are packed.
PLAIN_REQUIREMENTS = ("setuptools", "wheel")
# These backends need a folder or module with the project's name, unless settings name another one.
BY_NAME = ("flit_core", "hatchling", "poetry", "uv_build")
# The locks of projects for Node.js, with the tools that install them.
NODE_LOCKS = {"package-lock.json": "npm", "pnpm-lock.yaml": "pnpm"}
OTHER_LOCKS = {"yarn.lock": "yarn", "bun.lock": "bun", "bun.lockb": "bun"}
BY_IMAGE = "give it a Dockerfile, and name its folder in `image` instead of `app` (docs/how-to/images.md)"
PNPM_WORKSPACE = "pnpm-workspace.yaml"
BUILD_LOCK = "build-requirements.lock"
START_PAGE = "index.html"  # of a static site


def is_node_project(names: Collection[str]) -> bool:
    """Return whether a folder with these names is an app for Node.js, not one in Python that npm makes files for."""
    if "package.json" not in names or "pyproject.toml" in names or "requirements.lock" in names:
        return False
    return any(lock in names for lock in NODE_LOCKS) or not is_python_project(names)


def is_python_project(names: Collection[str]) -> bool:
    """Return whether a folder with these names is a project in Python."""
    return any(name in names for name in PYTHON_FILES)


def runs_on_node(
    names: Collection[str], jit: bool, python: str | None = None, node: str | None = None
) -> bool:
    """Return whether an entry starts the folder's app with Node.js.

    If it has projects of both kinds, the entry's versions decide, or else `jit`.
    """
    if python or node:
        return not python and "package.json" in names
    return is_node_project(names) and (jit or not is_python_project(names))


def build_script(package: str) -> str:
    """Return the script `build` of a package.json with this text; empty if it has none."""
    try:
        return str(json.loads(package).get("scripts", {}).get("build", ""))
    except (ValueError, AttributeError):
        return ""


def is_package(folder: Path, settings: Settings, files: Iterable[str]) -> bool:
    """Return whether a build backend packs a project completely. `settings`: its pyproject.toml; `files`: its files."""
    tool = settings.get("tool", {})
    chosen = (
        tool.get("tandem", {}).get("package"),
        tool.get("uv", {}).get("package"),
        tool.get("poetry", {}).get("package-mode"),
    )
    if (wanted := next((value for value in chosen if isinstance(value, bool)), None)) is not None:
        return wanted
    own_settings = any((folder / name).exists() for name in ("setup.py", "setup.cfg", "MANIFEST.in"))
    about = settings.get("project") or tool.get("poetry")
    if not about:
        return (folder / "setup.py").exists()
    system = settings.get("build-system", {})
    backend = str(system.get("build-backend", "setuptools"))
    if backend == "uv_build" and not (folder / BUILD_LOCK).exists() and not _names_files(tool):
        return (
            False  # `uv init` asks for the backend of its own version; the whole folder has the same modules
        )
    if backend.startswith(BY_NAME):
        return _names_files(tool) or _has_module(folder, str(about.get("name", "")))
    if not backend.startswith("setuptools") or "setuptools" in tool or own_settings:
        return True
    if any(not text.startswith(PLAIN_REQUIREMENTS) for text in system.get("requires", [])):
        return True
    return "project" in settings and is_found_by_setuptools(files)


def _names_files(tool: Settings) -> bool:
    return bool(
        tool.get("hatch", {}).get("build")
        or tool.get("flit", {}).get("module")
        or tool.get("poetry", {}).get("packages")
        or tool.get("uv", {}).get("build-backend")
    )


def _has_module(folder: Path, name: str) -> bool:
    """Return whether a folder or module has the name of the project, at the top, in `src` or in a namespace."""
    places = [*folder.glob("*"), *folder.glob("src/*"), *folder.glob("*/*/__init__.py")]
    found = {
        (path.parent if path.name == "__init__.py" else path).name.removesuffix(".py") for path in places
    }
    return canonicalize_name(name) in {canonicalize_name(one) for one in found}


def is_found_by_setuptools(files: Iterable[str]) -> bool:
    """Return whether setuptools packs all of an application's files without any settings.

    It refuses several packages in one folder, and leaves out templates, and modules beside a package.
    """
    paths = [PurePosixPath(name) for name in files]
    if any(path.parts[0] == "src" and len(path.parts) > 1 for path in paths):
        return all(path.suffix in INCLUDED for path in paths if path.parts[0] == "src") and not code(
            paths, "src"
        )
    return len(code(paths)) <= 1 and all(
        path.suffix in INCLUDED for path in paths if len(path.parts) > 1 and path.parts[0] in code(paths)
    )


def code(paths: Iterable[PurePosixPath], *others: str) -> set[str]:
    """Return the names at the top of a project that have its code or data: modules, packages, templates."""
    found = set()
    for path in paths:
        top = path.parts[0].removesuffix(".py")
        is_part = path.suffix == ".py" or (len(path.parts) > 1 and top in ("templates", "static"))
        if is_part and top not in TOOLS and top not in others and not top.startswith("."):
            found.add(top)
    return found
