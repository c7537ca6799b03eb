# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Wildcards among the host names of services."""

from __future__ import annotations

from collections.abc import Sequence

from ...problems import Report, shown
from ..catalog.entries import Catalog
from ..names import WILDCARD, covers


def check_wildcards(catalog: Catalog, public_names: Sequence[str], report: Report) -> None:
    """Refuse wildcards that stand for a name of the platform, and redirects to a wildcard."""
    for name, service in catalog.services.items():
        for number, hostname in enumerate(service.hostnames):
            for public in public_names:
                if covers(hostname, public):
                    report.refuse(
                        catalog.where(name, "hostnames", number),
                        f"{shown(hostname)} stands for {public}, too, which is in platform_public_names",
                        f"move {public} from there to the hostnames of the services that it leads to",
                    )
        wildcards = [hostname for hostname in service.hostnames if hostname.startswith(WILDCARD)]
        if service.redirect_from and wildcards and wildcards == service.hostnames:
            report.refuse(
                catalog.where(name, "redirect_from"),
                "needs a host name that is no wildcard",
                "add the name to which users are redirected to hostnames",
            )
