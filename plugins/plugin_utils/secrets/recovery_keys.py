# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The recovery key of a platform: it encrypts the secret store, here and on the hosts. No host has it.

It is outside of the store, so that a copy of the project's folder reveals nothing.
"""

from __future__ import annotations

import os
from pathlib import Path

from .private_files import make_private_directories, write_private
from .store import generate

# For pipelines, which keep no files.
VARIABLE = "TANDEM_RECOVERY_KEY"
FILE = ".recovery-key"
FORMER = ".former"
_WITHDRAWN: dict[str, str] = {}


def withdraw() -> None:
    """Take the key out of the environment, so that no child process and no expansion of variables gets it."""
    if VARIABLE in os.environ:
        _WITHDRAWN[VARIABLE] = os.environ.pop(VARIABLE)


def given() -> str:
    """Return the key that this process got in the variable; empty if it got none."""
    return os.environ.get(VARIABLE, _WITHDRAWN.get(VARIABLE, "")).strip()


def folder() -> Path:
    """Return where this user has recovery keys, as the XDG base directory specification has it."""
    base = os.environ.get("XDG_CONFIG_HOME", "")
    return (Path(base) if base.startswith("/") else Path.home() / ".config") / "tandem" / "recovery-keys"


def find(platform: str, directory: Path | None = None) -> str | None:
    """Return the recovery key of the platform with this id, or None. `directory`: its store, which may have it."""
    if key := given():
        return key
    places = [folder() / platform, *([directory / FILE] if directory else [])]
    return next((path.read_text(encoding="utf-8").strip() for path in places if path.exists()), None)


def platform_of(key: str) -> str | None:
    """Return the id of the platform of which this user has this key, or None."""
    kept = sorted(folder().glob("[0-9a-f]" * 32))
    return next((path.name for path in kept if path.read_text(encoding="utf-8").strip() == key), None)


def save(platform: str, key: str) -> None:
    """Keep the recovery key of a platform. The one before is kept, too, until all secrets are encrypted anew."""
    make_private_directories(folder())
    path = folder() / platform
    if path.exists() and (present := path.read_text(encoding="utf-8").strip()) != key:
        _keep_former(platform, present)
    write_private(path, f"{key}\n".encode())


def former(platform: str) -> list[str]:
    """Return the keys that files of the store may still have, or the copies on the hosts."""
    path = folder() / (platform + FORMER)
    return path.read_text(encoding="utf-8").split() if path.exists() else []


def forget_former(platform: str) -> None:
    """Remove the keys that no secret needs any more."""
    (folder() / (platform + FORMER)).unlink(missing_ok=True)


def replace(platform: str, directory: Path) -> None:
    """Give the platform a new key. The next copy on the hosts is encrypted with it."""
    present = find(platform, directory)
    if present is not None:
        make_private_directories(folder())
        _keep_former(platform, present)
    if (folder() / platform).exists():
        write_private(folder() / platform, f"{generate('random')}\n".encode())
    else:
        keep_beside(directory)


def _keep_former(platform: str, key: str) -> None:
    keys = dict.fromkeys([key, *former(platform)])
    write_private(folder() / (platform + FORMER), "".join(f"{item}\n" for item in keys).encode())


def create(platform: str) -> None:
    """Keep a new key for a new platform, unless the environment has one."""
    if find(platform) is None:
        save(platform, generate("random"))


def keep_beside(directory: Path) -> None:
    """Keep a new key in a store whose files are not encrypted: whoever can read them needs no key of their own."""
    make_private_directories(directory)
    write_private(directory / FILE, f"{generate('random')}\n".encode())
