# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The values of the keys for container images (docs/images.md)."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Annotated, Any

from pydantic import AfterValidator

from .catalog_values import inner_path
from .schema import wrong

# Folders that the sandbox mounts, or that have files of the host.
MOUNTED = ("/", "/dev", "/etc", "/opt/tandem", "/proc", "/run", "/sys", "/usr")


def _inner_folder(value: str) -> str:
    if not value.startswith("/"):
        return inner_path(value)
    if not re.fullmatch(r"/[^\s:%\\\"']*", value) or ".." in value.split("/"):
        raise wrong(f"{value!r} is not a folder of the image", "write an absolute path without spaces")
    value = value.rstrip("/") or "/"
    if value in MOUNTED or value.startswith(("/dev/", "/proc/", "/sys/", "/opt/tandem/")):
        raise wrong(f"{value!r} can't be writable as a whole", "name the folder in which the program writes")
    return value


InnerFolder = Annotated[str, AfterValidator(_inner_folder)]


def is_image(entry: Any) -> bool:
    """Return whether an entry, as it was written, runs from a container image."""
    return isinstance(entry, Mapping) and entry.get("image") is not None
