"""`tandem grow`: add hosts to the platform that `tandem new` has created on one host, and deploy them."""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import click
import yaml

from tandem_cli.commands.common import (
    examples,
    playbook_options,
    yes_option,
)
from tandem_cli.runner.running import change
from tandem_cli.runner.syntax import Loader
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


def inventory_folder(options: Mapping[str, Any]) -> Path:
    """Return the inventory that the options name, or that of `tandem new` here."""
    found = Path([os.environ.get("ANSIBLE_INVENTORY") or Path(HOSTS).parent, *options["inventory"]][-1])
    return found.parent if found.is_file() else found


def first_host(file: Path) -> Host | None:
    """Return the variables of the host with which a platform began."""
    try:
        found = Loader(file.read_text(encoding="utf-8")).get_single_data()
        host = found["all"]["children"]["platform"]["hosts"][NAME]
        return host if {"ansible_host", "platform_site"} <= host.keys() else None
    except (OSError, ValueError, yaml.YAMLError, KeyError, TypeError, AttributeError):
        return None


def addresses_of(file: Path, first: Host, hosts: list[str]) -> dict[str, dict[str, Any]]:
    """Return the variables with the addresses of new hosts. They use a private network only if the first one does."""
    named = re.search(r"(?m)^ +ansible_user: (\w[\w.-]*)$", file.read_text(encoding="utf-8"))
    user = named[1] if named else None
    asked = [first["ansible_host"], *hosts] if "platform_public_address" in first else hosts
    servers = servers_of(asked, user)
    shared = private_network(servers, user) if asked != hosts else {}
    return address_variables({host: servers[host] for host in hosts}, shared)


def added(inventory: Path, hosts: list[str], datacenters: int) -> dict[Path, str]:
    """Return the files that change, with their new texts; none if they have the hosts already.

    Raises `UsageError`, which says what to write, if they are not as `tandem new` wrote them for one host.
    """
    files = [inventory / Path(path).relative_to("inventory") for path in (HOSTS, PLATFORM)]
    first = first_host(files[0])
    before = [first or {"ansible_host": "ADDRESS", "platform_site": "dc1"}]
    addresses = addresses_of(files[0], first, hosts) if first else {}
    after = before + host_variables(hosts, datacenters, addresses, start=1)
    places = [host.get("platform_address", host["ansible_host"]) for host in after]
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
    texts = added(inventory_folder(options), hosts.split(), datacenters)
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
