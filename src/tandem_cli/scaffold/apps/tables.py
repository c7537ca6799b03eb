"""The knowledge in the files of YAML beside this one."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

import yaml


class Framework(NamedTuple):
    """A framework or library. A project has it if all of `packages`, `files`, `config` and `code` fit that are given.

    One of the packages or of the patterns of files is enough. `config` and `code`: regular expressions for files of
    settings with the script `build`, and for the source code. `command` starts a server, a worker or migrations, by
    `kind`. `build`: what has to run before. `writable`, `data`: folders for what may be lost, and what must stay.
    """

    name: str
    language: str
    kind: str = "library"
    packages: Sequence[str] = ()
    files: Sequence[str] = ()
    config: str = ""
    code: str = ""
    command: str = ""
    build: str = ""
    environment: Mapping[str, str] = {}
    writable: Sequence[str] = ()
    data: Sequence[str] = ()
    todo: str = ""


class Language(NamedTuple):
    """A language that releases can't build. `manifest`: a pattern for its file. `way`: the steps for the user.

    `site`: it builds only pages, so it can be the documentation of another project. `version`: a regular expression
    for the version in the manifest or in .ruby-version, and a default.
    """

    name: str
    manifest: str
    way: str
    site: bool = False
    version: Sequence[str] = ("(?!)", "")


@cache
def table(name: str) -> dict[str, Any]:
    """Return the content of a file of YAML beside this one."""
    return dict(yaml.safe_load(Path(__file__).with_name(f"{name}.yml").read_text(encoding="utf-8")))


def frameworks() -> list[Framework]:
    """Return all frameworks and libraries."""
    languages = ("node", "python", "other", "any")
    return [Framework(language=name, **row) for name in languages for row in table("frameworks")[name]]


def languages() -> list[Language]:
    """Return the languages that releases can't build."""
    return [Language(**row) for row in table("languages")["languages"]]
