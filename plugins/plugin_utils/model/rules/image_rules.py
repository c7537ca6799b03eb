# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Rules for services that run from container images (docs/how-to/images.md)."""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Iterator, Mapping
from ipaddress import IPv4Address
from typing import Any, NotRequired, TypedDict

from ...problems import Report, Where, did_you_mean, shown
from ..catalog.image_values import is_mounted
from ..catalog.networks import INTERNET, destination
from ..catalog.release_values import OF_DOCKERFILE, Build
from ..catalog.service import KEYS, Service, mounts, source_kind
from ..project_files import ProjectFiles, absolute

# Folders in which an app finds the host's or the release's own files; a volume there would hide them.
OF_HOST = ("/bin", "/boot", "/dev", "/etc", "/lib", "/opt/tandem", "/proc", "/run", "/sbin", "/sys", "/usr")
DNS_PORT = 53
DIGEST = "@sha256:"
DOCKERFILE = "Dockerfile"
LOCK = "images.lock"
# Programs that the platform has itself, by the names of their official images.
OF_PLATFORM = {
    **dict.fromkeys(
        ("postgres", "postgis", "pgvector"), "`database`; the platform runs Postgres with replication"
    ),
    **dict.fromkeys(("redis", "valkey"), "`redis: true`"),
    "memcached": "`valkey: true`",
    **dict.fromkeys(("nginx", "haproxy", "caddy", "traefik"), "`routes`; for files a static site"),
    **dict.fromkeys(("mysql", "mariadb"), "`database`, which is Postgres; the platform has no MySQL"),
    "rabbitmq": "`broker: own`",
}
OFFICIAL = ("", "docker.io/", "docker.io/library/", "library/")


def check_image(service: Service, written: Mapping[str, Any], where: Where, report: Report) -> None:
    """Refuse keys that contradict an image, and those of images elsewhere. ``written``: without what a part takes."""
    _check_build(service, where, report)
    _check_targets(service, where, report)
    if service.image is None:
        _check_others(service, written, where, report)
        return
    for key, declared in KEYS.items():
        if declared.not_with_image and written.get(key):
            report.refuse(where(key), "isn't possible with image", declared.not_with_image)
    _check_folders(service, where, report)
    if service.manager == "supervisord":
        report.refuse(
            where("manager"), "supervisord isn't possible with image", "remove it: systemd runs images"
        )
    if service.entrypoint == [] and not service.command:
        report.refuse(
            where("entrypoint"),
            "removes the image's command too, and there is no other one",
            "add command, or remove entrypoint",
        )
    if service.autoscale and service.autoscale.metric == "queue_length" and service.command is None:
        report.refuse(
            where("autoscale"),
            "has to ask a command how many messages wait",
            "add the command of the process; the same program gets `queue-length`",
        )
    name = service.image.partition("@")[0].rpartition("/")
    program = name[2].partition(":")[0]
    if program in OF_PLATFORM and name[0] + name[1] in OFFICIAL:
        report.refuse(
            where("image"), f"{shown(program)} is a program of the platform", f"use {OF_PLATFORM[program]}"
        )


def _check_build(service: Service, where: Where, report: Report) -> None:
    is_built = (
        service.image is not None and is_path(service.image) and source_kind(service.image) != "archive"
    )
    for key in sorted(service.build.model_fields_set if service.build else ()):
        if key in OF_DOCKERFILE and not is_built:
            fix = "write the folder that the Dockerfile is built from in image, or remove it"
            report.refuse(where("build", key), "is for an image that is built", fix)
        elif key not in OF_DOCKERFILE and service.image is not None:
            fix = "write build.args" if key == "environment" else "do it in the Dockerfile"
            report.refuse(where("build", key), "isn't possible with image", fix)


def _check_targets(service: Service, where: Where, report: Report) -> None:
    for number, (text, mount) in enumerate(zip(service.volumes, mounts(service), strict=True)):
        if service.image is not None:
            hides = is_mounted(mount.target) or mount.target.rstrip("/") == "/run"
        else:
            hides = mount.target == "/" or f"{mount.target}/".startswith(tuple(f"{one}/" for one in OF_HOST))
        if hides:
            what = f"{text!r} hides {mount.target}, which the host needs"
            report.refuse(where("volumes", number), what, "choose another target, as in /srv/name")


def _check_folders(service: Service, where: Where, report: Report) -> None:
    folders = {"volumes": [one.target for one in mounts(service)], "writable": service.writable}
    for key, paths in folders.items():
        for number, path in enumerate(paths):
            if not path.startswith("/"):
                what = f"{shown(path)} is not a folder of the image"
                report.refuse(where(key, number), what, "write an absolute path")
    for path in service.files:
        if not path.startswith("/"):
            report.refuse(where("files", path), "is not a file of the image", "write an absolute path")


