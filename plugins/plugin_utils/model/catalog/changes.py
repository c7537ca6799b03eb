# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Which changes of an entry also change other components."""

from __future__ import annotations

import hashlib
from typing import Any

from .service import Service, backed_up
from .service_names import has_same_user

# Keys of an entry that only configure its own processes. Every other key also configures other components.
OWN_KEYS = frozenset(
    {"app", "canary", "manager", "restart", "limits", "logging", "wsgi", "command", "missed", "timeout"}
    | {"environment", "env_file", "secrets", "volumes", "packages", "jit", "copy_of", "depends_on"}
    | {"image", "entrypoint", "writable"}
    | {"build", "files", "node", "package", "python", "same_user", "working_dir"}
)
# Keys that services of earlier releases did not have: without a value they change nothing.
LATER_KEYS = frozenset(
    {
        "allow_from",
        "connects",
        "container_port",
        "isolated",
        "networks",
        "renamed_from",
        "static_files",
        "update_order",
        "uploads",
    }
)
LATER_DATABASE_KEYS = {"as_owner": False, "others": [], "tls": True}  # with these values


def interface(service: Service) -> str:
    """Return a hash of the keys from which other components are configured: ports, routes, events, database, ...

    `playbooks/deploy.yml` deploys a service alone only while this is the same.
    """
    unset = {key for key in LATER_KEYS if not getattr(service, key)}
    left_out: dict[str, Any] = dict.fromkeys((*OWN_KEYS, *unset), True)
    left_out["database"] = {
        key for key, value in LATER_DATABASE_KEYS.items() if getattr(service.database, key, value) == value
    }
    others = service.model_dump_json(exclude=left_out) + "".join(backed_up(service))
    # The firewall has rules for each Unix user, and the edges know the folders of uploads.
    others += "build" * bool(service.build and service.build.network) + "user" * has_same_user(service)
    others += "".join(service.volumes if service.uploads else ())
    others += "nobody" * (service.allow_from == [])
    return hashlib.sha256(others.encode()).hexdigest()[:12]
