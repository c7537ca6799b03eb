# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Installed and missing releases on a host, and their installation. Knows nothing of Ansible.

    <root>/wheels/<name>-<version>-<hash>/            every wheel unpacked and compiled once
    <root>/wheels/layer-<hash>/root/                  every layer, unpacked once: of an image, of an app, or a runtime
    <root>/services/<service>/releases/<id>/site/     hard links to the files of its wheels and layers
                                            /bin/     console scripts, programs of the app, and those of its runtime
                                            /root/    instead of both: the file system of its image, in the same way
                                            /RELEASE  its description

A release is complete in itself (its files stay when an unpacked wheel is removed), except for its runtime, and shares
disk and memory with the others. A name under `wheels` or `releases` exists only when all below it is complete and
on disk.
"""

from __future__ import annotations

import glob
import json
import os
import platform
import shlex
import shutil
import stat
import subprocess
import sys
import tarfile
import zipfile
from collections.abc import Iterable, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import IO, Any

from . import layers, trees

ROOT = Path("/opt/tandem")
HASH_LENGTH = 12
LAYER = "layer"  # the file's name of every layer
SPARE_BYTES = 512 * 1024**2  # stay free on a host
COMPILE_JOBS = 2
COMPILED = ".compiled-for-"  # and the version of Python: a file in an unpacked wheel
FORMAT = 2  # of the file RELEASE
SCRIPT = """#!{interpreter}
import sys

sys.path.insert(0, {site!r})
from {module} import {first}

sys.exit({function}())
"""
DEBIAN_PYTHON = "/usr/bin/python3"
# Scripts of npm's packages look for their files beside the path by which they were started, so a link does not do.
WRAPPER = '#!/bin/sh\nexec {path} "$@"\n'


class InstallError(Exception):
    """A release can't be installed; the message contains the reason and the fix."""


@dataclass(frozen=True)
class Wheel:
    """A wheel as a release's description names it. A layer of an image is one, too, with the name `LAYER`."""

    name: str
    version: str
    file: str
    sha256: str

    @property
    def key(self) -> str:
        """The folder's name of the unpacked wheel."""
        if self.is_layer:
            return f"layer-{self.sha256}"
        return f"{self.name}-{self.version}-{self.sha256[:HASH_LENGTH]}"

    @property
    def is_layer(self) -> bool:
        """Whether it is a layer of an image; its version is the number of its bytes when it is unpacked."""
        return self.file == LAYER


@dataclass(frozen=True)
class Release:
    """A release's description from the controller.

    `programs`: paths below `site` by name, for apps that are no Python packages. `image`: the settings of a container
    image, whose layers are `wheels`, the lowest first. `runtimes`: each with the hash of its `layer`, which is among
    the wheels (empty for Debian's), and the paths of its `programs`. `mount_points`: folders below `site`. `packages`:
    of Debian. `static_files`: folders below `site` by the paths of their addresses.
    """

    service: str
    id: str
    python: str
    machine: str
    wheels: tuple[Wheel, ...]
    scripts: dict[str, str]
    programs: dict[str, str] | None = None
    image: dict[str, Any] | None = None
    runtimes: dict[str, dict[str, Any]] | None = None
    mount_points: list[str] | None = None
    packages: list[str] | None = None
    static_files: dict[str, str] | None = None

    @staticmethod
    def read(description: dict[str, Any]) -> Release:
        """Read a description; unknown keys are an error of the caller."""
        wheels = tuple(Wheel(**wheel) for wheel in description["wheels"])
        return Release(
            **{key: value for key, value in description.items() if key != "format"} | {"wheels": wheels}
        )

    def path(self, root: Path) -> Path:
        """Return where it is, or would be."""
        return root / "services" / self.service / "releases" / self.id

    @property
    def runtime_layers(self) -> set[str]:
        """The hashes of the layers that are used where they are unpacked."""
        return {runtime["layer"] for runtime in (self.runtimes or {}).values()} - {""}

    @property
    def interpreter(self) -> str:
        """The path of its Python."""
        own = (self.runtimes or {}).get("python")
        return str(own["programs"]["python3"]) if own else DEBIAN_PYTHON


