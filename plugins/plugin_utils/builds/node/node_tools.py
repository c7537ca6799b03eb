# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""npm and pnpm in locked versions: for the build commands on hosts, and pnpm for the controller."""

from __future__ import annotations

import base64
import hashlib
import platform
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ....module_utils.services import layers
from ....module_utils.services.releases import LAYER, layer_path
from ..cache import Cache
from ..isolation.sandbox import Sandbox
from ..programs import NODE_MACHINES
from ..python.wheel import Wheel, digest_of, key_of
from . import npm

# The values are `dist.integrity` of `npm view NAME@VERSION`. npm 10 and pnpm 10 run on Debian's Node.js.
NPM = (
    "npm@10.9.11",
    "PakPh1DVnNuaxWehZ9dDQcvBAmpJq7knHiDWKGSxT58V11cDVCZzLh2N+pjMUaT2aKbjzfpbgtc8MXMegN7IjA==",
)
PNPM_10 = (
    "pnpm@10.34.10",
    "0/VP2B0ZRYbSINWus5ieYnqjzQrYomFiuuKkpuCkF41emQVtjTP2MDSwYz2pQsf1n4Q7q6Nxapg3qCbJqqAeSg==",
)
PNPM_12 = "@pnpm/exe.{system}@12.30.1"
PNPM_12_HASHES = {
    "linux-x64": "WMPwIwsKex7d1yHcJt+cbaDV3cgqG26kVf3+0D4lk0UbjdPwi2OpTh2lj7XaeC9yLvcY4ymwwDaK6P+TLrP5aQ==",
    "linux-arm64": "3SiAKy6D4+Fs7jy3xNIdL1bt1Ag9DD8K5FGBhEV5ouMZXJ8XBcBEdqZrdypwoU3r58m/nd9qy9pRkaMwnapeRg==",
    "darwin-x64": "Fo0assAvE6GwhIs1T5G85y66SEpJnZlSxKMvE1FhF7HZK8SI+jP17iZZ1iBSJerhrG3sRbmXAdxPADRWVfXDzg==",
    "darwin-arm64": "rnNTOxN6qZ+RfaJ6Dzz9DYBJ+RAL5vsnpOQMhUMZEreDoi1HRQrGKTQkPSFh9heSIOpsDEULIe0pejVuWx1kBA==",
}
UNPACKED = 5  # times the size of an archive


@dataclass(frozen=True)
class Tool:
    """A package of npm's registry, its SHA-512 in Base64, and the paths of its programs by name."""

    spec: str
    integrity: str
    programs: dict[str, str]

    def layer(self, cache: Cache) -> Wheel:
        """Return its archive, which is a layer. Raises `NpmError`."""
        key = key_of("npm", self.spec, self.integrity)
        if known := cache.remembered(key):
            return known
        with tempfile.TemporaryDirectory(prefix="tandem-download-") as place:
            npm.download(Path(place), Sandbox.find(), ["pack", self.spec, "--ignore-scripts"])
            (file,) = Path(place).glob("*.tgz")
            if base64.b64encode(hashlib.sha512(file.read_bytes()).digest()).decode() != self.integrity:
                raise npm.NpmError(f"the registry's {self.spec} does not have the hash that Tandem knows")
            wheel = Wheel(LAYER, str(file.stat().st_size * UNPACKED), LAYER, digest_of(file))
            return cache.remember(key, cache.add(wheel, file))

    def description(self, cache: Cache) -> dict[str, Any]:
        """Return it as a runtime in the description of a release. Raises `NpmError`."""
        key = self.layer(cache).sha256
        programs = {name: f"{layer_path(key)}/package/{path}" for name, path in self.programs.items()}
        return {"layer": key, "programs": programs}

    def program(self, name: str, cache: Cache) -> Path:
        """Return the path of one of its programs on the controller. Raises `NpmError`."""
        layer = self.layer(cache)

        def unpack(folder: Path) -> None:
            with cache.wheel(layer).open("rb") as stream:
                layers.unpack(stream, folder)

        return cache.tool(layer.sha256, unpack) / "package" / self.programs[name]


def of_npm() -> Tool:
    """Return npm, with the program that compiles native modules."""
    gyp = "node_modules/node-gyp/bin/node-gyp.js"
    return Tool(*NPM, {"npm": "bin/npm-cli.js", "npx": "bin/npx-cli.js", "node-gyp": gyp})


def of_pnpm(major: int, machine: str = "") -> Tool:
    """Return the pnpm for projects of a major version: for hosts with this machine, or else for the controller."""
    if major <= 10:
        return Tool(*PNPM_10, {"pnpm": "bin/pnpm.cjs"})
    system, machine = ("linux", machine) if machine else (platform.system().lower(), platform.machine())
    name = f"{system}-{NODE_MACHINES.get(machine, machine)}"
    if name not in PNPM_12_HASHES:
        raise npm.NpmError(
            f"Tandem has no pnpm {major} for {name}. Next: use an image (docs/how-to/images.md)"
        )
    return Tool(PNPM_12.format(system=name), PNPM_12_HASHES[name], {"pnpm": "pnpm"})
