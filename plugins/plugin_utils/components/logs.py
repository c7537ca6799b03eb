# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Where the log stores and their agents run, and their ports."""

from __future__ import annotations

from ..component import Placement
from ..model.platform.inventory import Host, Inventory

VICTORIALOGS_PORT = 9428
LOKI_PORT = 3100
PROMTAIL_PORT = 9080
"""Of the first agent of a host; that of the next Loki has the next port."""


def log_hosts(inventory: Inventory) -> list[Host]:
    """Return the hosts with a log store: the first observing host of each site that has any."""
    return inventory.first_of_each_site("obs")


def stores_logs(store: str) -> Placement:
    """Return the placement of a log store, where the inventory chose it."""
    return Placement(
        "the first obs host of each site",
        lambda host, model: model.platform.logs.store == store and host in log_hosts(model.inventory),
    )


def sends_logs(store: str) -> Placement:
    """Return the placement of what sends logs to a store."""
    return Placement(
        "every host",
        lambda _host, model: model.platform.logs.store == store and bool(log_hosts(model.inventory)),
    )
