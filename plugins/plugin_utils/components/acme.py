# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The certificates that the edges request from a public CA: which names share one, and how they are validated."""

from __future__ import annotations

import itertools
from collections import Counter
from typing import TypedDict

from ..component import Model
from ..model.names import WILDCARD, covers
from ..model.platform.acme import MOST_NAMES, Acme
from ..model.platform.public_names import certified_names, preview_wildcard
from ..problems import Report
from .dns import CHALLENGES, name_servers, zone_of

# Let's Encrypt issues 50 certificates a week for the names below one registered domain. The edges share them, each with
# certificates of its own, and some must remain for changes.
ISSUED_A_WEEK = 50
OWN_OF_DOMAIN = 10
# Let's Encrypt accepts 300 orders of an account in three hours.
ORDERS = 240


class ServiceCertificateView(TypedDict):
    """A certificate for names of services."""

    name: str
    names: list[str]
    challenge: str


class AcmeView(TypedDict):
    """The certificates of an edge. `challenge` and `names`: of the one for the platform's public names."""

    directory_url: str
    email: str | None
    challenge: str
    names: list[str]
    certificates: list[ServiceCertificateView]
    most_orders: int
    account_secret: str
    name_servers: list[str]
    zones: list[str]


def service_certificates(model: Model) -> list[ServiceCertificateView]:
    """Return the services' certificates.

    They lack the names in ``platform_public_names``. Each service has one for all names that are validated in the same
    way. If many have names below one domain, the first ones have their own, and the others share one: a further service
    changes only that. A certificate is named after a host name, so that a service keeps it if it is renamed or lists
    its names in another order.
    """
    most = min(OWN_OF_DOMAIN, max(ISSUED_A_WEEK // max(len(model.inventory.of("edge")), 1) - 1, 0))
    taken = set(model.platform.public_names)
    number = Counter({_domain(name) for name in taken})
    found: dict[str, ServiceCertificateView] = {}
    previews = preview_wildcard(model.platform)
    owners = [(*service.hostnames, *service.redirect_from) for service in model.catalog.services.values()]
    shared = {name for listed in owners for name in listed if covers(previews, name)} - {previews}
    for listed in [*owners, (previews,) if previews else ()]:
        names = sorted(
            (name for name in dict.fromkeys(listed) if name not in taken and name not in shared),
            key=lambda name: _challenge(name, model),
        )
        taken.update(names)
        for challenge, group in itertools.groupby(names, lambda name: _challenge(name, model)):
            own = list(group)
            domains = {_domain(name) for name in own}
            full = [domain for domain in sorted(domains) if number[domain] >= most]
            number.update([] if full else domains)
            # No host name has an underscore.
            first = min(own, key=lambda name: (name.startswith(WILDCARD), name))
            name = f"{challenge}_{full[0]}" if full else first.replace("*", "_any")
            found.setdefault(name, {"name": name, "names": [], "challenge": challenge})["names"] += own
    return list(found.values())


def _domain(name: str) -> str:
    """Return the registered domain, or a domain above it, as for names below co.uk."""
    return ".".join(name.split(".")[-2:])


def acme_view(model: Model) -> AcmeView | None:
    """Return which certificates the edges request, and where; null if they request none."""
    acme, dns = model.platform.acme, model.platform.dns
    if acme is None:
        return None
    with_dns = acme.challenge == "dns-01" and dns is not None
    return {
        "directory_url": acme.directory_url,
        "email": acme.email,
        # One way for all: http-01, if any needs it.
        "challenge": max(_challenge(name, model) for name in model.platform.public_names),
        "names": list(model.platform.public_names),
        "certificates": service_certificates(model),
        "most_orders": ORDERS // max(len(model.inventory.of("edge")), 1),
        "account_secret": "acme/account",
        "name_servers": [f"{server.address}:{CHALLENGES.port}" for server in name_servers(model)]
        if with_dns
        else [],
        "zones": list(dns.zones) if with_dns and dns else [],
    }


def _challenge(name: str, model: Model) -> str:
    """Return how a name is validated. Other name servers have none of the platform's responses."""
    acme, dns = model.platform.acme, model.platform.dns
    if acme is None or (dns and name in dns.external_names and not name.startswith(WILDCARD)):
        return "http-01"
    return acme.challenge


def check_acme(acme: Acme, model: Model, report: Report) -> None:
    """Refuse names for which the CA would issue no certificate."""
    if model.platform.edge_certificate is not None:
        fix = "remove it, or platform_edge_certificate"
        report.refuse("platform_acme", "is there together with platform_edge_certificate", fix)
    for names in (model.platform.public_names, *(item["names"] for item in service_certificates(model))):
        if len(names) > MOST_NAMES:
            fix = f"use at most {MOST_NAMES} names, or your own certificate (platform_edge_certificate)"
            report.refuse("platform_acme", f"can't request one certificate for {len(names)} names", fix)
    where = "platform_acme.challenge"
    if acme.challenge == "dns-01":
        return _check_zones(where, model, report)
    for name in certified_names(model.catalog, model.platform):
        if name.startswith(WILDCARD):
            report.refuse(where, f"http-01 can't validate {name}", "write challenge: dns-01")
    return None


def _check_zones(where: str, model: Model, report: Report) -> None:
    dns = model.platform.dns
    for name in certified_names(model.catalog, model.platform):
        if dns is None or (zone_of(name, dns.zones) is None and name not in dns.external_names):
            fix = "add its zone to platform_dns.zones, or use http-01"
            report.refuse(where, f"{name} is in no zone of the platform's name servers", fix)
    if not model.platform.firewall.enabled:
        fix = "enable platform_firewall, or use http-01"
        report.refuse(where, "needs the firewall, which protects the name servers' control port", fix)
