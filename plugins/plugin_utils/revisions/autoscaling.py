# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The files of the autoscaling controller on a host (docs/how-to/autoscale.md)."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

# The controller on a host is made of these modules of plugins/module_utils, as a package of its own.
PACKAGE = "tandem_autoscale"
SERVICES = (
    *("autoscale_controller", "autoscaling", "causes", "haproxy", "health", "host", "instances", "managers"),
    *("plan", "roll", "supervisord", "supervisord_rpc"),
)
MODULES = ("host/systemd", *(f"services/{name}" for name in SERVICES))
UNITS = "/etc/systemd/system"


def measure_entries(service: str, unit: str | None) -> dict[str, list[Any]]:
    """Return the entries of the unit that prints the length of a service's queues, None without queues."""
    path = f"{UNITS}/{service}-queue-length.service"
    if unit is None:
        return {"directories": [], "files": [], "absent": [path]}
    return {"directories": [], "files": [{"path": path, "content": unit}], "absent": []}


def program_entries(
    services: Iterable[Mapping[str, Any]], modules: Path, library: str
) -> dict[str, list[Any]]:
    """Return the entries of the controller's modules, found in the folder ``modules``, where a service needs them."""
    if not any(view.get("autoscale") for view in services):
        return {"directories": [], "files": [], "absent": []}
    folder = f"{library}/{PACKAGE}"
    files = [{"path": f"{folder}/{name}.py", "source": str(modules / f"{name}.py")} for name in MODULES]
    folders = [folder, f"{folder}/host", f"{folder}/services"]
    files += [{"path": f"{path}/__init__.py", "content": ""} for path in folders]
    return {"directories": [{"path": path} for path in (library, *folders)], "files": files, "absent": []}
