# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Which data the services on this host use, by their deployed files. Knows nothing of Ansible."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress

from .. import redis_status
from . import host

KINDS = ("component", "database", "redis", "volume")
# The password and a variable that a service gets from a component. An own secret can have the name of the password.
COMPONENTS = {
    "rabbitmq": ("broker_password", r"^BROKER_CA="),
    "redis": ("redis_password", r'^REDIS_(HOST="|URL=".*@)127\.0\.0\.1'),
    "valkey": ("valkey_password", r"^VALKEY_CA="),
}


def users(kind: str, name: str = "") -> dict[str, list[str]]:
    """Return the services that use data of a kind, by its name; with `name`, only of that. Raises `HostError`."""
    uses = {(*use, service) for service in host.deployed() for use in _used(service)}
    # A Redis also runs on hosts without its service, and while that is removed.
    with suppress(ValueError):
        uses |= {("component", "redis", owner) for owner in redis_status.read(0, redis_status.STATUS)}
    found: dict[str, list[str]] = {}
    for of_kind, data, service in sorted(uses):
        if of_kind == kind and name in ("", data):
            found.setdefault(data, []).append(service)
    return found


def _used(service: str) -> Iterator[tuple[str, str]]:
    """Yield kind and name of all that a service uses."""
    manifest = host.manifest(service)
    if manifest.get("database"):
        yield "database", manifest["database"]
    for volume in manifest.get("volumes", ()):
        if not volume.endswith(":ro"):
            yield "volume", volume.partition(":")[0]
    revision = host.SETTINGS / service / "revisions" / manifest["revision"]
    environment = host.read_text(revision / "environment") or ""
    for component, (password, variable) in COMPONENTS.items():
        if (revision / "credentials" / password).exists() and re.search(variable, environment, re.MULTILINE):
            yield "component", component
            if component == "redis":
                yield "redis", manifest.get("release_of") or service
