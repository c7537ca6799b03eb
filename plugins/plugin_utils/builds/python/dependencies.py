# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The locked packages of Python apps: wheels, and for packages without one the source archives that hosts build."""

from __future__ import annotations

import tempfile
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path
from threading import Lock as Mutex

from packaging.utils import parse_sdist_filename

from ...projects.requirements_lock import Lock, Pin
from ...projects.target import Target
from ..cache import Cache
from ..isolation.sandbox import Sandbox
from . import backend, own_packages, pip, sdists
from .wheel import Metadata, Wheel, WheelError, digest_of, key_of

# Debian's packages that these need: to be built, and to run.
LIBRARIES = {
    "psycopg2": (["libpq-dev"], ["libpq5"]),
    "psycopg-c": (["libpq-dev"], ["libpq5"]),
    "psycopg": ([], ["libpq5"]),
}
SERVERS = {"uwsgi": "uwsgi", "mod-wsgi": "mod_wsgi-express"}  # with their programs
COMPILERS = ("gcc", "g++", "libc6-dev", "make", "pkgconf")


@dataclass(frozen=True)
class Source:
    """A wheel that a host builds: from `archive`, with the wheels `backends` and the Debian packages `packages`."""

    wheel: Wheel
    metadata: Metadata
    archive: Wheel
    backends: tuple[Wheel, ...]
    packages: tuple[str, ...]


def is_unused_server(name: str, programs: Collection[str]) -> bool:
    """Return whether a package is a server that none of a service's programs is."""
    return name in SERVERS and SERVERS[name] not in programs


def debian_packages(names: Iterable[str]) -> list[str]:
    """Return the Debian packages that these packages for Python need to run."""
    listed = set(names)
    listed -= {"psycopg"} if "psycopg-binary" in listed else set()
    return sorted({package for name in listed & LIBRARIES.keys() for package in LIBRARIES[name][1]})


class Dependencies:
    """Downloads packages into the cache, each once. Methods raise `PipError` and `WheelError`."""

    def __init__(self, cache: Cache, sandbox: Sandbox) -> None:
        self.cache = cache
        self.sandbox = sandbox
        self._preparing = Mutex()

    def fetch(self, locks: Iterable[Lock], target: Target) -> None:
        """Download what is locked and not in the cache yet: one call of pip, unless versions differ."""
        listed = list(locks)
        options = list(dict.fromkeys(line for lock in listed for line in lock.options))
        wanted = {pin.line(): pin for lock in listed for pin in lock.pins}
        todo = [
            pin for pin in wanted.values() if not self.wheel(pin, target) and not self._is_source(pin, target)
        ]
        while todo:
            # pip takes one version of a package per call.
            now = {pin.name: pin for pin in reversed(todo)}
            lines = [*options, *(pin.line() for pin in now.values())]
            try:
                self._download(lines, target, ["--no-deps", "--require-hashes"])
                todo = [pin for pin in todo if now[pin.name] is not pin]
            except pip.PipError as error:
                lacking = now.get(pip.without_wheel(str(error)))
                if lacking is None:
                    raise
                self._fetch_source(lacking, options, target, error)
                todo.remove(lacking)

    def wheel(self, pin: Pin, target: Target) -> Wheel | None:
        """Return the downloaded wheel of a package, if it has one."""
        return self.cache.find_wheel(pin.hashes, target)

    def source(self, pin: Pin, options: Sequence[str], target: Target, runtime: str) -> Source:
        """Return how a host builds a package without a wheel. `runtime`: the key of its Python, empty for Debian's."""
        archive = self.cache.remembered(self._source_key(pin, target))
        if archive is None:
            raise WheelError(
                f"{pin.requirement} was downloaded but is not of the version or hash that is locked"
            )
        sdist = sdists.read(self.cache.wheel(archive))
        key = key_of(self.sandbox.key(archive.sha256), target.python, target.machine, runtime)
        file = f"{pin.name.replace('-', '_')}-{archive.version}-{target.abi}-{target.abi}-linux_{target.machine}.whl"
        compilers = [*COMPILERS, *(() if runtime else ("python3-dev",))] if sdist.is_compiled else []
        with self._preparing:
            backends = self._backends(sdist.backends, options, target)
        packages = (*compilers, *LIBRARIES.get(pin.name, ([], []))[0])
        return Source(
            Wheel(pin.name, archive.version, file, key), sdist.metadata, archive, backends, packages
        )

    def _backends(self, wanted: Sequence[str], options: Sequence[str], target: Target) -> tuple[Wheel, ...]:
        """Return pip and what a build asks for: the locked backends if they suffice, else also the newest that fit."""
        common = backend.common_lock(target)
        lock = Lock((*own_packages.locked("pip").pins, *common.pins), tuple(options))
        self.fetch([lock], target)
        found = [wheel for pin in lock.pins if (wheel := self.wheel(pin, target))]
        if not backend.lacking(common, wanted, target):
            return tuple(found)
        key = self.sandbox.key(key_of("backends", wanted, options, target.python, target.machine))
        further = [Wheel(**wheel) for wheel in self.cache.read("built", key) or ()]
        if not further or not all(self.cache.wheel(wheel).exists() for wheel in further):
            further = self._download([*options, *backend.needed(wanted, target)], target, [])
            self.cache.write("built", key, [wheel.as_dict() for wheel in further])
        return tuple(dict.fromkeys([*found, *further]))

    def _download(self, lines: Sequence[str], target: Target, options: Sequence[str]) -> list[Wheel]:
        with tempfile.TemporaryDirectory(prefix="tandem-download-") as place:
            pip.download("\n".join(lines), Path(place), target, options, self.sandbox)
            return [self.cache.add_wheel(path) for path in sorted(Path(place).glob("*.whl"))]

    def _source_key(self, pin: Pin, target: Target) -> str:
        return key_of("source", pin.line(), target.python, target.machine)

    def _is_source(self, pin: Pin, target: Target) -> bool:
        return self.cache.remembered(self._source_key(pin, target)) is not None

    def _fetch_source(self, pin: Pin, options: Sequence[str], target: Target, error: pip.PipError) -> None:
        lacking = f"{error}\n{pin.requirement} has no wheel for Python {target.python} on {target.machine}"
        with tempfile.TemporaryDirectory(prefix="tandem-download-") as place:
            try:
                path = pip.download_source(pin, options, Path(place), self.sandbox)
            except pip.PipError as other:
                raise pip.PipError(f"{lacking}, and its source code can't be downloaded: {other}") from None
            if path is None:
                raise pip.PipError(
                    f"{lacking}, and no source archive with a hash of the lock. Next: lock the packages again, without "
                    "--only-binary; or choose another version of it, or of `python`"
                )
            version = str(parse_sdist_filename(path.name)[1])
            archive = self.cache.add(Wheel(pin.name, version, path.name, digest_of(path)), path)
        self.cache.remember(self._source_key(pin, target), archive)
