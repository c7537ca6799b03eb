"""Put the collection into the wheel, as `ansible_collections/tandem/platform`: Ansible searches `sys.path`."""

from __future__ import annotations

import runpy
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

TARGET = "ansible_collections/tandem/platform"
CONTENT = (
    "CHANGELOG.md",
    "LICENSE",
    "README.md",
    "SECURITY.md",
    "docs",
    "examples",
    "meta",
    "playbooks",
    "plugins",
    "roles",
)


def content(root: Path) -> list[str]:
    """Return the files of the collection; of a checkout, without those that Git ignores."""
    if (root / ".git").exists():
        command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", *CONTENT]
        names = subprocess.check_output(command, cwd=root, text=True).split("\0")
        return [name for name in names if (root / name).is_file()]
    return list(CONTENT)


class CollectionHook(BuildHookInterface):  # type: ignore[type-arg]
    """Adds the collection, with the version of this commit."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Name the files. An editable installation has the folder `collections` on its path instead."""
        self._folder = tempfile.TemporaryDirectory()
        if version == "editable":
            return
        root, galaxy = Path(self.root), Path(self._folder.name, "galaxy.yml")
        own = runpy.run_path(str(root / "plugins/plugin_utils/controller/version.py"))
        galaxy.write_text(own["galaxy_text"](own["collection_version"]()), encoding="utf-8")
        build_data["force_include"] |= {str(root / name): f"{TARGET}/{name}" for name in content(root)}
        build_data["force_include"][str(galaxy)] = f"{TARGET}/galaxy.yml"

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        """Remove the temporary file."""
        self._folder.cleanup()
