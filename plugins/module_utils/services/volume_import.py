# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Fill the empty folder of a volume with all files of an archive, or with none. Knows nothing of Ansible.

The archive is unpacked into a staging folder. A record beside the volume gets its checksum, and then the files are
renamed. So the record without the staging folder means that all files are there.
"""

from __future__ import annotations

import os
import shutil
import signal
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

MOUNTS = Path("/proc/self/mountinfo")
STAGING = ".tandem-import"
DEFAULT_ACL = "system.posix_acl_default"
EMPTY, INTERRUPTED, IMPORTED = "empty", "interrupted", "imported"


class Refused(Exception):
    """The volume can't take the files; the message says why, and what to do."""


@dataclass(frozen=True)
class Import:
    """The import of the archive with this checksum into a folder, whose path has no links."""

    folder: Path
    checksum: str

    @property
    def record(self) -> Path:
        """The file with the checksum."""
        return self.folder.with_name(f".{self.folder.name}.imported")

    @property
    def private(self) -> Path:
        """The folder of root that has the staging folder. Files can't be renamed across mounts."""
        mounted = {line.split()[4] for line in MOUNTS.read_bytes().splitlines()}
        if bytes(self.folder).replace(b" ", b"\\040") in mounted:
            return self.folder / STAGING
        return self.folder.with_name(f".{self.folder.name}{STAGING}")

    @property
    def staging(self) -> Path:
        """The folder into which the archive is unpacked."""
        return self.private / "files"

    def state(self) -> str:
        """Return `EMPTY`, `IMPORTED`, or `INTERRUPTED` while it renamed. Raises `Refused` for other files."""
        if not self._has_files():
            return EMPTY
        if self.record.exists() and self.record.read_text(encoding="ascii") == self.checksum:
            return INTERRUPTED if self.staging.exists() else IMPORTED
        raise Refused(f"{self.folder} has files. Next: move them away, or leave this host out with --limit")

    def check_space(self, packed: int, unpacked: int) -> None:
        """Raise `Refused` if the disk lacks these bytes. Ansible keeps the archive in a home folder meanwhile."""
        place = next(path for path in (self.folder, *self.folder.parents) if path.exists())
        needed = unpacked + packed * (place.stat().st_dev == Path.home().stat().st_dev)
        left = sum(path.lstat().st_blocks * 512 for path in self.private.rglob("*"))
        if needed > (free := shutil.disk_usage(place).free + left):
            raise Refused(
                f"{self.folder} needs {needed / 1024**2:.0f} MiB, and its disk has {free / 1024**2:.0f} MiB free. "
                "Next: make room, or enlarge the disk"
            )

    def prepare(self) -> None:
        """Create an empty staging folder for an empty volume."""
        self.clean()
        self.record.unlink(missing_ok=True)
        for parent in reversed(self.folder.parents):
            if not parent.exists():
                parent.mkdir()
                parent.chmod(0o755)
        self.private.mkdir(mode=0o700)
        self.staging.mkdir(mode=0o750)
        # With it, NGINX reads uploads.
        with suppress(OSError):
            os.setxattr(self.staging, DEFAULT_ACL, os.getxattr(self.folder, DEFAULT_ACL))

    def finish(self, owner: str) -> None:
        """Put the unpacked files into the volume, which then belongs to this user. Raises `Refused` and OSError."""
        for path in self.staging.rglob("*"):
            _close_to_others(path)
        self.state()  # a running service may have written
        blocked = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGHUP, signal.SIGINT, signal.SIGTERM})
        try:
            self.record.write_text(self.checksum, encoding="ascii")
            os.sync()
            folder = self.folder if self.folder.exists() else self.staging
            shutil.chown(folder, owner, owner)
            _close_to_others(folder)
            if folder == self.staging:
                self.staging.rename(self.folder)
            else:
                self._rename_each()
            self.private.rmdir()
        finally:
            signal.pthread_sigmask(signal.SIG_SETMASK, blocked)

    def clean(self) -> bool:
        """Remove what an import has unpacked, unless the volume has a part of it; return whether there was any."""
        with suppress(Refused):
            if self.state() == INTERRUPTED:
                return False
        if not self.private.exists():
            return False
        if self.staging.exists():
            self.record.unlink(missing_ok=True)
        shutil.rmtree(self.private)
        return True

    def _rename_each(self) -> None:
        """Keep the folder: running services have mounted it, and would not see another one of its name."""
        moved: list[str] = []
        try:
            for name in sorted(path.name for path in self.staging.iterdir()):
                if name == "lost+found":
                    continue
                if os.path.lexists(self.folder / name):
                    raise Refused(f"{self.folder / name} is also in the archive. Next: move it away")
                (self.staging / name).rename(self.folder / name)
                moved.append(name)
        except (OSError, Refused):
            for name in moved:
                (self.folder / name).rename(self.staging / name)
            raise
        shutil.rmtree(self.staging)

    def _has_files(self) -> bool:
        return self.folder.exists() and any(
            path.name not in ("lost+found", STAGING) for path in self.folder.iterdir()
        )


def _close_to_others(path: Path) -> None:
    if not path.is_symlink():
        path.chmod(path.stat().st_mode & ~0o7)
