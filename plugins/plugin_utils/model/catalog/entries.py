# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The catalog after it was read: its entries, and where their values were written."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ..merge import contains
from .parts import FROM_PARENT
from .service import Service

FIRST, SECOND = "services", "services_override"
SHARED_PREFIX = "x-"  # entries that exist to carry YAML anchors


@dataclass(frozen=True)
class Sources:
    """Where the values of entries were written.

    ``entries``: as they were written, both files merged, and the derived ones; ``parents``: of parts; ``derived``:
    the names of the relays that nobody wrote.
    """

    entries: Mapping[str, Any]
    override: Mapping[str, Any]
    parents: Mapping[str, str]
    derived: frozenset[str] = frozenset()

    def where(self, service: str, *path: str | int) -> str:
        """Return the key in the user's files: of the entry and below the file that gave it its value.

        ``services.NAME.path``, or ``services_override.NAME.path`` where the override has that key; what a part
        takes from its parent is the parent's key.
        """
        taken = path and path[0] in FROM_PARENT and not contains(self.entries[service], path)
        if service in self.parents and taken:
            service = self.parents[service]
        root = SECOND if path and contains(self.override, (service, *path)) else FIRST
        text = f"{root}.{service}"
        for part in path:
            text += f"[{part}]" if isinstance(part, int) else f".{part}"
        return text


@dataclass(frozen=True)
class Catalog:
    """The merged catalog, in its order, with the relays that are derived at its end.

    ``services``: the entries by name, parts with all that they take from their parents. ``entries``: those and,
    without their wrong keys, the ones that rules between entries must not see. ``names``: also of entries that
    can't be read at all.
    """

    services: Mapping[str, Service]
    entries: Mapping[str, Service]
    names: frozenset[str]
    sources: Sources

    def where(self, service: str, *path: str | int) -> str:
        """Return the key in the user's files."""
        return self.sources.where(service, *path)

    def service_of(self, name: str) -> str:
        """Return the service to which an entry belongs: its parent, or the entry itself."""
        return self.sources.parents.get(name, name)

    def processes(self, service: str) -> dict[str, Service]:
        """Return a service's own entry and those of its parts."""
        return {name: entry for name, entry in self.services.items() if self.service_of(name) == service}

    def secret_path(self, key: str) -> str:
        """Return the name in the secret store of ``SERVICE/SECRET``. It has the first name of the service."""
        name, _, secret = key.partition("/")
        service = self.services.get(name)
        return f"services/{(service and service.renamed_from) or name}/{secret}"

    def secret_kinds(self) -> dict[str, str]:
        """Return the kinds of all secrets that are made, by ``SERVICE/SECRET``; a part's are its parent's."""
        return {
            f"{self.service_of(name)}/{secret.name}": secret.kind or "random"
            for name, service in self.services.items()
            for secret in service.secrets
            if secret.public_of is None
        }
