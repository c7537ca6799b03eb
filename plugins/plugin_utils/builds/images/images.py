# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Container images on the controller: skopeo fetches them, and what can't run on the hosts is refused.

A layer lies in the cache like a wheel, `wheels/<sha256>/layer`, so that hosts get and share it in the same way.
"""

from __future__ import annotations

import datetime
import hashlib
import json
import os
import re
import subprocess
import tarfile
import tempfile
import time
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path, PurePosixPath
from typing import Any

from ....module_utils.services import layers
from ....module_utils.services.releases import LAYER
from ..cache import Cache
from ..python.wheel import Wheel
from . import dockerfiles, image_builds, image_tools
from .dockerfiles import Dockerfile

ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
SKOPEO = "images need skopeo. Next: apt-get install skopeo, or brew install skopeo"
DIGEST = "@sha256:"
# `docker save` writes both since version 25.
CONTENTS = {"docker-archive": "manifest.json", "oci-archive": "index.json"}
REPEATED = re.compile(r"^(initializing source|Error parsing image name) \S+: ")
PLAIN_FOLDER = re.compile(r"/[^\s%\\\"']*")
SIGNAL = re.compile(r"SIG[A-Z][A-Z0-9]*(\+\d+)?")
# By their numbers on Linux, from 1; the controller can have others.
SIGNALS = (
    *(
        "HUP",
        "INT",
        "QUIT",
        "ILL",
        "TRAP",
        "ABRT",
        "BUS",
        "FPE",
        "KILL",
        "USR1",
        "SEGV",
        "USR2",
        "PIPE",
        "ALRM",
    ),
    *(
        "TERM",
        "STKFLT",
        "CHLD",
        "CONT",
        "STOP",
        "TSTP",
        "TTIN",
        "TTOU",
        "URG",
        "XCPU",
        "XFSZ",
        "VTALRM",
        "PROF",
    ),
    *("WINCH", "IO", "PWR", "SYS"),
)
UNUSED_SECONDS = 30 * 24 * 3600
LONGEST_CONTENTS = 1024**2
LOWEST_PORT = 1024
ALWAYS_WRITABLE = ("/run", "/var/run", "/tmp", "/var/tmp")  # noqa: S108  # only compared
FIRST_REGISTRY = "docker.io"


class ImageError(Exception):
    """The image can't be used; the message contains the problem and the fix."""


def digest(source: str, build: Mapping[str, Any]) -> str:
    """Return what tells an image from others: the digest in its reference, or the hash of its files.

    `build`: the keys of `Dockerfile`, for a folder. Raises `ImageError`.
    """
    path = Path(source)
    if path.is_dir():
        return dockerfiles.digest(Dockerfile(path, **build))
    if path.is_file():
        return hashlib.sha256(_contents(path)[1]).hexdigest()
    name, found, value = source.partition(DIGEST)
    if not found:
        raise ImageError(
            f"image {name} has no digest, so hosts could get different code. Next: write "
            f"{untagged(name)}@{present_digest(name)} (its present digest)"
        )
    return value


def present_digest(name: str) -> str:
    """Return the digest that a tag has in its registry, for all processors together. Raises `ImageError`."""
    done = _skopeo("inspect", "--raw", f"docker://{name}")
    if done.returncode:
        raise ImageError(_problem(name, done.stderr))
    return f"sha256:{hashlib.sha256(done.stdout).hexdigest()}"


def untagged(name: str) -> str:
    """Return a reference without its tag, which skopeo refuses beside a digest."""
    folder, slash, last = name.rpartition("/")
    return folder + slash + last.partition(":")[0]


def registry(name: str) -> str:
    """Return the host name of an image's registry."""
    first, slash, _ = name.partition("/")
    return first if slash and ("." in first or ":" in first or first == "localhost") else FIRST_REGISTRY


def _skopeo(*arguments: str) -> subprocess.CompletedProcess[bytes]:
    try:
        return image_tools.run(["skopeo", *arguments], capture_output=True)
    except FileNotFoundError:
        raise ImageError(SKOPEO) from None


def _problem(source: str, errors: bytes) -> str:
    """Return what skopeo says, and the fix."""
    said = errors.decode(errors="replace").strip().rpartition("msg=")[2].strip('"').replace('\\"', '"')
    said = REPEATED.sub("", said) or "skopeo failed"
    host = registry(source)
    if "certificate" in said:
        how = f"put the CA of {host} into ~/.config/containers/certs.d/{host}/ca.crt"
    elif "auth" in said or "denied" in said:
        how = f"skopeo login {host}"
    elif "manifest unknown" in said or "not found" in said:
        how = "correct the name, the tag or the digest, or push the image"
    else:
        how = "correct the cause, and run again"
    return f"{source} can't be fetched: {said}. Next: {how}"


