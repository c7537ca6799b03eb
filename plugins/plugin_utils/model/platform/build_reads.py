# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""``platform_build_reads``: what builds may read on the controller besides what they need."""

from __future__ import annotations

import re
from typing import Annotated

from pydantic import AfterValidator

from ...problems import Report
from ..catalog.entries import Catalog
from ..catalog.service import source_kind
from ..schema import wrong


def _build_read(value: str) -> str:
    if not re.fullmatch(r"[A-Za-z_]\w*|~/.*|/.+", value, re.ASCII):
        raise wrong(
            f"{value!r} is neither a variable nor a path", "write a name, or a path that starts with ~/ or /"
        )
    return value


BuildRead = Annotated[str, AfterValidator(_build_read)]


def check_build_reads(reads: list[BuildRead] | None, catalog: Catalog, report: Report) -> None:
    """Say what builds can read if nobody decided it, and the catalog has projects to build."""
    builds = any(
        service.image is None and not service.part_of and source_kind(service.app) == "folder"
        for service in catalog.services.values()
    )
    if reads is None and builds:
        report.warn(
            "platform_build_reads is not set, so build scripts can read your environment variables and your home "
            "folder, except its keys for SSH, GnuPG and Tandem. Write  platform_build_reads: []  to hide them. If a "
            "build needs some, it fails and names them"
        )
