# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Debian's packages of the components, which a new host installs in one transaction.

The roles install what is still missing. Postgres is left to its role, which first prevents that the package creates a
cluster.
"""

from __future__ import annotations

from ..component import Model
from ..components.exporters import exporters_view
from ..model.platform.inventory import Host

# Valkey speaks the protocol of Redis.
EXPORTERS = {"valkey": "redis"}


def packages_view(host: Host, model: Model) -> list[str]:
    """Return the packages of the components that run on a host."""
    found = {
        package
        for component in model.components
        if component.runs_on(host, model)
        for package in component.packages
    }
    exporters = {f"prometheus-{EXPORTERS.get(name, name)}-exporter" for name in exporters_view(host, model)}
    return sorted(found | exporters)
