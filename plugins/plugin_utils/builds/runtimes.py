# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The Python or Node.js of a release: Debian's, or that of conda-forge.

A lock beside the inventory names its packages with their hashes, in conda's explicit format. They become a layer, which
each host stores once, at the path for which it was installed.
"""

from __future__ import annotations

import datetime
import json
import os
import re
import shutil
import sys
import tempfile
import zipfile
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from threading import Lock as Mutex
from typing import Any

from ...module_utils.services import trees
from ...module_utils.services.releases import layer_path
from ..projects.target import NODE, Target
from ..projects.texts import read_text, write_text
from .cache import Cache
from .isolation.sandbox import Sandbox
from .isolation.tool_output import cause
from .python import own_packages, pip
from .python.wheel import Wheel, key_of

TITLES = {"python": "Python", "node": "Node.js"}
PACKAGES = {"python": "python", "node": "nodejs"}
PROGRAMS = {"python": {"python": "python3", "python3": "python3"}, "node": {"node": "node"}}
DEBIAN = {"python": Target.python, "node": NODE.partition(".")[0]}
SUBDIRS = {"x86_64": "linux-64", "aarch64": "linux-aarch64"}
LINE = re.compile(r"https://\S+/(?P<name>[\w.-]+)-(?P<version>[^-/]+)-[^-/]+\.(conda|tar\.bz2)#[0-9a-f]{64}")
BUILT = re.compile(r"(?m)^# built: (\d{4}-\d\d-\d\d)")
HEAD = """\
# {title} {version} from conda-forge. Commit this file. For security updates, delete it and deploy.
# built: {built}
@EXPLICIT
"""
NOT_NEEDED = ("conda-meta", "man", "share/doc", "share/info", "share/man", "share/terminfo", "lib/terminfo")
SYSTEM_CERTIFICATES = "/etc/ssl/certs/ca-certificates.crt"
_WORKING = Mutex()


class RuntimeLockError(Exception):
    """A runtime can't be locked or installed; the message contains the reason and the fix."""


@dataclass(frozen=True)
class Runtime:
    """`name`: python or node. `packages`: the lines of its lock, none for Debian's. `built`: seconds since 1970."""

    name: str
    version: str
    machine: str = ""
    packages: tuple[str, ...] = ()
    built: int = 0

    @property
    def key(self) -> str:
        """The hash by which its layer is known; empty for Debian's."""
        return key_of("runtime", self.packages) if self.packages else ""

    def description(self) -> dict[str, Any]:
        """Return it as the description of a release has it."""
        folder = f"{layer_path(self.key)}/bin" if self.key else "/usr/bin"
        programs = {name: f"{folder}/{file}" for name, file in PROGRAMS[self.name].items()}
        return {"version": self.version, "built": self.built, "layer": self.key, "programs": programs}


def locked(name: str, version: str, machine: str, locks: str, cache: Cache) -> Runtime:
    """Return a runtime; its lock in the folder `locks` is written if it is missing. Raises `RuntimeLockError`."""
    if version == DEBIAN[name]:
        return Runtime(name, version)
    file = Path(locks, f"{name}-{version}-{machine}.lock")
    with _WORKING:
        if not file.exists():
            _lock(name, version, machine, file, cache)
    text = read_text(file)
    lines = [line.strip() for line in text.splitlines() if line.strip() and line.strip()[0] not in "#@"]
    found = [LINE.fullmatch(line) for line in lines]
    own = next((one["version"] for one in found if one and one["name"] == PACKAGES[name]), "")
    day = BUILT.search(text)
    if not all(found) or not own.startswith(f"{version}.") or not day:
        raise RuntimeLockError(
            f"{file} is no lock of {TITLES[name]} {version}. Next: restore it, or delete it to get a new one"
        )
    built = datetime.datetime.fromisoformat(f"{day[1]}T00:00Z")
    return Runtime(name, own, machine, tuple(sorted(lines)), int(built.timestamp()))


def _lock(name: str, version: str, machine: str, file: Path, cache: Cache) -> None:
    what = f"{TITLES[name]} {version} can't be found on conda-forge"
    found = json.loads(
        _conda(cache, what, "solve", SUBDIRS.get(machine, machine), f"{PACKAGES[name]}={version}")
    )
    head = HEAD.format(title=TITLES[name], version=version, built=found[PACKAGES[name]]["built"][:10])
    try:
        file.parent.mkdir(exist_ok=True)
        write_text(file, head + "".join(f"{found[one]['line']}\n" for one in sorted(found)))
    except OSError as error:
        raise RuntimeLockError(f"{file} can't be written: {error.strerror}") from None


def layers(runtime: Runtime, cache: Cache) -> list[Wheel]:
    """Return the layer with a runtime's files; none for Debian's. Raises `RuntimeLockError` and `PipError`."""
    if not runtime.key:
        return []
    with _WORKING:
        return [cache.remembered(runtime.key) or cache.remember(runtime.key, _install(runtime, cache))]


def _install(runtime: Runtime, cache: Cache) -> Wheel:
    what = f"{TITLES[runtime.name]} {runtime.version} can't be downloaded from conda-forge"
    with tempfile.TemporaryDirectory(prefix="tandem-runtime-") as place:
        folder, prefix = Path(place, "root"), str(layer_path(runtime.key))
        _conda(
            cache,
            what,
            "install",
            SUBDIRS[runtime.machine],
            str(folder),
            prefix,
            *runtime.packages,
            writable=[Path(place)],
        )
        for name in NOT_NEEDED:
            shutil.rmtree(folder / name, ignore_errors=True)
        # Debian updates its CAs, and people add their own.
        for path in (folder / "ssl/cert.pem", folder / "ssl/cacert.pem"):
            path.unlink(missing_ok=True)
            path.symlink_to(SYSTEM_CERTIFICATES)
        names = [name for name, _ in trees.walk(folder) if "__pycache__" not in name]
        return cache.add_layer(folder, names, runtime.key)


def _conda(cache: Cache, what: str, *arguments: str, writable: Sequence[Path] = ()) -> str:
    """Run conda.py and return its output. `what`: the start of the message if it fails."""
    lock, sandbox = own_packages.locked("py-rattler"), Sandbox.find()

    def unpack(folder: Path) -> None:
        with tempfile.TemporaryDirectory(prefix="tandem-download-") as place:
            pip.download_backends(lock, Path(place), sandbox)
            with zipfile.ZipFile(next(Path(place).glob("*.whl"))) as wheel:
                wheel.extractall(folder)

    library = cache.tool(key_of(lock.pins[0].line(), os.uname().sysname, os.uname().machine), unpack)
    program = Path(__file__).with_name("conda.py")
    done = sandbox.for_downloads().run(
        [sys.executable, "-P", program, *arguments],
        writable=[cache.folder, *writable],
        readable=[program],
        variables={
            "PYTHONPATH": str(library.absolute()),
            "RATTLER_CACHE_DIR": str(cache.folder.absolute() / "conda"),
        },
    )
    if done.returncode:
        raise RuntimeLockError(f"{what}:\n{cause(done.stderr)}")
    return done.stdout
