# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Which changes of an entry also change other components."""

from __future__ import annotations

import hashlib
from typing import Any

from .service import Service, backed_up, keys_with
from .service_names import has_same_user

# Keys that databases of earlier releases did not have change nothing.
LATER_DATABASE_KEYS = {"as_owner": False, "others": [], "tls": True}  # with these values


def interface(service: Service) -> str:
    """Return a hash of the keys from which other components are configured: ports, routes, events, database, ...

    `playbooks/deploy.yml` deploys a service alone only while this is the same.
    """
    unset = {key for key in keys_with(affects="platform if set") if not getattr(service, key)}
    left_out: dict[str, Any] = dict.fromkeys((*keys_with(affects="process"), *unset), True)
    left_out["database"] = {
        key for key, value in LATER_DATABASE_KEYS.items() if getattr(service.database, key, value) == value
    }
    others = service.model_dump_json(exclude=left_out) + "".join(backed_up(service))
    # The firewall has rules for each Unix user, and the edges know the folders of uploads.
    others += "build" * bool(service.build and service.build.network) + "user" * has_same_user(service)
    others += "".join(service.volumes if service.uploads else ())
    others += "nobody" * (service.allow_from == [])
    return hashlib.sha256(others.encode()).hexdigest()[:12]
