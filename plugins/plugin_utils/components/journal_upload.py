# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The journal uploaders: they send every host's journals to the log stores."""

from __future__ import annotations

from ..component import Certificate, Component
from .logs import sends_logs

COMPONENT = Component(
    name="journal-upload",
    title="the journal uploaders",
    runs_on=sends_logs("victorialogs"),
    certificates=(Certificate("journal-upload"),),
)
