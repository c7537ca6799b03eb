# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Query dpkg for installed packages; knows nothing of Ansible and nothing of apt's slow cache."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Callable, Sequence
from fnmatch import fnmatchcase

Query = Callable[[list[str]], str]


def query(names: list[str]) -> str:
    """Return a line "name<tab>version<tab>status" per package that dpkg knows."""
    done = subprocess.run(
        ["dpkg-query", "--show", "--showformat=${Package}\t${Version}\t${db:Status-Status}\n", *names],
        check=False,  # unknown packages make it fail, and are what is asked for
        capture_output=True,
        text=True,
        stdin=subprocess.DEVNULL,
    )
    return done.stdout


def missing(wanted: list[str], ask: Query = query) -> list[str]:
    """Return those of `wanted` ("name" or "name=version") that are not installed. A version may end in `*`."""
    if not wanted:
        return []
    return absent(wanted, installed([name.split("=", 1)[0] for name in wanted], ask))


def installed(names: list[str], ask: Query = query) -> dict[str, str]:
    """Return the versions of those packages that are installed; of all packages if no names are given."""
    return {
        name: version
        for name, version, status in (line.split("\t") for line in ask(names).splitlines())
        if status == "installed"
    }


def absent(wanted: list[str], versions: dict[str, str]) -> list[str]:
    """Return those of `wanted` that are not among the installed packages."""
    return [item for item in wanted if not _present(item, versions)]


def _present(item: str, versions: dict[str, str]) -> bool:
    name, _, version = item.partition("=")
    return name in versions and fnmatchcase(versions[name], version or "*")


def architecture() -> str:
    """Return Debian's name of the host's architecture, such as amd64."""
    return _output("dpkg", "--print-architecture").strip()


def is_offered(wanted: str) -> bool:
    """Return whether apt's present lists have a package ("name=version")."""
    name, _, version = wanted.partition("=")
    return any(fnmatchcase(one, version) for one in offered(name))


def offered(name: str, options: Sequence[str] = ()) -> list[str]:
    """Return the versions of a package in apt's lists, the newest first. `options`: those of apt."""
    rows = [line.split("|") for line in _output("apt-cache", *options, "madison", name).splitlines()]
    return [row[1].strip() for row in rows if len(row) > 1]


def refresh_lists() -> None:
    """Let apt fetch its lists of packages. Those of a repository that does not respond stay as they are."""
    _output("apt-get", "update", "--quiet")


def _output(*command: str) -> str:
    environment = os.environ | {"LC_ALL": "C"}
    return subprocess.run(command, check=False, capture_output=True, text=True, env=environment).stdout
