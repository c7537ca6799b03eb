# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Rules for copies in the catalog: who reaches them, and what they still have of their originals."""

from __future__ import annotations

from ...problems import Report, listing
from ..catalog.entries import Catalog
from ..catalog.service_paths import behind_nginx
from ..copies.entries import acts_alone
from ..copies.variables import Own, Verdict, copied_value


def is_isolated(name: str, catalog: Catalog) -> bool:
    """Return whether an entry or its service has `isolated`."""
    service = catalog.services[name]
    return service.isolated or catalog.services.get(catalog.service_of(name), service).isolated


def check_allow_from(catalog: Catalog, report: Report) -> None:
    """Refuse networks that the edges could not apply: they do so for a whole host name."""
    for name, service in catalog.services.items():
        if service.allow_from is None:
            continue
        where = catalog.where(name, "allow_from")
        if not service.hostnames or not service.routes:
            report.refuse(where, "needs own host names and routes", "add hostnames and routes, or remove it")
        elif service.ingress != "nginx":
            report.refuse(where, "is applied only by NGINX", "remove ingress: haproxy, or allow_from")
    for hostname, services in behind_nginx(catalog).items():
        given = [(name, set(one.allow_from)) for name, one in services.items() if one.allow_from is not None]
        for name, networks in given if hostname else ():
            if networks != given[0][1]:
                report.refuse(
                    catalog.where(name, "allow_from"),
                    f"differs from that of {given[0][0]}, which also has {hostname}",
                    "write the same networks, or use another host name",
                )


def check_copies(catalog: Catalog, report: Report) -> None:
    """Say how a copy can act for its original, until somebody has decided on `isolated`."""
    for name, service in catalog.services.items():
        if service.copy_of is None or "isolated" in service.model_fields_set:
            continue
        processes = catalog.processes(name)
        originals = [entry.environment for entry in catalog.processes(service.copy_of).values()]
        shared = {
            variable
            for entry in processes.values()
            for variable, value in entry.environment.items()
            if any(value == original.get(variable) for original in originals)
            and isinstance(copied_value(variable, value, Own("")), Verdict)
        }
        alone = [part for part, entry in processes.items() if acts_alone(part, entry.model_dump())]
        steps = [
            *([f"check {listing(shared)}, which have the original's values"] if shared else []),
            *([f"remove {listing(alone)}, unless the copy shall act by itself"] if alone else []),
            *(
                ["add allow_from if it has real data"]
                if service.routes and service.allow_from is None
                else []
            ),
            "add isolated: true, or false to keep it as it is",
        ]
        report.warn(
            f"{catalog.where(name)}: this copy may act for {service.copy_of}, for example send its mails. "
            f"Next: {'; '.join(steps)}"
        )
