# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Files with variables, as systemd reads them."""

from __future__ import annotations

import re
from collections.abc import Mapping


def environment_text(values: Mapping[str, str]) -> str:
    """Return an EnvironmentFile, in which nothing is expanded (systemd.exec: quotes and backslashes only)."""
    quoted = {name: re.sub(r'([\\"`$])', r"\\\1", value) for name, value in values.items()}
    return "".join(f'{name}="{quoted[name]}"\n' for name in sorted(quoted))


def variable(text: str, name: str) -> str:
    """Return a value of such a file. Raises `ValueError` if it has none."""
    values = dict(re.findall(r'(?ms)^([^=\n]+)="((?:[^"\\]|\\.)*)"$', text))
    if name not in values:
        raise ValueError(f"{name} is not set")
    return re.sub(r"(?s)\\(.)", r"\1", values[name])
