# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Layers of container images: which of their files count, and the file system that they make together.

The controller reads layers to check them, hosts unpack them, both by the same rules. Everything belongs to root, can be
read by everybody, and has no setuid bit. Devices are left out: the service's sandbox has its own. Knows nothing of
Ansible.
"""

from __future__ import annotations

import gzip
import os
import shutil
import tarfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

MOST_BYTES = 4 * 1024**3  # of an unpacked image
MOST_FILES = 400_000  # of a layer
LONGEST_READ = 16 * 1024**2  # the tar library reads headers whole
LONGEST_NAME, LONGEST_PATH = 255, 3000  # bytes; Linux takes 4096 with the release's own folder
LATEST = 2**33  # seconds since 1970; file systems refuse later times
REMOVED, REPLACED = ".wh.", ".wh..wh..opq"  # https://github.com/opencontainers/image-spec/blob/main/layer.md
GZIP, ZSTD = b"\x1f\x8b", b"\x28\xb5\x2f\xfd"
# In an image and on the host: the host's own folders (plugins/plugin_utils/revisions/images.py).
HOST = "opt/tandem/host"
HOSTS_OWN = ("etc/hosts", "etc/tandem")
# Written at each start from those of the image (roles/service/files/start_image.py).
ACCOUNTS = ("group", "passwd")
HOSTS_IF_MISSING = ("etc/ssl/certs/ca-certificates.crt", "usr/share/zoneinfo")
MOUNT_POINTS = (
    *("dev", "etc", "proc", "run", "sys", "tmp", "var/tmp"),
    *("opt/tandem/lib", "opt/tandem/release", f"{HOST}/etc", f"{HOST}/usr"),
)


class LayerError(Exception):
    """A layer can't be used; the message names the file and what is wrong with it."""


@dataclass(frozen=True)
class Entry:
    """A folder, file, link (`target` as it is written) or hard link (`target`: a path of the layer)."""

    kind: str
    path: str
    member: tarfile.TarInfo
    target: str = ""


class _Bounded:
    """A file of which no one can read much at once: the length of a header is what the layer says it is."""

    def __init__(self, stream: Any) -> None:
        self._stream = stream
        self.seek, self.tell = stream.seek, stream.tell

    def read(self, size: int) -> bytes:
        if size > LONGEST_READ:
            raise LayerError(f"it has a header of {size} bytes")
        return bytes(self._stream.read(size))


@contextmanager
def opened(stream: IO[bytes]) -> Iterator[tarfile.TarFile]:
    """Open a layer, compressed with gzip or not at all. Raises `LayerError`, also while it is read."""
    start = stream.read(len(ZSTD))
    stream.seek(0)
    if start == ZSTD:
        raise LayerError("it is compressed with zstd")
    plain: Any = gzip.GzipFile(fileobj=stream) if start.startswith(GZIP) else stream
    try:
        with tarfile.open(fileobj=_Bounded(plain), mode="r:") as archive:  # type: ignore[call-overload]
            yield archive
    except (tarfile.TarError, EOFError, gzip.BadGzipFile, ValueError) as error:
        raise LayerError(f"it can't be read: {error}") from None


def entries(archive: tarfile.TarFile) -> Iterator[Entry]:
    """Return what a layer has. No path leads through a link or a file of the layer. Raises `LayerError`."""
    kinds: dict[str, str] = {}
    total = 0
    for number, member in enumerate(archive):
        total += max(member.size, 0)
        if total > MOST_BYTES or number >= MOST_FILES:
            raise LayerError(f"it has more than {MOST_BYTES // 1024**3} GiB or {MOST_FILES} files")
        path = _path(member.name)
        if not path:
            continue
        _check_folders(path, kinds)
        if member.isdir():
            entry = Entry("folder", path, member)
        elif member.issym():
            entry = Entry("link", path, member, _text(member.linkname))
        elif member.islnk():
            entry = Entry("hard link", path, member, _path(member.linkname))
            _check_folders(entry.target, kinds)
            if entry.target == path or kinds.get(entry.target) not in ("file", "link", "hard link"):
                raise LayerError(f"{path} is a hard link to {entry.target}, which it does not have")
        elif member.isreg():
            entry = Entry("file", path, member)
        else:
            continue
        kinds[path] = entry.kind
        yield entry


def _check_folders(path: str, kinds: dict[str, str]) -> None:
    end = path.find("/")
    while end >= 0:
        if kinds.get(path[:end], "folder") != "folder":
            raise LayerError(f"{path} leads through {path[:end]}, which is a {kinds[path[:end]]}")
        end = path.find("/", end + 1)


def _text(name: str) -> str:
    if not name or "\0" in name or len(os.fsencode(name)) > LONGEST_PATH:
        raise LayerError(f"it has a name that Linux can't have: {name[:60]!r}")
    return name


