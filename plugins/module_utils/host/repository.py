# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Try a package repository before the host uses it: one that refuses the host would fail every later installation."""

from __future__ import annotations

import os
import re
import subprocess
import tempfile
from collections.abc import Mapping, Sequence
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from . import dpkg

TIMEOUT_SECONDS = 20


def needed(wanted: Sequence[str]) -> list[str]:
    """Return those of `wanted` ("name=version") that are installed neither in that version nor in a newer one."""
    versions = dpkg.installed([item.partition("=")[0] for item in wanted]) if wanted else {}

    def has_newer(name: str, version: str) -> bool:
        command = ["dpkg", "--compare-versions", versions.get(name, ""), "gt", version.replace("*", "0")]
        return subprocess.run(command, check=False, capture_output=True).returncode == 0

    return [item for item in dpkg.absent(list(wanted), versions) if not has_newer(*item.split("=", 1))]


def examine(source: Mapping[str, Any], wanted: Sequence[str]) -> tuple[bool, dict[str, str]]:
    """Return whether apt can use a repository, and by name why a needed package can't come from there.

    `source` has `uris`, `suites`, `components` and `key`; the key is empty if it could not be downloaded. The lists of
    the host stay as they are. If no package is needed, the repository is not asked.
    """
    missing = dict(item.split("=", 1) for item in needed(wanted))
    if not source["key"]:
        return False, dict.fromkeys(missing, "the controller can't download the key of the repository")
    if not missing:
        return True, {}
    with tempfile.TemporaryDirectory() as folder:
        options = _only(source, Path(folder))
        done = subprocess.run(
            ["apt-get", *options, "update", "--quiet", "--error-on=any"],
            check=False,
            capture_output=True,
            text=True,
            env=os.environ | {"LC_ALL": "C"},
        )
        if done.returncode:
            cause, *_ = re.findall(r"(?m)^E: (.*)", done.stderr) or [done.stderr]
            return False, dict.fromkeys(missing, f"apt can't use the repository ({' '.join(cause.split())})")
        offered = {name: dpkg.offered(name, options) for name in missing}
    return True, {
        name: f"the repository has no version {version} (it has: {', '.join(offered[name][:3]) or 'none'})"
        for name, version in missing.items()
        if not any(fnmatchcase(one, version) for one in offered[name])
    }


def _only(source: Mapping[str, Any], folder: Path) -> list[str]:
    """Write a source into an empty folder, and return the options with which apt has only that one, and lists there."""
    # apt downloads and verifies as another user.
    folder.chmod(0o755)
    (folder / "lists/partial").mkdir(parents=True)
    (folder / "key.asc").write_text(source["key"], encoding="ascii")
    (folder / "key.asc").chmod(0o644)
    fields = {
        "Types": ["deb"],
        "URIs": source["uris"],
        "Suites": source["suites"],
        "Components": source["components"],
        "Signed-By": [f"{folder}/key.asc"],
    }
    lines = [f"{name}: {' '.join(words)}\n" for name, words in fields.items() if words]
    (folder / "only.sources").write_text("".join(lines), encoding="utf-8")
    settings = {
        "Dir::Etc::SourceList": "/dev/null",
        "Dir::Etc::SourceParts": folder,
        "Dir::State::Lists": folder / "lists",
        "Dir::Cache::pkgcache": "",
        "Dir::Cache::srcpkgcache": "",
        "Acquire::Retries": 1,
        "Acquire::http::Timeout": TIMEOUT_SECONDS,
        "Acquire::https::Timeout": TIMEOUT_SECONDS,
    }
    return [f"--option={name}={value}" for name, value in settings.items()]
