# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Resolve and install packages of conda-forge. A program of its own, because py-rattler is downloaded only for it.

Usage: `conda.py solve SUBDIR SPEC` prints the packages as JSON; `conda.py install SUBDIR FOLDER PREFIX URL#SHA256...`
writes them into FOLDER, for their later place PREFIX. No script of a package runs.
"""

# mypy: disable-error-code="import-not-found"

from __future__ import annotations

import asyncio
import json
import sys
import tempfile
from typing import Any

CHANNEL = "https://conda.anaconda.org/conda-forge"
DEBIAN = {"__glibc": "2.41", "__linux": "6.12", "__unix": "0"}


async def solve(rattler: Any, subdir: str, spec: str) -> None:
    """Print the address, hash and time of each package that a specification needs."""
    system = [
        rattler.GenericVirtualPackage(
            rattler.PackageName(name), rattler.Version(version), rattler.BuildString("0")
        )
        for name, version in DEBIAN.items()
    ]
    records = await rattler.solve([CHANNEL], [spec], platforms=[subdir, "noarch"], virtual_packages=system)
    found = {
        record.name.normalized: {
            "line": f"{record.url}#{record.sha256.hex()}",
            "built": str(record.timestamp),
        }
        for record in records
    }
    json.dump(found, sys.stdout)


async def install(rattler: Any, subdir: str, folder: str, prefix: str, *lines: str) -> None:
    """Install packages, each only if it has its hash."""
    records = []
    for line in lines:
        url, _, digest = line.partition("#")
        *_, own_subdir, file = url.split("/")
        name, version, build = file.removesuffix(".conda").removesuffix(".tar.bz2").rsplit("-", 2)
        package = rattler.PackageRecord(
            name, version, rattler.BuildString(build), 0, own_subdir, sha256=bytes.fromhex(digest)
        )
        records.append(rattler.RepoDataRecord(package, file, url, CHANNEL))
    with tempfile.TemporaryDirectory(prefix="tandem-conda-") as downloads:
        await rattler.install(
            records,
            folder,
            cache_dir=downloads,
            platform=rattler.Subdir(subdir),
            execute_link_scripts=False,
            show_progress=False,
            alternative_target_prefix=prefix,
        )


if __name__ == "__main__":
    import rattler

    if sys.argv[1] == "solve":
        asyncio.run(solve(rattler, *sys.argv[2:]))
    else:
        asyncio.run(install(rattler, *sys.argv[2:]))
