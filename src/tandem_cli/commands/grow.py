"""`tandem grow`: add hosts to the platform that `tandem new` has created on one host, and deploy them."""

from __future__ import annotations

import os
import sys
from pathlib import Path
from typing import Any

import click

from tandem_cli.commands.common import (
    examples,
    playbook_options,
    yes_option,
)
from tandem_cli.runner.inventory import FirstHost, first_host
from tandem_cli.runner.running import change
from tandem_cli.scaffold.addressing import address_variables, private_network
from tandem_cli.scaffold.hosts import hosts_text, servers_of
from tandem_cli.scaffold.inventory import (
    GROW,
    HOSTS,
    LARGER,
    PLATFORM,
    Host,
    host_variables,
    hosts_block,
    sites_block,
)

NAME = "node1"
MOST = 2


def addresses_of(first: Host, user: str | None, hosts: list[str]) -> dict[str, dict[str, Any]]:
    """Return the variables with the addresses of new hosts. They use a private network only if the first one does."""
    asked = [first["ansible_host"], *hosts] if "platform_public_address" in first else hosts
    servers = servers_of(asked, user)
    shared = private_network(servers, user) if asked != hosts else {}
    return address_variables({host: servers[host] for host in hosts}, shared)


def added(host: FirstHost | None, hosts: list[str], datacenters: int) -> dict[Path, str]:
    """Return the files that change, with their new texts; none if they have the hosts already.

    Raises `UsageError`, which says what to write, if they are not as `tandem new` wrote them for one host.
    """
    listed = Path(os.path.relpath(host.file) if host else HOSTS)
    files = [listed, listed.parent / Path(PLATFORM).relative_to("inventory")]
    first = (
        host.own
        if host and host.name == NAME and {"ansible_host", "platform_site"} <= host.own.keys()
        else None
    )
    before = [first or {"ansible_host": "ADDRESS", "platform_site": "dc1"}]
    addresses = addresses_of(first, host.values["ansible_user"], hosts) if host and first else {}
    after = before + host_variables(hosts, datacenters, addresses, start=1)
    places = [one.get("platform_address", one["ansible_host"]) for one in after]
    if len(set(places)) < len(places):
        raise click.UsageError(f"{places[0]} is the first host. Name only the new ones")
    texts = {}
    for file, block in zip(files, (hosts_block, sites_block), strict=True):
        text = file.read_text(encoding="utf-8") if first and file.exists() else ""
        if block(after) in text:
            continue
        if block(before) not in text:
            raise click.UsageError(
                f"{file} is not as `tandem new` wrote it for one host. Add the hosts yourself, then run `tandem grow`. "
                f"{files[0]} needs:\n\n{hosts_block(after)}\n{files[1]} needs:\n\n{sites_block(after)}"
            )
        texts[file] = text.replace(block(before), block(after)).replace(GROW, LARGER)
    return texts


def new_hosts(value: str | None) -> str | None:
    """Accept the addresses or aliases of new hosts. Raises `BadParameter`."""
    return value and hosts_text(value, MOST)


@click.command(epilog=examples("grow --hosts '192.0.2.20 192.0.2.30'", "grow"))
@click.option(
    "--hosts",
    callback=lambda _, __, value: new_hosts(value),
    help="Addresses of the new hosts, or aliases in ~/.ssh/config: one in a second datacenter, and a small one on a "
    "third site, which only votes.",
)
@click.option(
    "--datacenters",
    type=click.IntRange(1, 2),
    default=2,
    show_default=True,
    help="1: the new hosts, one or two, are in the datacenter of the first one.",
)
@yes_option
@playbook_options
def grow(hosts: str | None, datacenters: int, **options: Any) -> None:
    """Grow a smaller platform without an interruption.

    It deploys the hosts that were added to the inventory. --hosts adds them to the one that `tandem new` has written
    for one host. If it fails, run it again.
    """
    if not hosts:
        change("grow", "grow", options)
    if datacenters == 2 and len(hosts.split()) != MOST:
        raise click.UsageError(
            "A second datacenter needs two more hosts: one there, and a small one on a third site"
        )
    texts = added(first_host(options, ["ansible_user"]), hosts.split(), datacenters)
    earlier = {file: file.read_bytes() for file in texts}
    for file, text in texts.items():
        file.write_text(text, encoding="utf-8")
        click.echo(f"Added the hosts to {file}")
    try:
        change("grow", "grow", options)
    finally:
        if options["check"]:
            for file, content in earlier.items():
                file.write_bytes(content)
            click.echo("The inventory is as before.", file=sys.stderr)