def _check_others(service: Service, written: Mapping[str, Any], where: Where, report: Report) -> None:
    for key in ("container_port", "entrypoint"):
        if written.get(key):
            report.refuse(where(key), "is possible only with image", f"remove {key}")
    for target in service.files:
        if target.startswith("/"):
            report.refuse(where("files", target), "is not a path in the app's folder", "write it from there")
    for number, folder in enumerate(service.writable):
        if folder.startswith("/"):
            fix = "write a folder of the app, as in logs; or remove writable"
            report.refuse(where("writable", number), f"{shown(folder)} is possible only with image", fix)
    for path, words in commands(service):
        if "/" in words[0] and not words[0].startswith("/") and not words[0].endswith(".py"):
            fix = "write a console script's name or an absolute path; for a script, as in [sh, bin/start]"
            report.refuse(where(*path), f"{words[0]!r} is a relative path", fix)


def commands(service: Service) -> Iterator[tuple[tuple[str, ...], list[str]]]:
    """Return the commands of an entry's processes, each with its key."""
    if service.command:
        yield ("command",), service.command
    for key in ("migrate", "init_command"):
        if words := getattr(service.database, key, None):
            yield ("database", key), words


def is_path(image: str) -> bool:
    """Return whether `image` is an archive or a folder of the project, and no reference to a registry."""
    if DIGEST in image:
        return False
    first, slash, _ = image.partition("/")
    has_tag = ":" in image.rpartition("/")[2]
    has_registry = bool(slash) and ("." in first.lstrip(".") or ":" in first)
    return source_kind(image) == "archive" or first in ("", ".", "..") or not (has_tag or has_registry)


def check_image_files(
    service: Service, where: Where, project_dir: str, files: ProjectFiles, report: Report
) -> None:
    """Refuse an archive or folder that does not exist, and a folder that can't be built."""
    image, dockerfile = service.image or "", service.build.dockerfile if service.build else None
    path = absolute(project_dir, image)
    if not is_path(image):
        return
    if not files.exists(path):
        beside = [
            posixpath.join(posixpath.dirname(image), name) for name in files.names(posixpath.dirname(path))
        ]
        how = "write an archive of `docker save`, a folder with a Dockerfile, or a reference with a tag"
        report.refuse(
            where("image"),
            f"{shown(image)} does not exist (looked for {path})",
            did_you_mean(image, beside, how),
        )
    elif dockerfile:
        if not files.exists(file := absolute(path, dockerfile)) or files.names(file):
            what = f"{shown(dockerfile)} is no file (looked for {file})"
            report.refuse(where("build", "dockerfile"), what, f"write its path from {image}")
    elif (names := files.names(path)) and DOCKERFILE not in names:
        fix = "name a folder with one, or its Dockerfile in build.dockerfile"
        report.refuse(where("image"), f"{shown(image)} has no {DOCKERFILE}", fix)


def image_app(service: Service, project_dir: str) -> dict[str, Any]:
    """Return what the controller fetches or builds, and what decides whether it can run."""
    image = service.image or ""
    is_tag = not is_path(image) and DIGEST not in image
    files = {target[1:]: absolute(project_dir, path) for target, path in service.files.items()}
    return {
        "source_kind": "image",
        "source": absolute(project_dir, image) if is_path(image) else image,
        **({"settings": {"files": files}} if files else {}),
        "image": {
            "writable": [*service.writable, *(volume.split(":")[1] for volume in service.volumes)],
            "has_command": service.command is not None,
            "uses_port": service.port is None
            or service.container_port is not None
            or any("${PORT}" in value for value in service.environment.values()),
            **({"build": _build_options(service.build, project_dir)} if service.build else {}),
            **({"lock": absolute(project_dir, LOCK)} if is_tag else {}),
        },
    }


def _build_options(build: Build, project_dir: str) -> dict[str, Any]:
    """Return the keys for a Dockerfile that have a value. The files of secrets are absolute, or start with ~."""
    options = build.model_dump(include=OF_DOCKERFILE)
    for source in options["secrets"].values():
        if not source.get("file", "~").startswith("~"):
            source["file"] = absolute(project_dir, source["file"])
    return {key: value for key, value in options.items() if value}


class ImageView(TypedDict):
    """What a host needs beside the image's own settings. `kept_ports`: those on 127.0.0.1 that stay the host's."""

    entrypoint: list[str] | None
    writable: list[str]
    container_port: NotRequired[int]
    kept_ports: NotRequired[list[int]]


def image_view(service: Service, local_ports: Iterable[int]) -> ImageView:
    """Return the view of a service from an image. `local_ports`: those of the platform that it reaches on 127.0.0.1."""
    view: ImageView = {"entrypoint": service.entrypoint, "writable": service.writable}
    if service.container_port:
        declared = [destination(text) for text in service.connects if text != INTERNET]
        own = [one.port for one in declared if one.port and IPv4Address("127.0.0.1") in one.network]
        view |= {
            "container_port": service.container_port,
            "kept_ports": sorted({DNS_PORT, *local_ports, *own}),
        }
    return view
