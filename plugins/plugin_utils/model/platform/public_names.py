# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The names at which users reach the services, and what must work for them at a site."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ..catalog.entries import Catalog
from ..catalog.service import Service
from ..names import covers
from .settings import Platform


@dataclass(frozen=True)
class Check:
    """What an edge must be able to do for one or more public names.

    ``name`` is the first of them. ``services`` need a usable host; static sites are not among them. ``writes`` must be
    able to write.
    """

    name: str
    ingress: Literal["nginx", "haproxy"]
    services: tuple[str, ...]
    writes: str | None


@dataclass(frozen=True)
class PublicName:
    """A name, where the inventory has it, and its services: those with a route there."""

    where: str
    ingress: Literal["nginx", "haproxy"]
    services: tuple[str, ...]


def certified_names(catalog: Catalog, platform: Platform) -> list[str]:
    """Return the platform's public names and the services' own host names; that of previews as a wildcard."""
    own = [
        name for service in catalog.services.values() for name in (*service.hostnames, *service.redirect_from)
    ]
    wildcard = preview_wildcard(platform)
    names = [*platform.public_names, *(name for name in own if not covers(wildcard, name)), wildcard]
    return list(dict.fromkeys(filter(None, names)))


def preview_wildcard(platform: Platform) -> str:
    """Return the name that certificates have for all previews; empty if each needs its own, as with http-01."""
    single = platform.previews is None or (platform.acme is not None and platform.acme.challenge == "http-01")
    return "" if single or platform.previews is None else platform.previews.wildcard


def public_names(catalog: Catalog, platform: Platform) -> dict[str, PublicName]:
    """Return all names at which users reach services."""
    routed = {name: service for name, service in catalog.services.items() if service.routes}
    shared = {name: service for name, service in routed.items() if not service.hostnames}
    found = {name: _public("platform_public_names", shared) for name in platform.public_names}
    for key in ("hostnames", "redirect_from"):
        for name, service in routed.items():
            for hostname in getattr(service, key):
                if hostname not in found:
                    own = {other: entry for other, entry in routed.items() if hostname in getattr(entry, key)}
                    found[hostname] = _public(catalog.where(name, key), own)
    return found


def _public(where: str, services: dict[str, Service]) -> PublicName:
    """With services at both ingresses, the name leads to NGINX, as it does for browsers that know one address."""
    only_haproxy = services and all(service.ingress == "haproxy" for service in services.values())
    checked = tuple(name for name, service in services.items() if not service.static)
    return PublicName(where, "haproxy" if only_haproxy else "nginx", checked)


def checks(catalog: Catalog, platform: Platform) -> dict[str, Check]:
    """Return the check of each public name that the platform's name servers answer; equal ones are shared."""
    if platform.dns is None:
        return {}
    shared: dict[tuple[object, ...], Check] = {}
    found = {}
    for name, public in public_names(catalog, platform).items():
        if name not in platform.dns.external_names:
            answer = platform.dns.names.get(name)
            writes = answer.writes if answer else None
            what = (public.ingress, public.services, writes)
            # No host name has an underscore.
            check = Check(name.replace("*", "_any"), public.ingress, public.services, writes)
            found[name] = shared.setdefault(what, check)
    return found
