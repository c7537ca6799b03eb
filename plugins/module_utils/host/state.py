# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Read the state of a host's files, units and packages; knows nothing of Ansible."""

from __future__ import annotations

import grp
import hashlib
import os
import pwd
import stat
from collections.abc import Callable
from dataclasses import asdict
from pathlib import Path
from typing import Any

from . import accounts, dpkg, systemd
from .placing import names_in

# The facts that plays gather change only with these: after an upgrade of Debian, or a boot.
SYSTEM = (Path("/etc/os-release"), Path("/proc/sys/kernel/random/boot_id"))


def digest(content: bytes, key: str) -> str:
    """Return a hash of a file's content; without the key it tells nothing about a secret."""
    return hashlib.blake2b(content, key=key.encode(), digest_size=16).hexdigest()


def describe(path: str, key: str) -> dict[str, Any]:
    """Return the type of a path and what `tandem.platform.files` can set."""
    try:
        found = os.lstat(path)
        if stat.S_ISLNK(found.st_mode):
            return {"type": "link", "target": str(Path(path).readlink())}
        described: dict[str, Any] = {
            "type": "directory" if stat.S_ISDIR(found.st_mode) else "file",
            "owner": _names(found.st_uid, lambda: pwd.getpwuid(found.st_uid).pw_name),
            "group": _names(found.st_gid, lambda: grp.getgrgid(found.st_gid).gr_name),
            "mode": stat.S_IMODE(found.st_mode),
        }
        if stat.S_ISDIR(found.st_mode):
            described["names"] = names_in(path)
        if stat.S_ISREG(found.st_mode):
            described["digest"] = digest(Path(path).read_bytes(), key)
    except (FileNotFoundError, NotADirectoryError):
        return {"type": "absent"}
    return described


def _names(number: int, find: Callable[[], str]) -> list[str]:
    """Return what a task may call an owner or a group: the number, and the name if there is one."""
    try:
        return [str(number), find()]
    except KeyError:
        return [str(number)]


def read(paths: list[str], units: list[str], key: str) -> dict[str, Any]:
    """Return the state of these paths and units, all installed packages, users and groups, and a hash of `SYSTEM`."""
    try:
        found = systemd.show(units)
    except systemd.UnitError:
        # The tasks for these units will report the reason.
        found = {}
    return {
        "paths": {path: describe(path, key) for path in paths},
        "units": {name: asdict(unit) for name, unit in found.items()},
        "packages": dpkg.installed([]),
        "system": digest(b"".join(path.read_bytes() for path in SYSTEM if path.exists()), ""),
        **accounts.read(),
    }
