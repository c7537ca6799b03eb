# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""``platform_dns`` and ``platform_virtual_ips``: how users find the edges."""

from __future__ import annotations

import ipaddress
import re
from typing import Annotated, Literal

from pydantic import AfterValidator, Field

from .. import names
from ..catalog.values import DnsName
from ..schema import NetworkText, Strict, wrong

LOWEST_TTL = 5  # gdnsd's own minimum; many resolvers raise lower ones


def _address_and_port(value: str) -> str:
    address, _, port = value.rpartition(":")
    try:
        ipaddress.IPv4Address(address)
    except ValueError:
        address = ""
    if not address or not re.fullmatch(r"\d{1,5}", port) or not 1 <= int(port) <= 65535:
        raise wrong(f"{value!r} is not an IPv4 address with a TCP port", "write it as 192.0.2.1:53")
    return value


def _address(version: int) -> AfterValidator:
    def check(value: str) -> str:
        try:
            address = ipaddress.ip_address(value)
        except ValueError:
            address = None
        if address is None or address.version != version:
            raise wrong(f"{value!r} is not an IPv{version} address", f"write an IPv{version} address")
        return str(address)

    return AfterValidator(check)


KnownName = Annotated[str, AfterValidator(names.ascii_name)]  # compared with those that are DNS names


class NameAnswer(Strict):
    """How one public name is answered."""

    answer: Annotated[
        Literal["nearest", "all"],
        Field(description="The edges of the nearest site, or those of `all` sites."),
    ] = "nearest"
    writes: Annotated[
        str | None,
        Field(description="A service: sites where its path `/health/writable` fails are left out."),
    ] = None


class Dns(Strict):
    """Name servers on the edges, for the public names."""

    zones: Annotated[
        list[DnsName],
        Field(
            min_length=1,
            description="Zones that are delegated to the edges. Every public name must be in one of them, or in "
            "`external_names`.",
            examples=["zones: [shop.example.org]"],
        ),
    ]
    networks: Annotated[
        dict[str, list[NetworkText]],
        Field(
            default_factory=dict,
            description="By site, the networks of users (or of their resolvers) that are near it. Others get the "
            "site whose name server their resolver asks.",
        ),
    ]
    names: Annotated[
        dict[KnownName, NameAnswer],
        Field(default_factory=dict, description="How single public names are answered."),
    ]
    external_names: Annotated[
        list[KnownName],
        Field(default_factory=list, description="Public names that other name servers answer."),
    ]
    uplink_checks: Annotated[
        list[Annotated[str, AfterValidator(_address_and_port)]],
        Field(
            default_factory=list,
            description="Addresses with TCP ports outside the platform, such as `192.0.2.53:53`. A site that can "
            "connect to none of them is left out, because its users can't reach it either.",
        ),
    ]
    ttl: Annotated[
        int,
        Field(ge=LOWEST_TTL, le=3600, description="Seconds for which resolvers keep an answer, 5 to 3600."),
    ] = LOWEST_TTL


class VirtualIp(Strict):
    """An address that one of a site's edges has, and another one takes over."""

    address: Annotated[
        str, _address(4), Field(description="An IPv4 address.", examples=["address: 192.0.2.70"])
    ]
    address6: Annotated[Annotated[str, _address(6)] | None, Field(description="An IPv6 address.")] = None
    router_id: Annotated[
        int,
        Field(
            ge=1,
            le=255,
            description="VRRP's number of the address, 1 to 255; unique in the network segment.",
            examples=["router_id: 70"],
        ),
    ]