def fetch(source: str, cache: Cache, machine: str, folder: Path) -> None:
    """Copy an image into a folder, without layers that the cache has. Raises `ImageError`."""
    blobs = cache.folder / "blobs"
    blobs.mkdir(parents=True, exist_ok=True)
    options = ["--override-os", "linux", "--override-arch", ARCHITECTURES.get(machine, machine)]
    name, _, value = source.partition(DIGEST)
    origin = (
        f"{_contents(Path(source))[0]}:{source}"
        if Path(source).is_file()
        else f"docker://{untagged(name)}{DIGEST}{value}"
    )
    target = f"oci:{folder}:1"
    _forget_zstd(blobs)
    # Hosts unpack only gzip.
    copy = ["copy", "--quiet", "--dest-compress-format", "gzip", "--dest-shared-blob-dir", str(blobs)]
    done = _skopeo(*options, *copy, origin, target)
    if done.returncode:
        raise ImageError(_problem(source, done.stderr))


def _forget_zstd(blobs: Path) -> None:
    """Remove layers with zstd from the cache: skopeo would use them, and not convert them."""
    for path in blobs.glob("sha256/*"):
        with suppress(FileNotFoundError), path.open("rb") as file:  # another run can remove it
            if file.read(len(layers.ZSTD)) == layers.ZSTD:
                path.unlink()


def _contents(path: Path) -> tuple[str, bytes]:
    """Return the format of an archive as skopeo names it, and the list of its layers, which contains their hashes."""
    try:
        with tarfile.open(path) as archive:
            names = set(archive.getnames())
            for kind, name in CONTENTS.items():
                if name in names and (file := archive.extractfile(name)):
                    return kind, file.read(LONGEST_CONTENTS)
    except (tarfile.TarError, EOFError, OSError) as error:
        raise ImageError(f"{path} can't be read: {error}. Next: write it again with `docker save`") from None
    raise ImageError(
        f"{path} is no archive of an image. Next: write it with `docker save --output FILE IMAGE`"
    )


@dataclass(frozen=True)
class Image:
    """An image in the cache: its settings as a release's description has them, and its layers, the lowest first."""

    settings: Mapping[str, Any]
    layers: tuple[Wheel, ...]


def make(source: str, build: Mapping[str, Any], cache: Cache, machine: str) -> Image:
    """Fetch or build an image for hosts with this machine (as `uname -m` prints it). Raises `ImageError`."""
    with tempfile.TemporaryDirectory(prefix="tandem-image-") as place:
        if Path(source).is_dir():
            archive = Path(place, "image.tar")
            image_builds.build(
                Dockerfile(Path(source), **build), ARCHITECTURES.get(machine, machine), archive
            )
            source = str(archive)
        folder = Path(place, "image")
        fetch(source, cache, machine, folder)
        found = read(folder, cache, machine)
    forget(cache)
    return found


def forget(cache: Cache) -> None:
    """Remove layers from the cache that no image had for a long time. If a host needs one, it is fetched again."""
    for path in cache.folder.glob(f"wheels/*/{LAYER}"):
        if path.stat().st_mtime < time.time() - UNUSED_SECONDS:
            (cache.folder / "blobs/sha256" / path.parent.name).unlink(missing_ok=True)
            path.unlink()


def notices(source: str, build: Mapping[str, Any], built: bool) -> Iterator[str]:
    """Return what the user should know about an image; `built`: whether it was made now."""
    folder = Path(source)
    if built and folder.is_dir():
        yield dockerfiles.BUILT.format(folder=folder)
        if text := dockerfiles.not_locked(Dockerfile(folder, **build)):
            yield text


def read(folder: Path, cache: Cache, machine: str) -> Image:
    """Read an image that `fetch` has copied, and keep its layers in the cache. Raises `ImageError`."""

    def blob(about: Mapping[str, Any]) -> Path:
        kind, _, value = str(about["digest"]).partition(":")
        return cache.folder / "blobs" / kind / value

    index = json.loads((folder / "index.json").read_text(encoding="utf-8"))
    manifest = json.loads(blob(index["manifests"][0]).read_text(encoding="utf-8"))
    about = json.loads(blob(manifest["config"]).read_text(encoding="utf-8"))
    _check_platform(about, machine)
    found = [_keep(blob(layer), cache) for layer in manifest["layers"]]
    if sum(int(wheel.version) for wheel in found) > layers.MOST_BYTES:
        raise ImageError(
            f"the image has more than {layers.MOST_BYTES // 1024**3} GiB. Next: build it without what it needs "
            "only for the build"
        )
    return Image(settings(about), tuple(found))


