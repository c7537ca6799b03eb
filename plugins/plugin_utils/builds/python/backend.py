# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The locked requirements of builds: build backends such as hatchling, which run on the controller.

A project's own `build-requirements.lock` is used, or else the lock of common build backends beside this file.
"""

from __future__ import annotations

import platform
import shlex
import sys
import tomllib
from collections.abc import Iterable
from pathlib import Path

from packaging.requirements import InvalidRequirement, Requirement
from packaging.utils import canonicalize_name

from ...projects.layout import BUILD_LOCK
from ...projects.requirements_lock import Lock, parse_lock
from ...projects.target import Target, without_marker
from ...projects.texts import read_text
from ..sources.folders import SourceError

COMMON = Path(__file__).with_name(BUILD_LOCK)
DEFAULT = ("setuptools >= 40.8.0", "wheel")  # PEP 518, for a project without [build-system]
MAKE_LOCK = (
    "printf '%s\\n' {requirements} | "
    "uv pip compile --universal --generate-hashes --only-binary :all: - -o {folder}/build-requirements.lock"
)
CONTROLLER = Target(f"{sys.version_info.major}.{sys.version_info.minor}", platform.machine())


def build_lock(folder: Path) -> Lock:
    """Return the lock with which a project is built.

    Raises `SourceError` when it lacks something that the project's `build-system.requires` names, and `LockError`.
    """
    own = folder / BUILD_LOCK
    used = own if own.exists() else COMMON
    lock = parse_lock(used.read_text(encoding="utf-8"), CONTROLLER, used.parent)
    file = folder / "pyproject.toml"
    settings = tomllib.loads(read_text(file))
    wanted = settings.get("build-system", {}).get("requires", DEFAULT)
    try:
        missing = lacking(lock, wanted, CONTROLLER)
    except InvalidRequirement as error:
        raise SourceError(f"{file}: build-system.requires: {error}") from None
    if missing:
        requirements = " ".join(f"'{text}'" for text in wanted)
        raise SourceError(
            f"{file}: build-system.requires has {', '.join(missing)}, which {own if used is own else 'the platform'} "
            f"does not lock (locked: {', '.join(pin.requirement for pin in lock.pins)}). "
            f"Next: {MAKE_LOCK.format(requirements=requirements, folder=shlex.quote(str(folder)))}"
        )
    return lock


def common_lock(target: Target) -> Lock:
    """Return the common build backends, for a Python."""
    return parse_lock(COMMON.read_text(encoding="utf-8"), target, COMMON.parent)


def needed(wanted: Iterable[str], target: Target) -> list[str]:
    """Return the requirements that apply to a Python, without their markers. Raises `InvalidRequirement`."""
    return [without_marker(one) for one in map(Requirement, wanted) if target.applies(one.marker)]


def lacking(lock: Lock, wanted: Iterable[str], target: Target) -> list[str]:
    """Return the requirements of a build that a lock does not fulfil. Raises `InvalidRequirement`."""
    return [
        text
        for text in wanted
        if target.applies(Requirement(text).marker) and not _has(lock, Requirement(text))
    ]


def _has(lock: Lock, wanted: Requirement) -> bool:
    versions = [
        pin.requirement.partition("==")[2] for pin in lock.pins if pin.name == canonicalize_name(wanted.name)
    ]
    return any(wanted.specifier.contains(version, prereleases=True) for version in versions)
