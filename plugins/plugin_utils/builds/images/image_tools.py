# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Start the tools for images, which can't run in the sandbox. None of them gets the recovery key."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ...secrets import recovery_keys

PROGRAMS = ("docker", "buildah", "skopeo")


def run(
    command: Sequence[str | Path], env: Mapping[str, str] | None = None, **options: Any
) -> subprocess.CompletedProcess[Any]:
    """Run one of `PROGRAMS` as `subprocess.run` does, and return its result for any exit code. Raises `ValueError`."""
    if command[0] not in PROGRAMS or options.keys() & {"executable", "shell"}:
        raise ValueError(f"{command[0]} must run in the sandbox, by Sandbox.run")
    given = dict(os.environ if env is None else env)
    given.pop(recovery_keys.VARIABLE, None)
    return subprocess.run(command, env=given, check=False, **options)
