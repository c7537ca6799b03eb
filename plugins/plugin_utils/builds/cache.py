# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The controller's cache of wheels and release descriptions, in the user's cache folder.

    wheels/<sha256>/<file>      every wheel that a release may need, once
    backends/<hash>/            the wheels of a lock of build backends, for the controller's Python
    backends/<hash>-<hash>/     a virtual environment with those that a project requires
    built/<hash>.json           which wheel was built from a project folder with this content
    left-out/<hash>.json        the files of the project that this wheel does not have
    static/<hash>.tar           the static files that were made with that wheel, where there are any
    releases/<service>-<id>.json  descriptions of releases; all their wheels exist, except those that hosts build
    builds/<service>-<id>.json  how a host builds these, whose hashes are those of their inputs
    tools/<sha256>/             programs that the controller runs

Files are put in place in one step, so that two runs at once (or one that was killed) harm nothing.
"""

from __future__ import annotations

import json
import os
import shutil
import tarfile
import tempfile
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from pathlib import Path
from threading import get_ident
from typing import Any

from packaging.utils import parse_wheel_filename

from ...module_utils.services import trees
from ...module_utils.services.releases import LAYER
from ..controller.user_cache import user_cache
from ..projects.target import Target
from .python.wheel import Wheel, digest_of, identify


def default_folder() -> Path:
    """Return the folder for releases in the user's cache."""
    return user_cache() / "releases"


class Cache:
    """Wheels and descriptions under one folder."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def wheel(self, wheel: Wheel) -> Path:
        """Return where a wheel is, or would be."""
        return self.folder / "wheels" / wheel.sha256 / wheel.file

    def find_wheel(self, digests: Iterable[str], target: Target) -> Wheel | None:
        """Return a cached wheel with one of these sha256 hashes that runs on the hosts."""
        for digest in sorted(digests):
            for path in sorted((self.folder / "wheels" / digest).glob("*.whl")):
                if target.fits(path.name):
                    name, version, _, _ = parse_wheel_filename(path.name)
                    return Wheel(name, str(version), path.name, digest)
        return None

    def add_wheel(self, path: Path) -> Wheel:
        """Move a wheel file into the cache."""
        return self.add(identify(path), path)

    def add(self, wheel: Wheel, path: Path) -> Wheel:
        """Move a file into the cache, as this wheel or layer."""
        target = self.wheel(wheel)
        target.parent.mkdir(parents=True, exist_ok=True)
        temporary = target.parent / f".{os.getpid()}-{get_ident()}"
        shutil.move(path, temporary)
        temporary.replace(target)
        return wheel

    def add_layer(self, folder: Path, names: Iterable[str], key: str = "") -> Wheel:
        """Pack files of a folder as a layer. `key`: the hash that it is known by, instead of that of its content."""
        with tempfile.TemporaryDirectory(prefix="tandem-layer-") as place:
            file = Path(place, LAYER)
            size = trees.pack(folder, names, file)
            return self.add(Wheel(LAYER, str(size), LAYER, key or digest_of(file)), file)

    def remembered(self, key: str) -> Wheel | None:
        """Return the wheel or layer that was made from inputs with this hash, if it is still there."""
        known = self.read("built", key)
        return Wheel(**known) if known and self.wheel(Wheel(**known)).exists() else None

    def remember(self, key: str, wheel: Wheel) -> Wheel:
        """Record which wheel or layer was made from inputs with this hash."""
        self.write("built", key, wheel.as_dict())
        return wheel

    def tool(self, key: str, unpack: Callable[[Path], object]) -> Path:
        """Return the folder of a program; if it is missing, `unpack` writes its files into an empty one."""
        target = self.folder / "tools" / key
        if not target.exists():
            target.parent.mkdir(parents=True, exist_ok=True)
            with tempfile.TemporaryDirectory(prefix=".new-", dir=target.parent) as place:
                Path(place, key).mkdir()
                unpack(Path(place, key))
                with suppress(OSError):  # another run was faster
                    Path(place, key).rename(target)
        return target

    def static(self, digest: str) -> Path:
        """Return where the static files of a project with this hash are, or would be."""
        return self.folder / "static" / f"{digest}.tar"

    def add_static(self, digest: str, archive: Path) -> None:
        """Copy an archive of static files into the cache, in one step."""
        target = self.static(digest)
        target.parent.mkdir(parents=True, exist_ok=True)
        temporary = target.parent / f".{os.getpid()}-{target.name}"
        temporary.write_bytes(archive.read_bytes())
        temporary.replace(target)

    def backends(self, key: str) -> Path:
        """Return where the wheels of a lock of build backends are, or would be."""
        return self.folder / "backends" / key

    def read(self, kind: str, key: str) -> Any:
        """Return a stored description, or None."""
        try:
            return json.loads(self.description(kind, key).read_text(encoding="utf-8"))
        except (FileNotFoundError, ValueError):
            return None

    def write(self, kind: str, key: str, value: Any) -> Path:
        """Store a description in one step and return its path."""
        target = self.description(kind, key)
        target.parent.mkdir(parents=True, exist_ok=True)
        descriptor, temporary = tempfile.mkstemp(dir=target.parent, prefix=".new-")
        with os.fdopen(descriptor, "w", encoding="utf-8") as stream:
            json.dump(value, stream, indent=1, sort_keys=True)
        Path(temporary).replace(target)
        return target

    def keep(self, description: Mapping[str, Any]) -> dict[str, Any]:
        """Store the description of a release that hosts have, and return the release as if it was built now.

        Its static files are on the edges, so it is returned without them.
        """
        key = f"{description['service']}-{description['id']}"
        return {
            "id": description["id"],
            "archive": str(self.write("releases", key, description)),
            "static": "",
            "has_files": "static_files" in description,
            "packages": description.get("packages", []),
        }

    def description(self, kind: str, key: str) -> Path:
        """Return where a description is, or would be; kinds: built, releases."""
        return self.folder / kind / f"{key}.json"


def bundle(cache: Cache, names: Iterable[str], file: Path) -> None:
    """Write a tar archive of wheels, named `<sha256>/<file>`; uncompressed, because wheels are."""
    with tarfile.open(file, "w", format=tarfile.PAX_FORMAT) as archive:
        for name in sorted(names):
            archive.add(cache.folder / "wheels" / name, arcname=name)