def _check_platform(about: Mapping[str, Any], machine: str) -> None:
    wanted = ARCHITECTURES.get(machine, machine)
    if (found := about.get("architecture")) != wanted or about.get("os") != "linux":
        raise ImageError(
            f"the image is for {about.get('os')} on {found}, the hosts are {wanted}. Next: build it with "
            f"--platform linux/{wanted}"
        )


def settings(about: Mapping[str, Any]) -> dict[str, Any]:
    """Return how an image wants to run, from its configuration as registries have it. Raises `ImageError`.

    `created`: seconds since 1970, 0 if its builder does not tell.
    """
    config = about.get("config") or {}
    variables = [text.partition("=") for text in config.get("Env") or []]
    folder, stop_signal = config.get("WorkingDir") or "/", _signal(str(config.get("StopSignal") or "SIGTERM"))
    # Both become lines of a unit, which root reads.
    if not PLAIN_FOLDER.fullmatch(folder) or not SIGNAL.fullmatch(stop_signal):
        raise ImageError(
            f"the image has WORKDIR {folder!r} and STOPSIGNAL {stop_signal!r}. Next: use an absolute path of ordinary "
            "characters, and a signal's name"
        )
    return {
        "created": _seconds(str(about.get("created") or "")),
        "entrypoint": list(config.get("Entrypoint") or []),
        "command": list(config.get("Cmd") or []),
        "environment": {
            name: value for name, _, value in variables if name.isascii() and name.isidentifier()
        },
        "folder": folder,
        "stop_signal": stop_signal,
        "user": str(config.get("User") or ""),
        "volumes": sorted(config.get("Volumes") or {}),
        "ports": sorted(int(re.split("[-/]", port)[0]) for port in config.get("ExposedPorts") or {}),
    }


def _seconds(created: str) -> int:
    try:
        moment = datetime.datetime.fromisoformat(created[: len("2026-01-02T03:04:05")])
    except ValueError:
        return 0
    return max(int(moment.replace(tzinfo=datetime.UTC).timestamp()), 0)


def _signal(name: str) -> str:
    """Return a signal as systemd writes it; images can have its number."""
    names = {str(number): one for number, one in enumerate(SIGNALS, start=1)} | {"34": "RTMIN", "64": "RTMAX"}
    return f"SIG{names.get(name, name).removeprefix('SIG')}"


def _keep(blob: Path, cache: Cache) -> Wheel:
    """Put a layer into the cache, and return it."""
    known = cache.read("layers", blob.name)
    if known is None:
        known = _inspect(blob)
        cache.write("layers", blob.name, known)
    wheel = Wheel(LAYER, str(known["bytes"]), LAYER, blob.name)
    target = cache.wheel(wheel)
    target.parent.mkdir(parents=True, exist_ok=True)
    with suppress(FileExistsError):  # another image has the same layer
        os.link(blob, target)
    os.utime(target)
    return wheel


def _inspect(blob: Path) -> dict[str, Any]:
    try:
        with blob.open("rb") as stream, layers.opened(stream) as archive:
            return {"bytes": sum(entry.member.size for entry in layers.entries(archive))}
    except layers.LayerError as error:
        how = (
            "make the file and its hard link in one step"
            if "hard link" in str(error)
            else "build the image again"
        )
        raise ImageError(f"a layer of the image can't be used: {error}. Next: {how}") from None


def check(image: Mapping[str, Any], entry: Mapping[str, Any]) -> None:
    """Refuse an image that can't run as its catalog entry says. Raises `ImageError` with all causes.

    `image`: its settings; `entry`: the paths that are `writable`, whether it has a command, and whether it `uses_port`.
    """
    writable = [*entry.get("writable", []), *ALWAYS_WRITABLE]
    problems = [
        f"the image stores data in {folder}. Next: add it to `volumes`, or to `writable` if it may be lost at "
        "each start"
        for folder in image["volumes"]
        if not any(PurePosixPath(folder).is_relative_to(one) for one in writable)
    ]
    ports = image["ports"]
    if ports and max(ports) < LOWEST_PORT and not entry.get("has_command") and not entry.get("uses_port"):
        problems.append(f"the image exposes port {ports[0]}. Next: add  container_port: {ports[0]}")
    if problems:
        raise ImageError("\n".join(problems))
