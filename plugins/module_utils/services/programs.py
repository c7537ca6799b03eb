# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Which program the first word of a command is. The controller uses it for units, hosts for single commands."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .releases import DEBIAN_PYTHON, ROOT

SYSTEM = {
    "python": DEBIAN_PYTHON,
    "python3": DEBIAN_PYTHON,
    "node": "/usr/bin/node",
    "sh": "/bin/sh",
    "bash": "/bin/bash",
}
SYSTEM_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin"


def folder(release: Mapping[str, Any]) -> str:
    """Return the folder of a release with this description."""
    return f"{ROOT}/services/{release['service']}/releases/{release['id']}"


def names(release: Mapping[str, Any]) -> list[str]:
    """Return the programs in the folder `bin` of a release."""
    of_runtimes = (name for runtime in release.get("runtimes", {}).values() for name in runtime["programs"])
    return sorted({*release["scripts"], *release.get("programs", {}), *of_runtimes})


def found(words: Sequence[str], release: Mapping[str, Any]) -> list[str] | None:
    """Return a command that starts with an absolute path; None if the release has no such program."""
    first, *others = words
    if first.startswith("/"):
        return list(words)
    if first in names(release):
        return [f"{folder(release)}/bin/{first}", *others]
    if first.endswith(".py"):
        return found(["python", *words], release)
    return [SYSTEM[first], *others] if first in SYSTEM else None


def search_path(release: Mapping[str, Any]) -> str:
    """Return a PATH with the programs of a release."""
    return f"{folder(release)}/bin:{SYSTEM_PATH}"


def import_path(release: Mapping[str, Any], working_dir: str | None) -> str:
    """Return the PYTHONPATH of a release; `working_dir` is relative to its app."""
    site = f"{folder(release)}/site"
    return f"{site}/{working_dir}:{site}" if working_dir else site
