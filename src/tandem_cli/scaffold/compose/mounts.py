"""Translate the volumes, `tmpfs`, configs and secrets of a container."""

from __future__ import annotations

import os
import re
from dataclasses import dataclass, field
from itertools import islice
from pathlib import Path, PurePosixPath

from ansible_collections.tandem.platform.plugins.plugin_utils.builds.images.images import ALWAYS_WRITABLE
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.image_values import is_mounted

from tandem_cli.scaffold import images
from tandem_cli.scaffold.application import source_files
from tandem_cli.scaffold.compose.containers import Container
from tandem_cli.scaffold.compose.reading import Project
from tandem_cli.scaffold.compose.syntax import Mount

MOST_FILES = 30  # of a folder that becomes `files`
PLAIN_PATH = re.compile(r"(/(?!\.\.?(/|$))[\w.@+-]+)+")
OF_SYSTEM = ("/dev", "/etc/localtime", "/etc/timezone", "/proc", "/run", "/sys", "/var/run")
PRIVATE = re.compile(r"\.(env|key|p12|pem|pfx)$|(^|/)id_[a-z0-9]+$")


@dataclass
class Folders:
    """The folders on the hosts for the volumes of a service and its parts."""

    service: str
    sources: dict[str, Path | str] = field(default_factory=dict)

    def of(self, source: Path | str) -> str:
        """Return the folder for a named volume, a path of the old host, or the target of an anonymous volume."""
        folder = images.volume_folder(self.service, Path(source).name.removeprefix(self.service))
        while self.sources.setdefault(folder, source) != source:
            folder += "-2"
        return folder


@dataclass
class Mounts:
    """Keys of a catalog entry; `files` has paths of the controller. `data`: the folders of hosts by their targets."""

    folders: Folders
    writable: list[str]
    volumes: list[str] = field(default_factory=list)
    files: dict[str, Path] = field(default_factory=dict)
    data: dict[str, str] = field(default_factory=dict)

    def keep(self, source: Path | str, target: str, is_read_only: bool = False) -> None:
        """Add a volume whose data has to be moved."""
        self.data[target] = self.folders.of(source)
        self.volumes.append(f"{self.data[target]}:{target}:{'ro' if is_read_only else 'rw,backup'}")


def mounts(one: Container, folders: Folders, project: Project) -> Mounts:
    """Take the keys for files from a container."""
    context = Path(one.build["context"]) if one.build else None
    found = Mounts(folders, images.writable(one.stage, context) if context else [])
    given = {text.partition(":")[0]: Mount("", is_in_memory=True) for text in one.keys.pop("tmpfs", ())}
    given |= one.keys.pop("volumes", {})
    code = [target for target, mount in given.items() if context and _is_code(mount, context)]
    for target, mount in given.items():
        if not mount.source and target in ALWAYS_WRITABLE:
            continue
        if reason := _obstacle(target, mount, code):
            project.note(one.name, f"volume {target}: left out, because {reason}")
        elif mount.is_in_memory:
            found.writable.append(target)
        elif isinstance(mount.source, str):
            found.keep(mount.source or target, target, mount.is_read_only)
        else:
            _bind(one, target, mount, found, project)
    targets = [text.split(":")[1] for text in found.volumes]
    for target in images.stored(one.stage):
        if not any(PurePosixPath(target).is_relative_to(other) for other in (*targets, *found.writable)):
            found.keep(target, target)
    found.writable = [folder for folder in dict.fromkeys(found.writable) if folder not in targets]
    for target, name in one.keys.pop("configs", {}).items():
        if file := project.configs.get(name, {}).get("file"):
            _bind(one, f"/{target.lstrip('/')}", Mount(file, is_read_only=True), found, project)
        else:
            project.note(
                one.name,
                f"config {name}: left out, because it is in no file. Write one, and add it to `files`",
            )
    return found


def _is_code(mount: Mount, context: Path) -> bool:
    """Return whether a mount shows source code that an image is built from, as people do during development."""
    if not isinstance(mount.source, Path) or not mount.source.is_dir():
        return False
    source, context = mount.source.resolve(), context.resolve()
    is_inside = source.is_relative_to(context) and (source.name == "src" or bool(source_files(source)))
    return context.is_relative_to(source) or is_inside


def _obstacle(target: str, mount: Mount, code: list[str]) -> str:
    if target in code:
        return "it has the source code, which is in the image"
    if not mount.source and any(PurePosixPath(target).is_relative_to(other) for other in code):
        return "the image has this folder, and no mount hides it"
    if isinstance(mount.source, Path) and any(mount.source.is_relative_to(folder) for folder in OF_SYSTEM):
        return f"a service gets no {mount.source} of its host"
    if not PLAIN_PATH.fullmatch(target) or is_mounted(target):
        return "the catalog has no such target"
    return ""


def _bind(one: Container, target: str, mount: Mount, found: Mounts, project: Project) -> None:
    """Add a path of the host: files of the project to the release, and a folder with data as a volume."""
    source = Path(os.path.normpath(mount.source))
    is_file = source.is_file() or (not source.exists() and bool(source.suffix))
    if not is_file and not mount.is_read_only:
        found.keep(source, target)
        return
    files = [source] if is_file else sorted(islice(filter(Path.is_file, source.rglob("*")), MOST_FILES + 1))
    added = {str(PurePosixPath(target, file.relative_to(source))): file for file in files}
    if not source.exists():
        project.note(one.name, f"volume {target}: left out, because {source} does not exist")
    elif any(PRIVATE.search(str(file)) for file in files):
        project.note(
            one.name,
            f"volume {target}: left out, because all services of a host could read {source}. Use `secrets`",
        )
    elif len(files) > MOST_FILES or not all(map(PLAIN_PATH.fullmatch, added)):
        found.keep(source, target, is_read_only=True)
    else:
        found.files |= added
        if not mount.is_read_only:
            project.note(
                one.name,
                f"volume {target}: now a read-only file of the release, which all services of a host can read",
            )
