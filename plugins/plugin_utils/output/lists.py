# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Previews, API clients, dead letters and the users of data, as text and as documents."""

from __future__ import annotations

import json
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from ...module_utils.times import iso
from ..problems import listing
from .columns import in_columns

PREVIEW_COLUMNS = ("branch", "service", "name", "expires", "by", "url")
Previews = Mapping[str, Any] | None  # `platform.previews`


def _active(previews: Previews) -> list[Mapping[str, Any]]:
    return sorted(previews["active"] if previews else [], key=lambda one: one["expires"])


def preview_table(previews: Previews) -> list[str]:
    """Return a heading and one line per preview, the next one to expire first."""
    rows = [tuple(column.upper() for column in PREVIEW_COLUMNS)]
    for preview in _active(previews):
        cells = {**preview, "expires": time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(preview["expires"]))}
        rows.append(tuple(str(cells[column]) for column in PREVIEW_COLUMNS))
    return in_columns(rows) if rows[1:] else ["There are no previews."]


def previews_text(previews: Previews) -> str:
    """Return the table of `tandem preview`."""
    return "\n".join(preview_table(previews))


def previews_document(previews: Previews) -> dict[str, Any]:
    """Return the document of `tandem preview`."""
    return {
        "previews": [
            {**{key: preview[key] for key in PREVIEW_COLUMNS}, "expires": iso(preview["expires"])}
            for preview in _active(previews)
        ]
    }


def api_clients_document(platform: Mapping[str, Any]) -> dict[str, Any]:
    """Return the API clients, and where their keys are. Looks whether these files exist."""
    folder = Path(platform["secrets_dir"])
    return {
        "api_clients": [
            {
                "name": client["name"],
                "requests": client["requests"],
                "per_seconds": client["per"],
                "secret": client["secret"],
                "file": str(folder / client["secret"]),
                "generated": (folder / client["secret"]).is_file(),
            }
            for client in platform["api_clients"]
        ]
    }


def api_clients_text(platform: Mapping[str, Any]) -> list[str]:
    """Return a line for each API client."""
    lines = []
    for client in api_clients_document(platform)["api_clients"]:
        how = (
            f"tandem secrets show {client['secret']}" if client["generated"] else "tandem deploy generates it"
        )
        quota = f"{client['requests']} requests in {client['per_seconds']} s on each edge"
        lines.append(f"{client['name']}: {quota}, key in {client['file']} ({how})")
    return lines or ["platform_gateway has no clients"]


def dead_letters_document(results: Mapping[str, Sequence[Mapping[str, Any]]]) -> dict[str, Any]:
    """Return what the command `dead-letters` of consumers has printed. `results`: by host, one for each consumer.

    JSON objects with an `id` are dead letters. All else, such as entries of the log, is in `other_output`.
    """
    letters, other = [], []
    for host, found in results.items():
        for result in found:
            for text, value in _values("\n".join(result["stdout_lines"])):
                if isinstance(value, dict) and "id" in value:
                    letters.append({**value, "consumer": result["item"], "host": host})
                else:
                    other.append(text)
    return {"dead_letters": letters, "other_output": other}


def _values(output: str) -> Iterator[tuple[str, Any]]:
    """Yield each JSON object, which may have several lines, with its text; and each other line with None."""
    decoder, start = json.JSONDecoder(), 0
    while start < len(output):
        end = found if (found := output.find("\n", start)) >= 0 else len(output)
        value = None
        if output[start] == "{":
            with suppress(ValueError):
                value, end = decoder.raw_decode(output, start)
        if text := output[start:end].strip():
            yield text, value
        start = end + (output[end : end + 1] == "\n")


def data_users_text(found: Mapping[str, Any]) -> str:
    """Return which services use data that is about to be deleted or replaced, and which hosts were not asked."""
    uses = [(data, names, host) for host, users in found["hosts"].items() for data, names in users.items()]
    kind = "Redis of" if found["kind"] == "redis" else found["kind"]
    lines = []
    for name in sorted({data for data, _, _ in uses}):
        services = {service for data, names, _ in uses if data == name for service in names}
        hosts = [host for data, _, host in uses if data == name]
        lines.append(f"The {kind} {name} is used by {listing(services)}, on {listing(hosts)}.")
    unknown = [f"Not asked: {listing(found['unreachable'])}."] if found["unreachable"] else []
    return "\n".join([*(lines or [f"No service on {listing(found['hosts'])} uses such data."]), *unknown])
