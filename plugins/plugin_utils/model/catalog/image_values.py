# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The values of the keys for container images (docs/how-to/images.md)."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Annotated, Any

from pydantic import AfterValidator, BeforeValidator

from ..schema import wrong
from .secret_references import REFERENCE
from .values import Environment, inner_path

# Folders that the sandbox mounts, or that have files of the host.
MOUNTED = ("/", "/dev", "/etc", "/opt/tandem", "/proc", "/sys")
NAME = re.compile(r"\w[\w.-]*", re.ASCII)  # of a stage or a build secret


def is_mounted(path: str) -> bool:
    """Return whether a mount at this path of an image would hide what the sandbox has there."""
    return (path.rstrip("/") or "/") in MOUNTED or path.startswith(
        ("/dev/", "/proc/", "/sys/", "/opt/tandem/")
    )


def _inner_folder(value: str) -> str:
    if not value.startswith("/"):
        return inner_path(value)
    if not re.fullmatch(r"/[^\s:%\\\"']*", value) or ".." in value.split("/"):
        raise wrong(f"{value!r} is not a folder of the image", "write an absolute path without spaces")
    value = value.rstrip("/") or "/"
    if is_mounted(value):
        raise wrong(f"{value!r} can't be writable as a whole", "name the folder in which the program writes")
    return value


def _name(value: str) -> str:
    if not NAME.fullmatch(value):
        raise wrong(
            f"{value!r} is not a name in a Dockerfile", "use letters, digits, dots, dashes and underscores"
        )
    return value


def _arguments(values: dict[str, str]) -> dict[str, str]:
    for name, value in values.items():
        if REFERENCE.search(value):
            raise wrong(f"{name} has a secret, which the image would show", "give it in build.secrets")
    return values


def _secret_source(value: Any) -> Any:
    """Refuse other forms without repeating them: they may be the secret itself."""
    kind, source = next(iter(value.items())) if isinstance(value, dict) and len(value) == 1 else ("", "")
    if not isinstance(source, str) or not {"file": source, "environment": source.isidentifier()}.get(kind):
        raise wrong("does not say where the secret is", "write {file: PATH} or {environment: VARIABLE}")
    return value


InnerFolder = Annotated[str, AfterValidator(_inner_folder)]
Stage = Annotated[str, AfterValidator(_name)]
BuildArguments = Annotated[Environment, AfterValidator(_arguments)]
BuildSecrets = dict[
    Annotated[str, AfterValidator(_name)], Annotated[dict[str, str], BeforeValidator(_secret_source)]
]


def is_image(entry: Any) -> bool:
    """Return whether an entry, as it was written, runs from a container image."""
    return isinstance(entry, Mapping) and entry.get("image") is not None
