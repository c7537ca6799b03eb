"""The collection that was installed with this command, and other copies of it."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterable
from pathlib import Path

NAME = "tandem.platform"
BELOW = Path("ansible_collections", *NAME.split("."))
# Beside this package in a wheel; in a checkout, the folder `collections` has a link.
_BESIDE = Path(__file__).parents[2]
BASE = _BESIDE if (_BESIDE / BELOW).is_dir() else _BESIDE.with_name("collections")
FOLDER = (BASE / BELOW).resolve()


def search_path() -> list[str]:
    """Return the folders in which Ansible looks for collections, in its order."""
    from ansible import constants  # only here: it takes longer than all other imports together

    scanned = sys.path if constants.COLLECTIONS_SCAN_SYS_PATH else []
    return [*map(os.path.expanduser, constants.COLLECTIONS_PATHS), *scanned]


def found_by_ansible(folders: Iterable[str]) -> Path | None:
    """Return the first copy of the collection in a search path."""
    for folder in map(Path, folders):
        if (found := (folder.parent if folder.name == BELOW.parts[0] else folder) / BELOW).is_dir():
            return found.resolve()
    return None


def environment() -> dict[str, str]:
    """Return the variables with which Ansible uses this command's collection; none if it does anyway."""
    folders = search_path()
    if found_by_ansible(folders) == FOLDER:
        return {}
    return {"ANSIBLE_COLLECTIONS_PATH": os.pathsep.join([str(BASE), *filter(None, folders)])}


def notice() -> str:
    """Return what to do if `ansible-playbook` alone would use another version, else an empty text."""
    other = found_by_ansible(search_path())
    if other is None or other == FOLDER or version(other) == version():
        return ""
    return (
        f"Notice: {other} is another copy of {NAME}, version {version(other)}. tandem uses its own, {version()}, but "
        "ansible-playbook would use that one. Next: remove that folder"
    )


def version(folder: Path = FOLDER) -> str:
    """Return the version of a copy of the collection."""
    # Only here: after this import, Ansible can't run playbooks in this process.
    from ansible_collections.tandem.platform.plugins.plugin_utils.controller.version import collection_version

    try:
        return collection_version(folder)
    except (OSError, ValueError, KeyError):
        return "unknown"
