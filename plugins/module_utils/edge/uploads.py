# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Let NGINX read the folders with uploads, by access control lists. Knows nothing of Ansible.

A service can replace whatever is in its volume by links. So all commands run as its user, never as root.
"""

from __future__ import annotations

import subprocess
from dataclasses import dataclass
from pathlib import Path

READER = "www-data"


class UploadsError(Exception):
    """NGINX can't be allowed to read a folder; the message contains the reason and the fix."""


@dataclass(frozen=True)
class Folder:
    """A folder with uploads, the volume that has it, and the Unix user of the service."""

    user: str
    volume: str
    folder: str

    @property
    def above(self) -> list[str]:
        """The folders of the volume through which NGINX reaches it."""
        return [str(path) for path in Path(self.folder).parents if path.is_relative_to(self.volume)]

    def is_readable(self) -> bool:
        """Return whether NGINX can read it, and what the service will write there."""
        try:
            own = _entries(self.folder)
            passable = all(_allows(_entries(path), "user", "x") for path in self.above)
        except (OSError, subprocess.CalledProcessError):
            return False
        return passable and _allows(own, "user", "rx") and _allows(own, "default:user", "rx")

    def allow(self) -> None:
        """Create the folder, and let NGINX read all that is and will be in it. Raises `UploadsError`."""
        # Also if the service changes the mode of a file to 0644, other users can't enter the volume.
        entries = f"user:{READER}:rX,default:user:{READER}:rx"
        for command in (
            ["mkdir", "--parents", self.folder],
            *(["setfacl", f"--modify=user:{READER}:x", path] for path in self.above),
            ["setfacl", "--recursive", "--physical", f"--modify={entries}", self.folder],
        ):
            done = subprocess.run(
                command,
                user=self.user,
                group=self.user,
                extra_groups=[],
                capture_output=True,
                text=True,
                check=False,
            )
            if done.returncode:
                raise UploadsError(
                    f"NGINX can't get access to {self.folder}: {done.stderr.strip().splitlines()[0]}. "
                    f"Next: on this host,  chown -R {self.user}: {self.volume}"
                )


def _entries(path: str) -> list[str]:
    command = ["getfacl", "--omit-header", "--absolute-names", path]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines()


def _allows(entries: list[str], kind: str, rights: str) -> bool:
    """Return whether an entry gives the reader these rights. If the mask removes some, a comment has the others."""
    found = [line for line in entries if line.startswith(f"{kind}:{READER}:")]
    return any(set(rights) <= set(line.rpartition(":")[2]) for line in found)
