"""Translate the volumes, `tmpfs` and configs of a container."""

from __future__ import annotations

import os
import re
from dataclasses import dataclass, field
from itertools import islice
from pathlib import Path, PurePosixPath

from ansible_collections.tandem.platform.plugins.plugin_utils.builds.images.images import ALWAYS_WRITABLE
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.image_values import is_mounted

from tandem_cli.scaffold.catalog import label
from tandem_cli.scaffold.compose.containers import Container
from tandem_cli.scaffold.compose.secrets import IN_VALUE
from tandem_cli.scaffold.compose.syntax import ITEM, Mount
from tandem_cli.scaffold.images import is_below
from tandem_cli.scaffold.signs import Entry

MOST_FILES = 30  # of a folder that becomes `files`
PLAIN_PATH = re.compile(r"(/(?!\.\.?(/|$))[\w.@+-]+)+")
OF_SYSTEM = re.compile(r"/$|/(dev|lib/modules|proc|run|sys|var/(lib/docker|log|run))(/|$)")
TIME_ZONE = ("/etc/localtime", "/etc/timezone")
SOURCES = {
    "volumes": "its volumes, as folders of each host",
    "writable": "in memory, and emptied at each start",
    "files": "its mounted files: read-only, and all services of a host can read them",
}
# The path of a source file, outside of the folders that tools create.
CODE = re.compile(r"(?!(.*/)?(\.|(build|dist|node_modules|venv)/)).*\.([cm]?js|[jt]sx|ts|prisma|py)")
DATA = re.compile(r"\.(db|sqlite3?)$")
PRIVATE = re.compile(r"\.(env|key|p12|pem|pfx)$|(^|/)id_[a-z0-9]+$")


@dataclass
class Storage:
    """The volumes and files of a service and its parts.

    `sources`: what each folder of the hosts was. `copies`: where `docker compose cp` finds the data of those that are
    written. `texts`: the files that the Compose file itself has, by their paths in the platform's folder.
    """

    service: str
    sources: dict[str, Path | str] = field(default_factory=dict)
    copies: dict[str, str] = field(default_factory=dict)
    texts: dict[str, str] = field(default_factory=dict)

    def volume(self, one: Container, target: str, mount: Mount) -> str:
        """Return the item of `volumes` for a named volume, a folder of the old host, or an anonymous volume."""
        source = mount.source or target
        folder = f"/srv/{self.service}-{label(Path(source).name.removeprefix(self.service), 'data', 60)}"
        while self.sources.setdefault(folder, source) != source:
            folder += "-2"
        if not mount.is_read_only:
            self.copies.setdefault(folder, f"{one.name}:{target}/.")
        return f"{folder}:{target}:{'ro' if mount.is_read_only else 'rw,backup'}"


def translate(one: Container, storage: Storage, entry: Entry, folder: Path) -> None:
    """Set `volumes`, `writable` and `files`. `folder`: where the paths of the catalog start."""
    writable = one.stage.writable(one.context) if one.context else []
    volumes, files = list[str](), dict[str, str]()
    given = _taken(one)
    code = [target for target, mount in given.items() if one.context and _is_code(mount, one.context)]
    for target, mount in given.items():
        if _is_left_out(one, target, mount, code):
            continue
        if mount.is_in_memory:
            writable.append(target)
        elif mount.content is not None:
            files[target] = f"files/{storage.service}{target}"
            storage.texts[files[target]] = mount.content
        elif isinstance(mount.source, Path) and (added := _files(one, target, mount)) is not None:
            files |= {path: os.path.relpath(file, folder) for path, file in added.items()}
        else:
            volumes.append(storage.volume(one, target, mount))
    targets = [text.split(":")[1] for text in volumes]
    for target in one.stage.stored:
        if not is_below(target, (*targets, *writable)):
            volumes.append(storage.volume(one, target, Mount("")))
    writable = [path for path in dict.fromkeys(writable) if path not in targets]
    for key, value in {"volumes": volumes, "writable": writable, "files": files}.items():
        if value:
            entry.set(key, value, SOURCES[key])


def _taken(one: Container) -> dict[str, Mount]:
    """Use the signs of all mounts, and return these by target."""
    for key in ("volumes", "configs"):
        for target in one.names(key):
            one.take(key, target, ITEM)
    for text in one.names("tmpfs"):
        one.take("tmpfs", text)
    return {text.partition(":")[0]: Mount("", is_in_memory=True) for text in one.names("tmpfs")} | one.mounts


def _is_code(mount: Mount, context: Path) -> bool:
    """Return whether a mount shows source code that an image is built from, as people do during development."""
    if not isinstance(mount.source, Path) or not mount.source.is_dir():
        return False
    source, context = mount.source.resolve(), context.resolve()
    if source == context or not source.is_relative_to(context):
        return context.is_relative_to(source)
    paths = (file.relative_to(source).as_posix() for file in source.rglob("*"))
    return source.name == "src" or any(map(CODE.fullmatch, paths))


def _is_left_out(one: Container, target: str, mount: Mount, code: list[str]) -> bool:
    """Return whether the catalog can't have a mount or does not need it, and say why. `code`: the targets with that."""
    start, text = f"the volume {target} is left out:", mount.content or ""
    if target in TIME_ZONE or (not mount.source and (target in ALWAYS_WRITABLE or is_below(target, code))):
        one.note(f"{start} the image has this, /tmp and /run are writable, and TZ sets the time zone")
    elif target in code:
        one.todo(f"{start} the image has this source code. If the program keeps data there, add a volume")
    elif isinstance(mount.source, Path) and OF_SYSTEM.match(str(mount.source)):
        one.todo(f"{start} a service gets no {mount.source} of its host. Check that it works without that")
    elif not PLAIN_PATH.fullmatch(target) or is_mounted(target) or target == "/run":
        one.todo(f"{start} the catalog has no such target. Choose another one")
    elif IN_VALUE.search(text) or one.project.has_generated(text):
        one.todo(f"{start} its text has a password. Write a file without it, and add that to `files`")
    else:
        return False
    return True


def _files(one: Container, target: str, mount: Mount) -> dict[str, Path] | None:
    """Return the files of the project that a path of the host has, by target; None if it is a folder with data."""
    source = Path(os.path.normpath(mount.source))
    is_file = source.is_file() or (not source.exists() and Path(target).suffix not in ("", ".d"))
    if not is_file and not (mount.is_read_only and source.exists()):
        return None
    files = [source] if is_file else sorted(islice(filter(Path.is_file, source.rglob("*")), MOST_FILES + 1))
    added = {str(PurePosixPath(target, file.relative_to(source))): file for file in files}
    if not source.exists():
        one.todo(f"{source} does not exist: create it, and add it to `files` as {target}")
    elif any(PRIVATE.search(str(file)) for file in files):
        one.todo(f"{target} is left out, because all services of a host could read {source}: use `secrets`")
    elif DATA.search(target) and not mount.is_read_only:
        one.todo(f"{target} is left out, because a volume is a folder: move this file with data into one")
    else:
        return added if 0 < len(files) <= MOST_FILES and all(map(PLAIN_PATH.fullmatch, added)) else None
    return {}
