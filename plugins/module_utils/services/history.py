# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Which releases of a service were deployed to a host: when, by whom, from which commit. Knows nothing of Ansible.

A line of JSON per deployment of another release, in <root>/services/<service>/history. After a rollback, the last line
names the rejected releases: `site.yml` does not deploy them again. A release that did not start is marked as failed.
"""

from __future__ import annotations

import json
import os
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

from . import host
from .releases import ROOT, installed

KEPT = 100


def read(service: str, root: Path = ROOT) -> list[dict[str, Any]]:
    """Return the deployments of a service on this host, the oldest first."""
    try:
        lines = _file(service, root).read_text(encoding="utf-8").splitlines()
    except FileNotFoundError:
        return []
    return [json.loads(line) for line in lines]


def record(service: str, deployment: Mapping[str, Any], root: Path = ROOT) -> None:
    """Add a deployment, unless the last one has the same release and the same rejected releases."""
    known = read(service, root)
    if not known or any(
        known[-1].get(key) != deployment.get(key) for key in ("release", "rejected", "failed")
    ):
        _write(service, [*known, deployment], root)


def mark_failed(service: str, root: Path = ROOT) -> None:
    """Record that the last deployed release did not start, so that no rollback selects it."""
    if known := read(service, root):
        _write(service, [*known[:-1], {**known[-1], "failed": True}], root)


def _write(service: str, deployments: Sequence[Mapping[str, Any]], root: Path) -> None:
    path = _file(service, root)
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = path.with_name(".new-history")
    kept = [*_last_naming(installed(service, root), deployments[:-KEPT]), *deployments[-KEPT:]]
    lines = [json.dumps(item, sort_keys=True) for item in kept]
    with temporary.open("w", encoding="utf-8") as file:
        print(*lines, sep="\n", file=file, flush=True)
        os.fsync(file.fileno())
    temporary.replace(path)


def _last_naming(releases: Collection[str], deployments: Sequence[Mapping[str, Any]]) -> list[Any]:
    """Return the deployments that say last what became of these releases."""
    last = {
        name: number
        for number, item in enumerate(deployments)
        for name in (item["release"], *item["rejected"])
        if name in releases
    }
    return [deployments[number] for number in sorted(set(last.values()))]


def record_all(services: Sequence[Mapping[str, Any]], run: Mapping[str, Any], root: Path = ROOT) -> None:
    """Record the releases with which services were deployed.

    `services`: their manifests; parts are skipped, because they run the release of their service. `run`: `time`
    (seconds of time.time()), `by`, and by service `commits` and `rejected`.
    """
    for service in services:
        name = str(service["name"])
        if service.get("release_of", name) == name:
            deployment = {
                "time": run["time"],
                "by": run["by"],
                "release": service["release"],
                "commit": run["commits"].get(name, ""),
                "rejected": run["rejected"].get(name, []),
            }
            record(name, deployment, root)


def summary(service: str, root: Path = ROOT) -> dict[str, Any]:
    """Return the deployments, and the descriptions of all installed releases by id, the newest first."""
    return {
        "deployments": read(service, root),
        "installed": {name: description(service, name, root) for name in installed(service, root)},
    }


def overview(root: Path = ROOT) -> dict[str, dict[str, Any]]:
    """Return by service what `rollback_order` needs of this host."""
    found = {}
    for name in host.deployed():
        try:
            manifest = host.manifest(name)
        except host.HostError:
            # The deployment that reads this replaces a damaged manifest.
            continue
        service = manifest.get("release_of") or name
        ids = installed(service, root)
        deployments = _last_naming(ids, read(service, root))
        found[service] = {"deployed": manifest["release"], "installed": ids, "deployments": deployments}
    return found


def last_deployments(root: Path = ROOT) -> dict[str, dict[str, Any]]:
    """Return by service the last deployment, with the description of its release if it was a rollback."""
    found = {}
    for path in sorted(root.glob("services/*/history")):
        service = path.parent.name
        # A power loss could leave the file of an earlier version empty.
        if not (known := read(service, root)):
            continue
        last = known[-1]
        if last["rejected"] and last["release"] in installed(service, root):
            last["description"] = description(service, last["release"], root)
        found[service] = last
    return found


def description(service: str, release: str, root: Path = ROOT) -> dict[str, Any]:
    """Return the description of an installed release, as the controller wrote it."""
    path = root / "services" / service / "releases" / release / "RELEASE"
    found: dict[str, Any] = json.loads(path.read_text(encoding="utf-8"))
    if found.pop("format", None) is None and found["scripts"]:
        # The key means that the app is no Python package.
        found.pop("programs", None)
    return found


def _file(service: str, root: Path) -> Path:
    return root / "services" / service / "history"
