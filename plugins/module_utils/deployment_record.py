# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The record on a host of what was deployed to its platform. Knows nothing of Ansible."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from . import previews
from .host.placing import Ownership, write_file
from .secret_copy import FOLDER
from .services import host

RECORD = FOLDER / "deployed.json"
HOSTS = Path("/etc/hosts")
NODE = (
    Path("/var/lib/postgresql/17/node/PG_VERSION"),
    Path("/etc/systemd/system/multi-user.target.wants/tandem-postgres.service"),
)


def read(path: Path = RECORD, hosts: Path = HOSTS) -> dict[str, Any]:
    """Return the record. Earlier versions of Tandem kept none; their files tell the hosts and the services."""
    if path.exists():
        return dict(json.loads(path.read_text(encoding="utf-8")))
    services = {}
    for name in host.deployed():
        if not previews.NAME.match(name):
            with suppress(host.HostError):  # the deployment replaces a damaged manifest
                services[name] = _service(host.manifest(name))
    return {"hosts": _hosts(hosts), "services": services}


def has_node() -> bool:
    """Return whether this host has the data of a Postgres node, and starts it."""
    return all(map(os.path.exists, NODE))


def write(record: Mapping[str, Any], path: Path = RECORD) -> None:
    """Save a record."""
    path.parent.mkdir(mode=0o700, exist_ok=True)
    write_file(str(path), json.dumps(record).encode(), Ownership(os.getuid(), os.getgid(), 0o600))


def _hosts(path: Path) -> list[str]:
    """Return the hosts in the file of the role `base`, which has the lines ADDRESS NAME.DOMAIN NAME."""
    text = host.read_text(path) or ""
    lines = [line.split() for line in text.splitlines()] if "base_etc_hosts_extra" in text else []
    return [words[2] for words in lines if len(words) == 3 and words[1].startswith(f"{words[2]}.")]


def _service(manifest: Mapping[str, Any]) -> dict[str, Any]:
    volumes = [text.partition(":")[0] for text in manifest.get("volumes", ()) if not text.endswith(":ro")]
    return {key: manifest.get(key) for key in ("port", "database", "user")} | {"volumes": volumes}
