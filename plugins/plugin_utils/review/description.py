# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""An inventory as the hosts record it: names, and digests in the place of values."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Mapping
from typing import Any

from ..derivation.derive import Inputs
from ..model.merge import merged

# They concern only the controller.
LOCAL = ("platform_secrets_dir", "platform_project_dir", "platform_build_reads")
SERVICE = "services."


def describe(
    inputs: Inputs, platform: Mapping[str, Any], role_variables: Mapping[str, Any], folders: Iterable[str]
) -> dict[str, Any]:
    """Return hosts, services and settings of an inventory, without previews.

    `platform`: what was derived from it. `folders`: paths that differ between controllers.
    """
    names = platform["catalog_services"]
    written = merged(inputs.services or {}, inputs.override or {})
    values = {
        **{key: value for key, value in inputs.platform.items() if key not in LOCAL},
        **role_variables,
        **{f"hosts.{name}": host for name, host in platform["hosts"].items()},
        **{SERVICE + name: written[name] for name in names if name in written},
    }
    paths = sorted(filter(None, folders), key=len, reverse=True)
    views = {view["name"]: view for host in platform["views"].values() for view in host["services"]}
    sites = {
        name: interface
        for host in platform["views"].values()
        for name, interface in (host["nginx"] or {}).get("sites", {}).items()
    }
    return {
        "confirm_changes": platform["confirm_changes"],
        "hosts": list(platform["hosts"]),
        "services": {
            name: _service(name, platform["services"][name], views.get(name, {"interface": sites.get(name)}))
            for name in names
        },
        "settings": {key: digest(value, paths) for key, value in values.items()},
    }


def _service(name: str, entry: Mapping[str, Any], view: Mapping[str, Any]) -> dict[str, Any]:
    """Return by what an entry is recognized, and where its data is."""
    is_part = bool(entry["part_of"])
    has_secrets = not is_part and any(not secret["public_of"] for secret in entry["secrets"])
    return {
        "interface": view["interface"],
        "app": None if is_part else entry["image"] or entry["app"],
        "port": entry["port"],
        "routes": [f"{host}{route}" for host in entry["hostnames"] or [""] for route in entry["routes"]],
        "database": entry["database"]["name"] if entry["database"] and not is_part else None,
        "secrets": (entry["renamed_from"] or name) if has_secrets else None,
        "redis": (entry["renamed_from"] or name) if entry["redis"] and not is_part else None,
        "volumes": [volume.partition(":")[0] for volume in entry["volumes"] if not volume.endswith(":ro")],
        "user": view.get("user"),
        "queues": bool(entry["consumes"] or entry["broker"]),
        "renamed_from": None if is_part else entry["renamed_from"],
    }


def digest(value: Any, folders: Iterable[str] = ()) -> str:
    """Return what the record has in the place of a value. `folders` are left out of it."""
    text = json.dumps(_with_text_keys(value), sort_keys=True, ensure_ascii=False, default=str)
    for folder in folders:
        text = text.replace(folder, "")
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:12]


def _with_text_keys(value: Any) -> Any:
    """Return a value whose keys can be sorted."""
    if isinstance(value, Mapping):
        return {str(key): _with_text_keys(item) for key, item in value.items()}
    return [_with_text_keys(item) for item in value] if isinstance(value, list) else value