def layer_path(digest: str, root: Path = ROOT) -> Path:
    """Return the folder with the files of a layer."""
    return root / "wheels" / f"layer-{digest}" / "root"


def missing_releases(releases: Iterable[Release], root: Path = ROOT) -> list[Release]:
    """Return the releases that are not installed."""
    return [release for release in releases if not (release.path(root) / "RELEASE").exists()]


def missing_wheels(releases: Iterable[Release], root: Path = ROOT) -> list[Wheel]:
    """Return the wheels that are not unpacked yet, each once."""
    wheels = {wheel.key: wheel for release in releases for wheel in release.wheels}
    return [wheel for key, wheel in wheels.items() if not (root / "wheels" / key).exists()]


def require_python(releases: Iterable[Release]) -> None:
    """Raise `InstallError` when the host's Python or machine is not the one that a release was made for."""
    here = f"{sys.version_info.major}.{sys.version_info.minor}", platform.machine()
    for release in releases:
        if (release.python if release.interpreter == DEBIAN_PYTHON else here[0], release.machine) != here:
            raise InstallError(
                f"{release.service}: the release is made for Python {release.python} on {release.machine}, "
                f"/usr/bin/python3 is {here[0]} on {here[1]}. Next: use Debian 13 hosts with the same processors"
            )


def install(releases: Sequence[Release], bundle: Path, root: Path = ROOT) -> None:
    """Install releases; `bundle` is a tar archive of the wheel files that are missing.

    Raises `InstallError`. Releases appear only after all their files are written to disk.
    """
    unpack(missing_wheels(releases, root), bundle, root)
    assembled = [(assemble(release, root), release.path(root)) for release in releases]
    _sync(root)
    for folder, target in assembled:
        _rename(folder, target)


def unpack(wheels: Sequence[Wheel], bundle: Path, root: Path = ROOT) -> None:
    """Unpack wheels and layers from a tar archive of their files. Raises `InstallError`."""
    os.umask(0o022)
    _require_space(wheels, root)
    with tarfile.open(bundle) as archive:
        unpacked = [_unpack(wheel, archive, root) for wheel in wheels]
    if unpacked:
        _sync(root)
    for folder, wheel in zip(unpacked, wheels, strict=True):
        _rename(folder, root / "wheels" / wheel.key)


def _require_space(wheels: Iterable[Wheel], root: Path) -> None:
    """Refuse layers for which the disk has no space."""
    needed = sum(int(wheel.version) for wheel in wheels if wheel.is_layer)
    free = shutil.disk_usage(next(path for path in (root, *root.parents) if path.exists())).free
    if needed and free < needed + SPARE_BYTES:
        raise InstallError(
            f"The releases need {needed // 1024**2} MiB in {root}, where {free // 1024**2} MiB are free "
            f"and {SPARE_BYTES // 1024**2} MiB must stay free. "
            "Next: make space (tandem docs disk-space), or make them smaller"
        )


def _fresh(target: Path) -> Path:
    """Return an empty folder beside a target, free of what an interrupted run left."""
    folder = target.parent / f".new-{target.name}"
    if folder.exists():
        shutil.rmtree(folder)
    folder.mkdir(parents=True)
    return folder


