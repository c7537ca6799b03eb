"""The networks of the people who operate a platform."""

from __future__ import annotations

import ipaddress
import re
import socket
import subprocess
from collections.abc import Iterable


def networks(text: str) -> list[str]:
    """Return addresses and networks, separated by spaces or commas, as networks. Raises `ValueError`."""
    return [str(ipaddress.ip_network(word)) for word in re.split(r"[\s,]+", text.strip()) if word]


def address_of(host: str) -> str | None:
    """Return a host's IPv4 address: `host` is one, or an alias in ~/.ssh/config. Sends nothing."""
    if is_ipv4(host) or not re.fullmatch(r"\w[\w.-]*", host):
        return host if is_ipv4(host) else None
    try:
        done = subprocess.run(["ssh", "-G", host], capture_output=True, text=True, check=False)
    except OSError:
        return None
    found = re.search(r"^hostname (.+)$", done.stdout, re.MULTILINE)
    return found[1] if found and is_ipv4(found[1]) else None


def is_ipv4(text: str) -> bool:
    """Return whether this is an IPv4 address."""
    try:
        ipaddress.IPv4Address(text)
    except ValueError:
        return False
    return True


def own_addresses(hosts: Iterable[str], port: int = 22) -> list[str]:
    """Return the addresses with which this machine reaches the hosts, as far as the hosts see them. Sends nothing."""
    found = set()
    for host in hosts:
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
            try:
                probe.connect((host, port))  # of UDP: only selects the route
            except OSError:
                continue
            own = ipaddress.ip_address(probe.getsockname()[0])
        # A router between them would replace a private address.
        if own.is_global or not ipaddress.ip_address(host).is_global:
            found.add(str(own))
    return sorted(found)


def outside(addresses: Iterable[str], allowed: Iterable[str]) -> list[str]:
    """Return the addresses that are in none of the networks."""
    known = [ipaddress.ip_network(network) for network in allowed]
    return [text for text in addresses if not any(ipaddress.ip_address(text) in network for network in known)]
