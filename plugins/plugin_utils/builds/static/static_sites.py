# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Static sites: the files of a folder, or what `npm run build` writes, as an archive for the edges. No process runs."""

from __future__ import annotations

import hashlib
import tarfile
from pathlib import Path

from ...projects.layout import NODE_LOCKS, START_PAGE, build_script
from ...projects.texts import read_text
from ..cache import Cache
from ..isolation.sandbox import Sandbox
from ..node import assets
from ..node.node_projects import PNPM_LOCK, NodeProject

# Where site generators and bundlers write, the likeliest first.
OUTPUTS = (
    *("dist", "build", "out", "_site", "public", "www"),
    *("build/client", ".output/public", ".vitepress/dist", "docs/.vitepress/dist"),
)


class SiteError(Exception):
    """A site can't be built; the message contains the problem and the fix."""


def build(folder: Path, cache: Cache, sandbox: Sandbox) -> Path:
    """Build a site in a copy of its folder, and return the folder with its pages. Raises `NpmError`, `SiteError`."""
    package = folder / "package.json"
    is_built = bool(build_script(read_text(package)))
    if is_built and [name for name in NODE_LOCKS if (folder / name).exists()] == [PNPM_LOCK]:
        NodeProject.read(folder, [PNPM_LOCK]).build_here(cache, sandbox)
    elif is_built:
        assets.build(folder, sandbox)
    places = [folder / name for name in OUTPUTS] if is_built else [folder]
    found = next((place for place in places if (place / START_PAGE).is_file()), None)
    if found is None and is_built:
        # Angular's are in a folder with the name of the project.
        inner = [
            path.parent for end in ("*", "*/browser") for path in folder.glob(f"dist/{end}/{START_PAGE}")
        ]
        found = inner[0] if len(inner) == 1 else None
    if found is None:
        where = (
            f"npm run build has left no {START_PAGE} in {', '.join(OUTPUTS)}"
            if is_built
            else f"there is no {START_PAGE}"
        )
        raise SiteError(f"{where}. Next: name the folder of the site, or let the build write it there")
    if not found.resolve().is_relative_to(folder.resolve()):
        raise SiteError(
            f"{found.relative_to(folder)} is a link out of the site. Next: replace it with the folder"
        )
    return found


def pack(folder: Path, archive: Path) -> None:
    """Write all files except hidden ones into a tar archive; two builds of the same files give the same bytes.

    The time of a file depends on its content: web servers tell browsers by time and size whether a page has changed.
    """
    with tarfile.open(archive, "w", format=tarfile.PAX_FORMAT) as stream:
        for path in sorted(folder.rglob("*")):
            name = path.relative_to(folder)
            if any(part.startswith(".") for part in name.parts) or not path.is_file():
                continue
            if not path.resolve().is_relative_to(folder.resolve()):
                raise SiteError(f"{name} is a link out of the site. Next: replace it with the file")
            content = path.read_bytes()
            entry = tarfile.TarInfo(name.as_posix())
            entry.size = len(content)
            entry.mtime = assets.MODIFIED + int(hashlib.sha256(content).hexdigest()[:7], 16)
            with path.open("rb") as file:
                stream.addfile(entry, file)
