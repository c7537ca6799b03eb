"""Layers of the tests' images that take minutes to make. Each is made once per user."""

from __future__ import annotations

import gzip
import hashlib
import os
import shutil
import subprocess
import tarfile
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

from lab import base, mirror

OPTIONS = (
    *("--mode=root", "--variant=minbase", '--aptopt=Apt::Install-Recommends "false"'),
    *("--dpkgopt=path-exclude=/usr/share/doc/*", "--dpkgopt=path-exclude=/usr/share/locale/*"),
)


def layer(packages: Sequence[str]) -> bytes:
    """Return Debian with these packages."""
    options = (*OPTIONS, f"--include={','.join(packages)}")

    def make(archive: Path) -> None:
        command = ["mmdebstrap", *options, base.SUITE, str(archive), *mirror.find().sources(base.SUITE)]
        subprocess.run(command, check=True, capture_output=True)

    return _kept(repr(options).encode(), make)


def built(project: Path, script: str) -> bytes:
    """Return the folder `root` that a shell script makes in a copy of a project."""

    def make(archive: Path) -> None:
        folder = shutil.copytree(project, archive.parent / "project")
        subprocess.run(["sh", "-ec", script], cwd=folder, check=True, stdin=subprocess.DEVNULL)
        with tarfile.open(archive, "w") as packed:
            packed.add(folder / "root", ".")

    files = [path.read_bytes() for path in sorted(project.rglob("*")) if path.is_file()]
    return _kept(b"".join([script.encode(), *files]), make)


def _kept(inputs: bytes, make: Callable[[Path], None]) -> bytes:
    folder = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "tandem", "test-images")
    path = folder / f"{hashlib.sha256(inputs).hexdigest()[:12]}.tar.gz"
    if not path.exists():
        folder.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=folder) as place:
            plain, packed = Path(place, "layer.tar"), Path(place, "layer.tar.gz")
            make(plain)
            with plain.open("rb") as source, gzip.open(packed, "wb", compresslevel=1) as target:
                shutil.copyfileobj(source, target)
            packed.rename(path)
    return path.read_bytes()