def _rename(folder: Path, target: Path) -> None:
    if target.exists():
        shutil.rmtree(target)
    folder.rename(target)
    descriptor = os.open(target.parent, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def _sync(root: Path) -> None:
    subprocess.run(["sync", "--file-system", str(root)], check=True)


def _unpack(wheel: Wheel, bundle: tarfile.TarFile, root: Path) -> Path:
    folder = _fresh(root / "wheels" / wheel.key)
    try:
        stream = bundle.extractfile(f"{wheel.sha256}/{wheel.file}")
    except KeyError:
        stream = None
    if stream is None:
        raise InstallError(f"{wheel.file} did not arrive on the host. Next: run again")
    if wheel.is_layer:
        with stream:
            _unpack_layer(stream, folder)
        return folder
    with stream, zipfile.ZipFile(stream) as archive:
        for member in archive.infolist():
            name = _place(member.filename)
            if name is None or member.is_dir():
                continue
            target = folder / name
            target.parent.mkdir(parents=True, exist_ok=True)
            target.write_bytes(archive.read(member))
            if (member.external_attr >> 16) & stat.S_IXUSR:
                target.chmod(0o755)
    return folder


def _unpack_layer(stream: IO[bytes], folder: Path) -> None:
    (folder / "root").mkdir()
    # Each release has a link to this file, so that it tells whether one uses the layer.
    (folder / LAYER).touch()
    try:
        layers.unpack(stream, folder / "root")
    except layers.LayerError as error:
        raise InstallError(f"a layer can't be unpacked: {error}") from None


def _place(name: str) -> str | None:
    """Return where a wheel's member goes, relative to its folder, or None for what no service needs.

    Source: the binary distribution format; `<name>.data/<key>/` is for other places than site-packages.
    """
    parts = name.split("/")
    if name.startswith("/") or ".." in parts:
        raise InstallError(f"a wheel has a member outside its folder: {name}")
    if not parts[0].endswith(".data"):
        return name
    if parts[1] in ("purelib", "platlib"):
        return "/".join(parts[2:])
    # Kept beside the packages; _assemble puts them into bin.
    return "/".join([".scripts", *parts[2:]]) if parts[1] == "scripts" else None


def _compile(release: Release, root: Path) -> None:
    """Compile to bytecode once for each Python: services can't write, and would else compile at every start.

    A module that does not compile (a template, code for other versions) is no error: importing it would be.
    """
    folders = [root / "wheels" / wheel.key for wheel in release.wheels if not wheel.is_layer]
    is_own = release.interpreter != DEBIAN_PYTHON
    if is_own:
        folders.append(Path(release.interpreter).parents[1] / "lib" / f"python{release.python}")
    todo = [folder for folder in folders if not (folder / f"{COMPILED}{release.python}").exists()]
    if not todo:
        return
    # The files never change in place, so that Python need not compare times: unchecked-hash.
    options = ["-q", "-q", "-f", "-j", str(COMPILE_JOBS), "--invalidation-mode", "unchecked-hash"]
    python = release.interpreter if is_own else sys.executable
    subprocess.run([python, "-I", "-m", "compileall", *options, *map(str, todo)], check=False)
    _sync(root)
    for folder in todo:
        (folder / f"{COMPILED}{release.python}").touch()


def assemble(release: Release, root: Path = ROOT) -> Path:
    """Make a release from its unpacked wheels, and return its folder, which does not have its name yet."""
    folder = _fresh(release.path(root))
    if release.image is not None:
        _assemble_image(release, folder, root)
        return folder
    _compile(release, root)
    site = folder / "site"
    site.mkdir()
    for wheel in release.wheels:
        if not wheel.is_layer:
            _link_tree(root / "wheels" / wheel.key, site)
    _write_programs(release, folder, root)
    # Layers can have links, so nothing else is written into `site` after them.
    for wheel in (wheel for wheel in release.wheels if wheel.is_layer):
        _use_layer(wheel, folder, root)
        if wheel.sha256 not in release.runtime_layers:
            layers.merge(layer_path(wheel.sha256, root), site)
            _forget_bytecode(layer_path(wheel.sha256, root), site)
    for name in release.mount_points or ():
        layers.folders(site, name)
    _describe(release, folder)
    return folder


def _write_programs(release: Release, folder: Path, root: Path) -> None:
    """Fill the folder `bin`."""
    programs, scripts = folder / "bin", folder / "site" / ".scripts"
    programs.mkdir()
    final = release.path(root)
    interpreter = (
        f"{final}/bin/python3 -s" if release.interpreter != DEBIAN_PYTHON else f"{DEBIAN_PYTHON} -Ps"
    )
    if scripts.is_dir():
        # Not the bytecode beside scripts that are named as modules.
        for script in sorted(path for path in scripts.iterdir() if path.is_file()):
            _write_program(programs / script.name, _own_interpreter(script.read_bytes(), interpreter))
        shutil.rmtree(scripts)
    for name, point in release.scripts.items():
        module, function = point.split(":")
        names = {"module": module, "first": function.split(".")[0], "function": function}
        text = SCRIPT.format(interpreter=interpreter, site=str(final / "site"), **names)
        _write_program(programs / name, text.encode())
    for name, path in (release.programs or {}).items():
        if release.runtimes:
            _write_program(programs / name, WRAPPER.format(path=shlex.quote(f"{final}/site/{path}")).encode())
        else:
            (programs / name).symlink_to(f"../site/{path}")
    for runtime in (release.runtimes or {}).values():
        for name, path in runtime["programs"].items():
            (programs / name).unlink(missing_ok=True)
            (programs / name).symlink_to(path)


def _use_layer(wheel: Wheel, folder: Path, root: Path) -> None:
    """Record that a release needs a layer."""
    (folder / "layers").mkdir(exist_ok=True)
    if not (folder / "layers" / wheel.sha256).exists():
        os.link(root / "wheels" / wheel.key / LAYER, folder / "layers" / wheel.sha256)


def _forget_bytecode(layer: Path, site: Path) -> None:
    """Remove the bytecode of the modules that a layer has replaced, which Python would use without a check."""
    for name, _ in trees.walk(layer):
        cache = (site / name).with_name("__pycache__")
        if name.endswith(".py") and not cache.is_symlink():
            for path in cache.glob(f"{glob.escape(Path(name).stem)}.*.pyc"):
                path.unlink()


def _assemble_image(release: Release, folder: Path, root: Path) -> None:
    layers.link_host(root / "host")
    (folder / "root").mkdir()
    for wheel in release.wheels:
        layers.merge(layer_path(wheel.sha256, root), folder / "root")
        _use_layer(wheel, folder, root)
    layers.complete(folder / "root")
    _describe(release, folder)


def _describe(release: Release, folder: Path) -> None:
    description = {key: value for key, value in asdict(release).items() if value is not None}
    # Earlier versions wrote `programs` for all releases.
    description["format"] = FORMAT
    (folder / "RELEASE").write_text(json.dumps(description, indent=1, sort_keys=True), encoding="utf-8")


def _own_interpreter(content: bytes, interpreter: str) -> bytes:
    """Replace the placeholder that wheels carry as a Python script's first line."""
    first, newline, rest = content.partition(b"\n")
    return f"#!{interpreter}".encode() + newline + rest if first.startswith(b"#!python") else content


def _write_program(path: Path, content: bytes) -> None:
    path.unlink(missing_ok=True)
    path.write_bytes(content)
    path.chmod(0o755)


def _link_tree(source: Path, target: Path) -> None:
    for place, _, names in os.walk(source):
        folder = target / Path(place).relative_to(source)
        folder.mkdir(parents=True, exist_ok=True)
        for name in (name for name in names if not name.startswith(COMPILED)):
            # Two wheels may bring the same file of a shared package; the later one wins, as with pip.
            (folder / name).unlink(missing_ok=True)
            os.link(Path(place) / name, folder / name)


def installed(service: str, root: Path = ROOT) -> list[str]:
    """Return the ids of a service's installed releases, the newest first."""
    found = (root / "services" / service / "releases").glob("[!.]*/RELEASE")
    return [
        path.parent.name for path in sorted(found, key=lambda path: path.stat().st_mtime_ns, reverse=True)
    ]


def superfluous(service: str, used: set[str], keep: int, root: Path = ROOT) -> list[Path]:
    """Return the releases to remove: all that are unused, except the `keep` newest of them."""
    unused = [name for name in installed(service, root) if name not in used]
    return [root / "services" / service / "releases" / name for name in unused[keep:]]


def leftovers(root: Path = ROOT) -> list[Path]:
    """Return half-made folders of interrupted runs, and unpacked wheels that no release uses any more."""
    found = [*root.glob("wheels/.new-*"), *root.glob("services/*/releases/.new-*"), *root.glob("builds/*")]
    return [*found, *(path for path in root.glob("wheels/[!.]*") if _unused(path))]


def _unused(wheel: Path) -> bool:
    """Return whether no release links to a wheel; no other wheel replaces its METADATA, so that one tells."""
    telling = [*wheel.glob("*.dist-info/METADATA"), *wheel.glob(LAYER)]
    return all(path.stat().st_nlink == 1 for path in telling)