def _path(name: str) -> str:
    """Return a path without `.` and a slash at its start; empty for the root."""
    parts = [part for part in _text(name).split("/") if part not in ("", ".")]
    if ".." in parts:
        raise LayerError(f"{name} leads out of it")
    if any(len(os.fsencode(part)) > LONGEST_NAME for part in parts):
        raise LayerError(f"it has a name that Linux can't have: {name[:60]!r}")
    last = parts[-1] if parts else ""
    if last.startswith(REMOVED) and last.removeprefix(REMOVED) in ("", ".", ".."):
        raise LayerError(f"{name} removes a folder outside of it")
    return "/".join(parts)


def unpack(stream: IO[bytes], folder: Path) -> None:
    """Unpack a layer into an empty folder, with the files that say what it removes. Raises `LayerError`."""
    with opened(stream) as archive:
        for entry in entries(archive):
            target = folder / entry.path
            if entry.kind == "folder" and target.is_dir() and not target.is_symlink():
                continue
            target.parent.mkdir(parents=True, exist_ok=True)
            _drop(target)
            _write(entry, archive, folder, target)


def _write(entry: Entry, archive: tarfile.TarFile, folder: Path, target: Path) -> None:
    if entry.kind == "folder":
        target.mkdir()
    elif entry.kind == "link":
        target.symlink_to(entry.target)
    elif entry.kind == "hard link":
        os.link(folder / entry.target, target, follow_symlinks=False)
    else:
        with target.open("wb") as file:
            if content := archive.extractfile(entry.member):
                shutil.copyfileobj(content, file)
        target.chmod(0o755 if entry.member.mode & 0o111 else 0o644)
        # Python takes compiled modules only if they have the time of their source.
        moment = min(max(entry.member.mtime, 0), LATEST)
        os.utime(target, (moment, moment))


def merge(layer: Path, root: Path) -> None:
    """Put an unpacked layer on those below it, which are in `root`: with hard links to its files."""
    names = sorted(path.name for path in layer.iterdir())
    if REPLACED in names:
        for path in list(root.iterdir()):
            _drop(path)
    removed = [name for name in names if name.startswith(REMOVED)]
    for name in removed:
        if not name.startswith(REMOVED * 2):
            _drop(root / name.removeprefix(REMOVED))
    for name in names:
        if name in removed:
            continue
        source, target = layer / name, root / name
        if source.is_dir() and not source.is_symlink():
            _make_folder(target)
            merge(source, target)
        else:
            _drop(target)
            os.link(source, target, follow_symlinks=False)


def complete(root: Path) -> None:
    """Add what a service needs in the root of its image: mount points, and links to files of the host."""
    for name in MOUNT_POINTS:
        folders(root, name)
    for name in ACCOUNTS:
        path, original = root / "etc" / name, root / "etc" / f"{name}.image"
        _drop(original)
        if os.path.lexists(path):
            path.rename(original)
        path.symlink_to(f"/run/tandem/{name}")
    for name in HOSTS_OWN:
        _drop(root / name)
        (root / name).symlink_to(f"/{HOST}/{name}")
    # A mount point for a file that the host replaces, or that is a link there.
    _drop(root / "etc/resolv.conf")
    (root / "etc/resolv.conf").touch()
    for name in HOSTS_IF_MISSING:
        folder = name.rpartition("/")[0]
        if all(_is_folder(root / above) for above in _above(folder)) and not os.path.lexists(root / name):
            folders(root, folder)
            (root / name).symlink_to(f"/{HOST}/{name}")


def link_host(folder: Path) -> None:
    """Give the host's own folders on the host the paths that they have in images, where systemd-run looks for them."""
    folder.mkdir(parents=True, exist_ok=True)
    for name in ("etc", "usr"):
        if not (folder / name).is_symlink():
            (folder / name).symlink_to(f"/{name}")


def _above(folder: str) -> list[str]:
    parts = folder.split("/")
    return ["/".join(parts[: number + 1]) for number in range(len(parts))]


def _is_folder(path: Path) -> bool:
    """Return whether a path is a folder, or could be one."""
    return not os.path.lexists(path) or (path.is_dir() and not path.is_symlink())


def folders(root: Path, name: str) -> None:
    """Make a folder in merged layers, whose links could lead out of it."""
    for above in _above(name):
        _make_folder(root / above)


def _make_folder(path: Path) -> None:
    if path.is_symlink() or not path.is_dir():
        _drop(path)
        path.mkdir()


def _drop(path: Path) -> None:
    if path.is_dir() and not path.is_symlink():
        shutil.rmtree(path)
    elif os.path.lexists(path):
        path.unlink()
