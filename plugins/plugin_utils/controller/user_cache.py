# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Where the controller keeps what can be made again."""

from __future__ import annotations

import os
from pathlib import Path


def user_cache() -> Path:
    """Return Tandem's cache folder as the XDG base directory specification has it."""
    base = os.environ.get("XDG_CACHE_HOME", "")
    return (Path(base) if base.startswith("/") else Path.home() / ".cache") / "tandem"
