"""Which address of a server is for users, and which one is for the other hosts (docs/how-to/servers.md)."""

from __future__ import annotations

import ipaddress
import itertools
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import click

from tandem_cli.scaffold.hosts import Server, ssh
from tandem_cli.scaffold.networks import address_of, is_ipv4

PRIVATE = tuple(map(ipaddress.ip_network, ("10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16")))
# Prints the address if the host there has this SSH key: another network can have the same addresses.
IS_HOST = "ssh-keyscan -T 2 -t ed25519 {address} 2>/dev/null | grep -qF {key} && echo {address}; "
OWN_KEY = "cut -d ' ' -f 2 /etc/ssh/ssh_host_ed25519_key.pub"


def is_private(address: str) -> bool:
    """Return whether an address is one for private networks."""
    return any(ipaddress.ip_address(address) in network for network in PRIVATE)


def address_variables(
    servers: Mapping[str, Server | None], shared: Mapping[str, str]
) -> dict[str, dict[str, Any]]:
    """Return the variables of the hosts that have two addresses, and print them. `shared`: see `private_network`."""
    found = {
        host: variables
        for host, server in servers.items()
        if server and (variables := of_server(address_of(host) or host, server, shared.get(host)))
    }
    for host, variables in found.items():
        click.echo(
            f"{host}: users connect to {variables['platform_public_address']}"
            f"{' through NAT' if variables.get('platform_nat') else ''}, and hosts to {variables['platform_address']}."
        )
    return found


def of_server(named: str, server: Server, shared: str | None) -> dict[str, Any]:
    """Return the variables of a host that SSH reaches at the address `named`.

    `shared`: its address in a private network of all hosts.
    """
    if named not in server.addresses:
        if ipaddress.ip_address(named).is_loopback or not is_ipv4(server.arrival) or not server.addresses:
            return {}
        return {
            "platform_address": shared or server.arrival,
            "platform_public_address": named,
            "platform_nat": True,
        }
    public = next((address for address in (named, *server.addresses) if not is_private(address)), named)
    private = named if is_private(named) else shared or named
    return {} if public == private else {"platform_address": private, "platform_public_address": public}


def private_network(servers: Mapping[str, Server | None], user: str | None) -> dict[str, str]:
    """Return by host the private address at which all others reach it; nothing unless each of several has one."""
    own = {
        host: list(filter(is_private, server.addresses)) if server else [] for host, server in servers.items()
    }
    if len(own) < 2 or not all(own.values()) or all(is_private(address_of(host) or host) for host in own):
        return {}
    keys = {host: (ssh(host, user, OWN_KEY) or "").strip() for host in own}
    if not all(key.replace("+", "").replace("/", "").rstrip("=").isalnum() for key in keys.values()):
        return {}

    def reached(pair: tuple[str, str]) -> list[str]:
        source, target = pair
        command = "".join(IS_HOST.format(address=address, key=keys[target]) for address in own[target])
        return (ssh(source, user, f"{command}true") or "").split()

    pairs = list(itertools.permutations(own, 2))
    with ThreadPoolExecutor() as pool:
        for (_, target), addresses in zip(pairs, list(pool.map(reached, pairs)), strict=True):
            own[target] = [address for address in own[target] if address in addresses]
    return {host: addresses[0] for host, addresses in own.items()} if all(own.values()) else {}
