# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Where the controller has keys, and sockets that lead to the hosts. The sandbox hides them."""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped"

from __future__ import annotations

import re
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from ...secrets import recovery_keys

LOGINS = ("~/.ssh", "~/.gnupg")
# SSH binds the socket of a master under a temporary name, which the kernel goes on showing.
MASTER = re.compile(r"(.+)\.[A-Za-z0-9]{16}")


def keys() -> list[Path]:
    """Return the recovery keys, and the files with Ansible's passwords: those of vaults, of sudo and of SSH."""
    from ansible import constants, context  # only here: it reads ansible.cfg of the current folder

    given = context.CLIARGS
    identities = [*constants.DEFAULT_VAULT_IDENTITY_LIST, *(given.get("vault_ids") or ())]
    return existing(
        [
            *(recovery_keys.folder(), constants.DEFAULT_VAULT_PASSWORD_FILE),
            *(identity.split("@", 1)[-1] for identity in identities),
            *(given.get("vault_password_files") or ()),
            *(given.get(f"{name}_password_file") for name in ("become", "connection")),
        ]
    )


def logins() -> list[Path]:
    """Return the keys of SSH and GnuPG, which downloads may need."""
    from ansible import constants

    return existing([*LOGINS, constants.DEFAULT_PRIVATE_KEY_FILE])


def of_ansible() -> list[Path]:
    """Return the folders in which this run of Ansible and others have their sockets."""
    from ansible import constants

    own = Path(constants.DEFAULT_LOCAL_TMP)
    folders = existing(["~/.ansible", constants.ANSIBLE_HOME, own, own.parent])
    return [folder for folder in folders if not Path.home().resolve().is_relative_to(folder)]


def sockets() -> dict[Path, bool]:
    """Return the sockets that programs have bound to a path, and whether each one belongs to a master of SSH."""
    found = {}
    lines = Path("/proc/net/unix").read_text(encoding="utf-8", errors="surrogateescape").splitlines()
    for name in {line[line.index(" /") + 1 :] for line in lines if re.match(r"(\S+ +){7}/", line)}:
        master = MASTER.fullmatch(name)
        for path in existing([name, master and master[1]]):
            if path.is_socket():
                found[path] = bool(master)
    return found


def existing(names: Iterable[str | Path | None]) -> list[Path]:
    """Return those paths that this user can reach, without links."""
    found = []
    for path in (Path(name) for name in names if name):
        with suppress(OSError, RuntimeError):
            found.append(path.expanduser().resolve(strict=True))
    return found
