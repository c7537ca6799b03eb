# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Run a command that locks the packages of a Python project (projects/lock_commands.py).

To read the dependencies of a package without a wheel, uv, Poetry and Pipenv run its setup.py. So the command has the
user's indexes, but not their logins. If it fails, uv tries again with the logins, and takes only wheels.
"""

from __future__ import annotations

import os
import re
import shutil
import tempfile
from collections.abc import Mapping
from pathlib import Path

from ...projects.texts import read_text
from ..isolation import user_environment
from ..isolation.sandbox import Sandbox
from ..sources.file_selection import repository

COMPILE = "uv pip compile"
SETTINGS = re.compile(
    r"UV_((DEFAULT_|EXTRA_)?INDEX(_URL|_STRATEGY)?|FIND_LINKS|INSECURE_HOST|NATIVE_TLS|SYSTEM_CERTS|EXCLUDE_NEWER"
    r"|HTTP_TIMEOUT|OFFLINE|PYTHON)"
)
WORKSPACE_DEPTH = 3


def lock(command: str, folder: Path, sandbox: Sandbox, search: str) -> str | None:
    """Run the command for the project in a folder; return None, or the errors if it fails. `search`: PATH, with uv."""
    # The lock begins with the command that renews it.
    variables = {"PATH": search, "UV_CUSTOM_COMPILE_COMMAND": command}
    if not sandbox.program:
        return _run(command, folder, sandbox, variables, [])
    before = _changes(folder)
    with tempfile.TemporaryDirectory(prefix="tandem-uv-") as place:
        own = {**variables, **_settings(Path(place)), "UV_CACHE_DIR": f"{tempfile.gettempdir()}/uv"}
        own |= {"UV_PYTHON_DOWNLOADS": "never"} if COMPILE in command else {}
        programs = [Path(found) for name in ("uv", "uvx") if (found := shutil.which(name, path=search))]
        readable = [Path(place), _surroundings(folder), *programs, *user_environment.authorities()]
        errors = _run(command, folder, sandbox.without_logins(), own, readable)
    # Files that a package has written could make uv start a program. And uv builds local folders despite the option.
    if errors is None or COMPILE not in command or command.startswith("cd ") or _changes(folder) != before:
        return errors
    wheels = command.replace(COMPILE, f"{COMPILE} --no-build")
    again = _run(wheels, folder, sandbox.with_logins(), variables, [])
    return again and f"{errors}\nWith your logins, and only with wheels:\n{again}"


def _run(
    command: str, folder: Path, sandbox: Sandbox, variables: Mapping[str, str], readable: list[Path]
) -> str | None:
    done = sandbox.run(
        ["/bin/sh", "-c", command], Path.cwd(), writable=[folder], readable=readable, variables=variables
    )
    return (done.stderr or f"exit code {done.returncode}") if done.returncode else None


def _settings(place: Path) -> dict[str, str]:
    """Copy the user's settings of uv into a folder, without logins, and return the variables for them.

    Without its index, the name of a private package would lead to PyPI.
    """
    homes: dict[str, list[str | Path]] = {
        "XDG_CONFIG_HOME": [os.environ.get("XDG_CONFIG_HOME") or Path.home() / ".config"],
        "XDG_CONFIG_DIRS": [*os.environ.get("XDG_CONFIG_DIRS", "/etc/xdg").split(":"), "/etc"],
    }
    files = {name: [Path(home, "uv/uv.toml") for home in folders] for name, folders in homes.items()}
    files["UV_CONFIG_FILE"] = [Path(os.environ.get("UV_CONFIG_FILE", ""))]
    variables = user_environment.public_settings(os.environ, SETTINGS)
    for name, paths in files.items():
        if file := next((path for path in paths if path.is_file()), None):
            copy = place / name / "uv/uv.toml"
            copy.parent.mkdir(parents=True)
            copy.write_text(user_environment.LOGIN.sub("", read_text(file)), encoding="utf-8")
            variables[name] = str(place / name if name in homes else copy)
    return variables


def _surroundings(folder: Path) -> Path:
    """Return the folder with the project and its local packages: its repository or workspace, but no home folder."""
    above = folder.resolve().parents[:WORKSPACE_DEPTH]
    places = [repository(folder), *(one for one in above if (one / "uv.lock").exists()), *above[:1]]
    shared = (Path.home().resolve(), Path(tempfile.gettempdir()).resolve())
    return next((one for one in places if one and not any(s.is_relative_to(one) for s in shared)), folder)


def _changes(folder: Path) -> dict[Path, int]:
    """Return when each file in a folder was last changed."""
    return {path: path.lstat().st_ctime_ns for path in folder.rglob("*")}
