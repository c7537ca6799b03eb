# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Pack the folder of a Python application as it is into a wheel. No code of the project runs for this."""

from __future__ import annotations

import stat
import zipfile
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from packaging.requirements import InvalidRequirement, Requirement
from packaging.utils import canonicalize_name

from ...projects.lock_commands import LOCK_NAME
from ...projects.texts import read_text
from .wheel import WheelError

EARLIEST = (1980, 1, 1, 0, 0, 0)  # the same files give the same wheel
REQUIREMENTS = "requirements.txt"


def pack(folder: Path, settings: Mapping[str, Any], name: str, destination: Path) -> Path:
    """Write all files of a folder into a wheel and return its path. `settings`: its pyproject.toml, if it has one.

    Modules in `src` can also be imported without this name, as after an installation. Raises `WheelError`.
    """
    module = canonicalize_name(name).replace("-", "_")
    about = settings.get("project") or settings.get("tool", {}).get("poetry", {})
    scripts = {key: value for key, value in about.get("scripts", {}).items() if isinstance(value, str)}
    files = {path.relative_to(folder).as_posix(): path for path in folder.rglob("*") if path.is_file()}
    files.pop(LOCK_NAME, None)
    for file, path in files.items():
        # It could lead to the secrets, which the build itself can't read.
        if path.is_symlink() and not path.resolve().is_relative_to(folder.resolve()):
            raise WheelError(f"the build has left {file}, a link out of the app. Next: let it copy the file")
    if not (folder / "src" / "__init__.py").exists():
        inner = {file.removeprefix("src/"): path for file, path in files.items() if file.startswith("src/")}
        files = inner | files
    information = f"{module}-0.dist-info"
    wheel = destination / f"{module}-0-py3-none-any.whl"
    with zipfile.ZipFile(wheel, "w", zipfile.ZIP_DEFLATED) as archive:
        for file, path in sorted(files.items()):
            entry = zipfile.ZipInfo(file, EARLIEST)
            entry.external_attr = (stat.S_IFREG | (0o755 if path.stat().st_mode & 0o100 else 0o644)) << 16
            entry.compress_type = zipfile.ZIP_DEFLATED
            archive.writestr(entry, path.read_bytes())
        header = [
            "Metadata-Version: 2.1",
            f"Name: {name}",
            "Version: 0",
            *([f"Requires-Python: {about['requires-python']}"] if "requires-python" in about else []),
            *(f"Requires-Dist: {need}" for need in _requirements(folder, settings)),
        ]
        archive.writestr(zipfile.ZipInfo(f"{information}/METADATA", EARLIEST), "\n".join([*header, "", ""]))
        if scripts:
            text = "\n".join(
                ["[console_scripts]", *(f"{key} = {scripts[key]}" for key in sorted(scripts)), ""]
            )
            archive.writestr(zipfile.ZipInfo(f"{information}/entry_points.txt", EARLIEST), text)
    return wheel


def _requirements(folder: Path, settings: Mapping[str, Any]) -> Iterable[str]:
    """Return what the application says it needs, without options, paths and addresses."""
    lines = settings.get("project", {}).get("dependencies") or []
    file = folder / REQUIREMENTS
    if not lines and file.exists():
        lines = read_text(file).replace("\\\n", " ").splitlines()
    for line in lines:
        text = line.split(" #")[0].split(" --")[0].strip()
        try:
            requirement = Requirement(text)
        except InvalidRequirement:
            continue
        if requirement.url is None:
            yield str(requirement)
