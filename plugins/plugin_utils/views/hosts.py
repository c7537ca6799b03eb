# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Variables of every host: its inventory data, the names of all hosts, its certificates."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NotRequired, TypedDict

from ..component import Certificate, Component, Model, certificate_name
from ..model.platform.inventory import Host, Inventory
from ..model.platform.public_names import certified_names
from ..model.platform.settings import Platform
from ..model.project_files import absolute

COMMON_NAME_LENGTH = 64  # X.520's limit


class HostView(TypedDict):
    """A host. `classes`: its groups that the platform knows."""

    site: str
    address: str
    address6: str | None
    public_address: str
    fqdn: str
    classes: list[str]


class NamesView(TypedDict):
    """A line of /etc/hosts."""

    address: str
    names: list[str]


class CertificateView(TypedDict):
    """A certificate of a host. `provided`: the user's own files. `replaced_on_host`: by one of a public CA."""

    name: str
    common_name: str
    component: str | None
    subject_alt_names: list[str]
    usages: list[str]
    owner: str | None
    group: str | None
    provided: dict[str, str] | None
    replaced_on_host: NotRequired[bool]


def host_view(host: Host) -> HostView:
    """Return what is known of one host."""
    return {
        "site": host.site,
        "address": host.address,
        "address6": host.address6,
        "public_address": host.public_address,
        "fqdn": host.fqdn,
        "classes": list(host.classes),
    }


def etc_hosts_view(inventory: Inventory) -> list[NamesView]:
    """Return every host's address and names, the full one first.

    Only IPv4: load balancers and databases listen there; a name with both would cost a refused connection first.
    """
    return [{"address": host.address, "names": [host.fqdn, host.name]} for host in inventory.hosts.values()]


def certificates_view(host: Host, model: Model) -> list[CertificateView]:
    """Return the certificates that a host's components present."""
    return [
        _public(certificate, model) if certificate.public else _internal(certificate, host)
        for component in model.components
        if component.runs_on(host, model)
        for certificate in component.certificates
    ]


def certificate_units(components: Iterable[Component]) -> dict[str, list[str]]:
    """Return the units to reload by the certificate that has changed."""
    return {
        certificate.name: list(certificate.reload)
        for component in components
        for certificate in component.certificates
        if certificate.reload
    }


def _internal(certificate: Certificate, host: Host) -> CertificateView:
    """Return the certificate of a component on its host."""
    name, user = certificate.name, certificate.user or certificate.name
    addresses = [address for address in (host.address, host.address6) if address is not None]
    return {
        "name": name,
        "common_name": certificate_name(name, host.name) if certificate.full_common_name else host.name,
        "component": name,
        "subject_alt_names": [
            f"DNS:{host.fqdn}",
            f"DNS:{host.name}",
            f"DNS:{certificate_name(name, host.name)}",
            *(f"IP:{address}" for address in addresses),
            *(["DNS:localhost", "IP:127.0.0.1"] if certificate.loopback else []),
        ],
        "usages": ["server", "client"],
        "owner": user,
        "group": user,
        "provided": None,
    }


def edge_certificate_view(platform: Platform) -> dict[str, str] | None:
    """Return the controller's files of one's own edge certificate; null when the platform's authority signs it."""
    own = platform.edge_certificate
    if own is None:
        return None
    return {key: absolute(platform.project_dir, path) for key, path in own.model_dump().items()}


def _public(certificate: Certificate, model: Model) -> CertificateView:
    """Return the certificate of all public names."""
    names = certified_names(model.catalog, model.platform)
    short = [name for name in names if len(name) <= COMMON_NAME_LENGTH]
    return {
        "name": certificate.name,
        "common_name": short[0] if short else certificate.name,
        "component": None,
        "subject_alt_names": [f"DNS:{name}" for name in names],
        "usages": ["server"],
        "owner": certificate.user,
        "group": certificate.user,
        "provided": edge_certificate_view(model.platform),
        "replaced_on_host": model.platform.acme is not None,
    }
