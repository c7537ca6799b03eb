# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The file that locks a project's packages, and the command that writes it, for the tool that the project uses."""

from __future__ import annotations

import re
import shlex
import tomllib
from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Any

LOCK_NAME = "requirements.lock"
# Packages of applications that have no pyproject.toml, the likeliest first.
REQUIREMENTS = (
    "requirements.txt",
    "requirements/production.txt",
    "requirements/prod.txt",
    "requirements/base.txt",
    "requirements.in",
)
COMPILE = "uv pip compile --universal --generate-hashes --python-version {python}"
MAKE_LOCK = f"{COMPILE} {{source}} -o {{lock}}"
EXPORT = {
    "uv.lock": "uv export --project {folder} --frozen --no-dev --no-emit-project{groups} -o {lock}",
    "poetry.lock": "uvx --with poetry-plugin-export poetry --project {folder} export{groups} -o {lock}",
    "Pipfile.lock": "PIPENV_PIPFILE={folder}/Pipfile uvx pipenv requirements --hash{groups} > {lock}",
}
CREATE = {
    "poetry.lock": "uvx poetry --project {folder} lock && ",
    "Pipfile.lock": "PIPENV_PIPFILE={folder}/Pipfile uvx pipenv lock && ",
}
# The option for a group, and for an extra.
GROUP_OPTIONS = {
    "uv.lock": ("--group", "--extra"),
    "poetry.lock": ("--with", "--extras"),
    "Pipfile.lock": ("--categories", "--categories"),
}
FOR_PRODUCTION = ("deploy", "postgres", "postgresql", "prod", "production")
HASH = "--hash=sha256:"
# A folder of the project. uv finds it only from the project's folder.
LOCAL = re.compile(r"(?m)^\s*(?:-e|--editable)[= ]\s*(?![\w+.-]+:)")
ADVICE = (
    (
        r"pg_config",
        "install libpq-dev on this machine: uv reads the dependencies of this package by its build",
    ),
    (r"Git sources cannot be editable", "write the requirement from git without -e"),
)

Read = Callable[[str], str | None]


def lock_file(names: Collection[str], read: Read) -> str:
    """Return the name of a project's lock: also a requirements.txt in which every package has a hash.

    `names`: those in its folder; `read` returns the text of a file in it, or None.
    """
    if LOCK_NAME not in names and "requirements.txt" in names and HASH in (read("requirements.txt") or ""):
        return "requirements.txt"
    return LOCK_NAME


def pinned(name: str, lock: str) -> bool:
    """Return whether the text of a lock has a package; `name` is in its normal form."""
    return (
        re.search(rf"(?mi)^\s*{name.replace('-', '[-_.]')}(\[[^\]]*\])?\s*(==|@)|egg={name}\b", lock)
        is not None
    )


def lock_command(
    folder: str,
    names: Collection[str],
    read: Read,
    python: str,
    further: Collection[str] = (),
    groups: Sequence[str] | None = None,
) -> str:
    """Return the command that locks the packages of a project.

    `further`: packages that it needs on the platform and may not name, such as a driver. `groups`: groups of
    dependencies or extras; by default those for production.
    """
    place, lock = shlex.quote(folder), shlex.quote(f"{folder}/{LOCK_NAME}")
    try:
        project = tomllib.loads(read("pyproject.toml") or "")
    except tomllib.TOMLDecodeError:
        project = {}
    about = project.get("project", {})
    is_poetry = "poetry" in project.get("tool", {}) and "dependencies" not in about
    listed = next((name for name in REQUIREMENTS if read(name) is not None), "")
    is_pipenv = "Pipfile" in names and not listed and "pyproject.toml" not in names
    default = "poetry.lock" if is_poetry else "Pipfile.lock" if is_pipenv else ""
    is_member = "pyproject.toml" in names and _is_member(read)
    if exported := "uv.lock" if is_member else next((name for name in EXPORT if name in names), default):
        command = ("" if is_member or exported in names else CREATE[exported]) + EXPORT[exported]
        # For uv, --no-dev wins over --group dev.
        command = command.replace(" --no-dev", "") if "dev" in (groups or ()) else command
        return command.format(folder=place, lock=lock, groups=_groups(project, groups, exported))
    source = listed if listed and not about.get("dependencies") else "pyproject.toml"
    if source not in names and not listed and "setup.py" in names:
        source = "setup.py"
    text = read(source) or ""
    added = [name for name in further if not re.search(rf"(?mi)(^|[\"'])\s*{re.escape(name)}\b", text)]
    is_local = source != "pyproject.toml" and LOCAL.search(text)
    if is_local:
        lock = LOCK_NAME
    chosen = _groups(project, groups, "uv.lock") if source == "pyproject.toml" else ""
    words = [
        # Unlike an extra, a group is looked for in the current folder.
        COMPILE.format(python=python) + chosen.replace(" --group ", f" --group {place}/pyproject.toml:"),
        source if is_local else shlex.quote(f"{folder}/{source}"),
        *(["-"] if added else []),
    ]
    first = (
        f"printf '%s\\n' {' '.join(added)} | "
        if len(added) > 1
        else f"echo {' '.join(added)} | " * len(added)
    )
    return f"{f'cd {place} && ' if is_local else ''}{first}{' '.join(words)} -o {lock}"


def _groups(project: Mapping[str, Any], chosen: Sequence[str] | None, lock: str) -> str:
    """Return the options that add groups and extras to a lock; `lock` says for which tool."""
    poetry = project.get("tool", {}).get("poetry", {})
    extras = {*project.get("project", {}).get("optional-dependencies", {}), *poetry.get("extras", {})}
    known = {*extras, *project.get("dependency-groups", {}), *poetry.get("group", {})}
    options = GROUP_OPTIONS[lock]
    names = [name for name in FOR_PRODUCTION if name in known] if chosen is None else chosen
    return "".join(f" {options[name in extras]} {shlex.quote(name)}" for name in names)


def lock_advice(output: str) -> str:
    """Return what to do about an error of that command; empty for others."""
    return next((advice for error, advice in ADVICE if re.search(error, output, re.IGNORECASE)), "")


def _is_member(read: Read) -> bool:
    """Return whether a project belongs to a workspace of uv, which has one lock for all."""
    return any(
        read(f"{above}uv.lock") is not None
        and "[tool.uv.workspace]" in (read(f"{above}pyproject.toml") or "")
        for above in ("../", "../../", "../../../")
    )
