"""What all hosts share, made in the order in which one part needs the other. Call with the lab's lock held."""

from __future__ import annotations

import shutil
from collections.abc import Iterable, Sequence

from lab import base, checks, facts, keys, leftovers, machine, network, registry, services, settings
from lab.errors import LabError
from lab.inventory import Inventory
from lab.model import WORLD, Host, Site
from lab.paths import aside, disk_image, host_store
from lab.progress import Progress
from lab.registry import Record

"""The site of the users: no site of the platform, so that a cut between sites spares it."""


def prepare(
    found: Sequence[Inventory], wanted: Sequence[Host], progress: Progress, with_packages: bool = False
) -> list[Record]:
    """Make everything that the wanted hosts need before they can boot, and return their records."""
    for inventory in found:
        _select(inventory, wanted)
    registry.refuse_conflicts(wanted)
    sites = [site for inventory in found for site in inventory.sites]
    ensure(sites, [host for host in wanted if not disk_image(host.name).exists()])
    current = base.ensure(progress, services.PROXY, with_packages)
    known = {record.name: record for record in registry.records()}
    paths = {host.name: str(inventory.path) for inventory in found for host in inventory.hosts}
    for host in wanted:
        registry.save(_record(host, paths[host.name], known.get(host.name), current))
    ensure_names()
    return [registry.get(host.name) for host in wanted]


def _select(inventory: Inventory, wanted: Sequence[Host]) -> None:
    """Make an inventory's hosts those that the lab knows by their names and addresses.

    Two inventories may have hosts of the same name or address, such as `wit1` of the small and the full lab. The disks
    of the other one's hosts are put aside, and come back when it is selected again. Raises LabError when a host of the
    other inventory runs in the place of a wanted one.
    """
    path = str(inventory.path)

    def conflicts(record: Record, hosts: Iterable[Host]) -> bool:
        return any(record.name == host.name or {*record.host.addresses} & {*host.addresses} for host in hosts)

    foreign = [record for record in registry.records() if record.inventory != path]
    others = {record.inventory for record in foreign if conflicts(record, inventory.hosts)}
    for record in [record for record in foreign if record.inventory in others]:
        if machine.running(record.name):
            if not conflicts(record, wanted):
                continue
            raise LabError(
                f"{record.name} runs, and belongs to another inventory: {record.inventory or 'unknown'}",
                "./lab/lab down, then up: disks are kept",
            )
        target = aside(record.inventory) / record.name
        shutil.rmtree(target, ignore_errors=True)
        target.parent.mkdir(parents=True, exist_ok=True)
        host_store(record.name).rename(target)
        facts.forget(record.name)
    for kept in sorted(aside(path).glob("*")):
        kept.rename(host_store(kept.name))
        facts.forget(kept.name)


def ensure(sites: Iterable[Site], new: Sequence[Host] = ()) -> None:
    """Check the machine, clear what a dead lab left, and make network and package cache as far as needed.

    `new` are the hosts that have no disk yet.
    """
    wanted = {site.name: site for site in [*(record.host.site for record in registry.records()), *sites]}
    if not leftovers.alive():
        checks.all_of_them(len(new))
        network.refuse_overlap(wanted.values())
        leftovers.clear()
    elif not network.exists():
        raise LabError("hosts run, but their network is missing", "./lab/lab down, then up: disks are kept")
    checks.space(len(new))
    network.refuse_foreign()
    settings.apply()
    network.ensure(wanted.values())
    network.mark_platform_sites(site for site in wanted.values() if site.name != WORLD)
    services.ensure_packages()


def ensure_names() -> None:
    """Update the hosts in DNS and in SSH's known hosts."""
    hosts = [record.host for record in registry.records()]
    services.ensure_dns(hosts)
    keys.user_key()
    keys.write_known_hosts(hosts)


def _record(host: Host, inventory: str, before: Record | None, current: str) -> Record:
    """Return the host's new record. A disk stays on the base it was made on; a fresh one takes the current."""
    if before and before.host != host and machine.running(host.name):
        raise LabError(
            f"the inventory changed {host.name} while it runs", f"./lab/lab stop {host.name}, then up"
        )
    keeps_disk = before is not None and disk_image(host.name).exists()
    return Record(host, before.base if before and keeps_disk else current, inventory)
