# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The folders of a release that the edges serve (`static_files`), as an archive with the paths of their addresses."""

from __future__ import annotations

import tempfile
import zipfile
from collections.abc import Iterator, Mapping
from pathlib import Path, PurePosixPath
from typing import Any

from ....module_utils.services import layers
from ....module_utils.services.releases import LAYER
from ..cache import Cache
from ..python.wheel import Wheel, WheelError
from . import static_sites


def archive(description: Mapping[str, Any], cache: Cache) -> Path:
    """Return where the archive of a release is, or would be."""
    return cache.static(f"files-{description['service']}-{description['id']}")


def pack(description: Mapping[str, Any], cache: Cache) -> None:
    """Write the archive of a release, all of whose wheels are in the cache. Raises `WheelError` for an empty folder."""
    folders: Mapping[str, str] = description.get("static_files", {})
    if not folders or archive(description, cache).exists():
        return
    with tempfile.TemporaryDirectory(prefix="tandem-static-") as place:
        top = Path(place, "files")
        for name, content in _files(description, cache):
            for path, folder in folders.items():
                if name.parent.is_relative_to(folder) and ".." not in name.parts:
                    target = top / path.strip("/") / name.relative_to(folder)
                    target.parent.mkdir(parents=True, exist_ok=True)
                    target.write_bytes(content)
        for path, folder in folders.items():
            if not (top / path.strip("/")).is_dir():
                raise WheelError(
                    f"static_files names {folder}, and the release has no files there. Next: name the folder that "
                    "the build commands write, such as Django's STATIC_ROOT"
                )
        static_sites.pack(top, Path(place, "files.tar"))
        cache.add_static(archive(description, cache).stem, Path(place, "files.tar"))


def _files(description: Mapping[str, Any], cache: Cache) -> Iterator[tuple[PurePosixPath, bytes]]:
    """Return the plain files of a release; of two with the same path, the later one counts."""
    runtimes = {runtime["layer"] for runtime in description.get("runtimes", {}).values()}
    folders = tuple(f"{folder}/" for folder in description["static_files"].values())
    for wheel in (Wheel(**item) for item in description["wheels"] if item["sha256"] not in runtimes):
        if wheel.file != LAYER:
            with zipfile.ZipFile(cache.wheel(wheel)) as packed:
                for name in packed.namelist():
                    if name.startswith(folders) and not name.endswith("/"):
                        yield PurePosixPath(name), packed.read(name)
            continue
        with cache.wheel(wheel).open("rb") as stream, layers.opened(stream) as layer:
            for entry in layers.entries(layer):
                if (
                    entry.kind == "file"
                    and entry.path.startswith(folders)
                    and (file := layer.extractfile(entry.member))
                ):
                    yield PurePosixPath(entry.path), file.read()
