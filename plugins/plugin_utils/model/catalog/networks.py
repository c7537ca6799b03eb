# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What an entry may connect to besides the platform's components: ``connects``, and Compose's ``networks``."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Annotated, Any

from pydantic import AfterValidator, BeforeValidator

from ..schema import as_list, wrong

INTERNET = "internet"
Network = ipaddress.IPv4Network | ipaddress.IPv6Network
ADDRESSES = "write an address or network, with a port if possible, as in 192.0.2.9:443 or [2001:db8::9]:443"


# Services of clouds that give a host's credentials to whoever asks them from the host.
METADATA = (
    *("169.254.0.0/16", "100.100.100.200/32", "168.63.129.16/32", "192.0.0.192/32"),
    *("fe80::/10", "fd00:ec2::254/128", "fd20:ce::254/128"),
)
# What is not the internet.
PRIVATE = (
    *("0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "172.16.0.0/12", "192.0.0.0/24"),
    *("192.168.0.0/16", "198.18.0.0/15", "224.0.0.0/3"),
    *("::/16", "64:ff9b:1::/48", "2002::/16", "fc00::/7", "fec0::/10", "ff00::/8"),
)
LOOPBACK = ("127.0.0.0/8", "::1/128")


def parsed(networks: Iterable[str]) -> list[Network]:
    """Return networks, and those of IPv4 also as a gateway from IPv6 to IPv4 sees them (RFC 6052)."""
    found = [ipaddress.ip_network(network) for network in networks]
    return [*found, *(_behind_gateway(item) for item in found if isinstance(item, ipaddress.IPv4Network))]


def is_metadata(network: Network) -> bool:
    """Return whether a network has only metadata services."""
    return any(
        network.subnet_of(item)  # type: ignore[arg-type]
        for item in parsed(METADATA)
        if item.version == network.version
    )


def _behind_gateway(network: ipaddress.IPv4Network) -> Network:
    first = int(ipaddress.IPv6Address("64:ff9b::")) + int(network.network_address)
    return ipaddress.IPv6Network((first, 96 + network.prefixlen))


@dataclass(frozen=True)
class Destination:
    """Addresses outside the platform's declarations; without a port all of them."""

    network: Network
    port: int | None

    def __str__(self) -> str:
        """Return it as users write it."""
        single = self.network.num_addresses == 1
        text = str(self.network.network_address if single else self.network)
        if self.port is None:
            return text
        return f"[{text}]:{self.port}" if self.network.version == 6 else f"{text}:{self.port}"


def destination(value: str) -> Destination:
    """Read ``192.0.2.9:443``, ``198.51.100.0/24`` or ``[2001:db8::9]:443``. Raises ValueError."""
    found = re.fullmatch(r"\[(?P<v6>[^\]]+)\](?::(?P<p6>\d{1,5}))?|(?P<v4>[^:]+)(?::(?P<p4>\d{1,5}))?", value)
    text, port = (found["v6"] or found["v4"], found["p6"] or found["p4"]) if found else (value, None)
    if port is not None and not 1 <= int(port) <= 65535:
        raise ValueError(f"{port} is not a port")
    return Destination(ipaddress.ip_network(text), int(port) if port else None)


def _connects(value: str) -> str:
    if value == INTERNET:
        return value
    try:
        found = destination(value)
    except ValueError as error:
        if re.search(r"[A-Za-z]", value) and "::" not in value:
            fix = f"write {INTERNET}, or the addresses of this name, as in 192.0.2.9:443"
            raise wrong(f"{value!r} is a name, but a firewall compares addresses", fix) from error
        raise wrong(f"{value!r} is not an address: {error}", ADDRESSES) from error
    if found.network.prefixlen == 0:
        fix = f"write {INTERNET}, and the private networks that it needs"
        raise wrong(f"{value!r} contains all addresses, also those of the platform", fix)
    return str(found)


Connects = Annotated[list[Annotated[str, AfterValidator(_connects)]], BeforeValidator(as_list)]


def _networks(value: Any) -> Any:
    """Take Compose's mapping for the list of its names."""
    if not isinstance(value, Mapping):
        return value
    for name, options in value.items():
        if options:
            raise wrong(f"{name} has options", "write only the names of the networks, as in [app-net]")
    return list(value)


def _network(value: str) -> str:
    if not re.fullmatch(r"[A-Za-z0-9][A-Za-z0-9_.-]*", value):
        raise wrong(f"{value!r} is not the name of a network", "use letters, digits, -, _ and .")
    return value


Networks = Annotated[list[Annotated[str, AfterValidator(_network)]], BeforeValidator(_networks)]


def joined(entries: Mapping[str, Any]) -> dict[str, Any]:
    """Return the entries as written, in which those that share a network call each other.

    A service with ``networks`` gets the others with a port in its ``calls``. Invalid values stay for the model.
    """
    members = {name: _names(entry) for name, entry in entries.items()}
    result = dict(entries)
    for name, networks in members.items():
        if not networks:
            continue
        entry = entries[name]
        calls = entry.get("calls", _mapping(entries.get(str(entry.get("part_of")))).get("calls", []))
        found = [
            other
            for other, shared in members.items()
            if other != name and networks & shared and entries[other].get("port") is not None
        ]
        if found and isinstance(calls, list):
            result[name] = {**entry, "calls": [*calls, *(other for other in found if other not in calls)]}
    return result


def _mapping(value: Any) -> Mapping[str, Any]:
    return value if isinstance(value, Mapping) else {}


def _names(entry: Any) -> set[str]:
    networks = _mapping(entry).get("networks") or ()
    return (
        {name for name in networks if isinstance(name, str)}
        if isinstance(networks, list | Mapping)
        else set()
    )


def is_private(address: str) -> bool:
    """Return whether users on the internet can't connect to this address."""
    return any(ipaddress.ip_address(address) in network for network in parsed(PRIVATE))
