# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The versions of Python and Node.js that a project asks for, as the keys `python` and `node` have them."""

from __future__ import annotations

import json
import re
import tomllib
from collections.abc import Iterator
from typing import NamedTuple

from packaging.specifiers import InvalidSpecifier, SpecifierSet

from .lock_commands import Read
from .target import NODE, Target

# The likeliest first: Debian's, then newer ones with long support, then older ones.
PYTHONS = (Target.python, "3.14", "3.15", "3.12", "3.11", "3.10")
NODES = (NODE.partition(".")[0], "24", "22", "26", "18", "25", "23", "21", "19")
NODE_NAMES = {
    "hydrogen": "18",
    "iron": "20",
    "jod": "22",
    "krypton": "24",
    "*": "24",
    "lts": "24",
    "node": "26",
}
ABOVE = ("", "../", "../../")  # a workspace has these files once
COMPARISON = re.compile(r"(>=|<=|>|<|=|\^|~)?\s*v?(\d+(?:\.\d+){0,2})")
Version = tuple[int, ...]


class Asked(NamedTuple):
    """A version, and the file that asks for it."""

    version: str
    where: str


def python(read: Read) -> Asked | None:
    """Return the version of Python; None if any will do. `read` returns the text of a file of the project, or None."""
    for name, text in _files(read, ".python-version", "runtime.txt"):
        if found := re.search(r"(?m)^\s*(?:c?python[-@]?)?(3\.\d+)", text):
            return Asked(found[1], name)
    if asked := _of_manager(read, "python", r"3\.\d+"):
        return asked
    if found := re.search(r"(?m)^python_(?:full_)?version\s*=\s*.(3\.\d+)", read("Pipfile") or ""):
        return Asked(found[1], "Pipfile")
    wanted = _required_python(read("pyproject.toml") or "")
    try:
        allowed = SpecifierSet(wanted)
    except InvalidSpecifier:
        return None
    fitting = [one for one in PYTHONS if any(f"{one}.{patch}" in allowed for patch in range(30))]
    return Asked(fitting[0], "pyproject.toml") if wanted and fitting else None


def _required_python(text: str) -> str:
    try:
        settings = tomllib.loads(text)
    except tomllib.TOMLDecodeError:
        return ""
    of_poetry = str(settings.get("tool", {}).get("poetry", {}).get("dependencies", {}).get("python", ""))
    # Poetry's own forms: ^3.12, ~3.12, 3.12.*
    of_poetry = re.sub(r"^~?(?=\d)(3\.\d+).*", r"==\1.*", of_poetry.replace("^", ">="))
    return str(settings.get("project", {}).get("requires-python", of_poetry))


def node(read: Read) -> Asked | None:
    """Return the major version of Node.js; None if any will do."""
    for name, text in _files(read, ".nvmrc", ".node-version"):
        word = re.sub(r"#.*", "", text).strip().lower().removeprefix("lts/")
        if found := re.match(r"v?(\d+)", NODE_NAMES.get(word, word)):
            return Asked(found[1], name)
    if asked := _of_manager(read, "node(?:js)?", r"\d+"):
        return asked
    try:
        wanted = str(json.loads(read("package.json") or "{}")["engines"]["node"])
    except (ValueError, KeyError, TypeError):
        return None
    version = fitting_node(wanted)
    return Asked(version, "package.json") if version else None


def _of_manager(read: Read, tool: str, version: str) -> Asked | None:
    """Return the version in the file of asdf or mise. `tool` and `version` are regular expressions."""
    for name, text in _files(read, ".tool-versions", "mise.toml"):
        if found := re.search(rf"(?m)^{tool}[ =\"']+({version})", text):
            return Asked(found[1], name)
    return None


def fitting_node(*ranges: str) -> str:
    """Return the likeliest major version that fits npm's ranges, such as `^22.12 || >=24`; empty if none does."""
    debian = tuple(map(int, NODE.split(".")))
    for major in NODES:
        version = debian if major == NODES[0] else (int(major), 99, 99)
        if all(_allows(wanted, version) for wanted in ranges):
            return major
    # An exact version gets the newest one of its major version.
    found = re.search(r"\d+", ranges[0])
    return found[0] if found and found[0] in NODES else ""


def _allows(wanted: str, version: Version) -> bool:
    alternatives = re.sub(r"(\S+)\s+-\s+(\S+)", r">=\1 <=\2", wanted).split("||")
    return any(
        all(
            _compares(sign, tuple(map(int, text.split("."))), version)
            for sign, text in COMPARISON.findall(one)
        )
        for one in alternatives
    )


def _compares(sign: str, bound: Version, version: Version) -> bool:
    own = version[: len(bound)]
    same = {"^": 1, "~": 2}.get(sign)
    if same:
        return own >= bound and own[:same] == bound[:same]
    return {">=": own >= bound, "<=": own <= bound, ">": own > bound, "<": own < bound}.get(
        sign, own == bound
    )


def _files(read: Read, *names: str) -> Iterator[tuple[str, str]]:
    """Return the files with these names, of the project and of the workspace above it."""
    for above in ABOVE:
        is_own = not above or any(read(f"{above}{lock}") for lock in ("uv.lock", "pnpm-workspace.yaml"))
        yield from ((name, text) for name in names if is_own and (text := read(above + name)))
