# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The logs of several hosts as lines of text or of JSON. Pure functions of what the module service_logs found."""

from __future__ import annotations

import json
from collections.abc import Mapping
from datetime import UTC, datetime
from typing import Any

from ...module_utils.services.logs import lines_of


def lines(found: Mapping[str, Mapping[str, Any]], output_format: str) -> list[str]:
    """Return the entries of all hosts, the oldest first. `found`: the results by host."""
    entries = [(host, entry) for host, result in found.items() for entry in result["entries"]]
    entries.sort(key=lambda item: item[1]["time"])
    if output_format == "json":
        return [json.dumps(_document(host, entry)) for host, entry in entries]
    return [f"{host} | {line}" for host, entry in entries for line in lines_of(entry, host)]


def _document(host: str, entry: Mapping[str, Any]) -> dict[str, Any]:
    time = f"{datetime.fromtimestamp(entry['time'], UTC):%Y-%m-%dT%H:%M:%S.%fZ}"
    return {
        "time": time,
        "host": host,
        **{key: entry[key] for key in ("service", "program", "pid", "message")},
    }


def cut_off(found: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return a line for each host of which earlier entries are missing."""
    return [
        f"{host}: earlier lines are cut off after the last {len(result['entries'])}. Next: raise --lines"
        for host, result in found.items()
        if result["cut"]
    ]
