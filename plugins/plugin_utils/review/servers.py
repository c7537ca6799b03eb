# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Whether a server fits the platform, from the facts of module_utils/host/examination.py. Pure functions."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping
from typing import Any

from ..problems import listing
from .findings import Finding

# Hosts with 1 and 2 GiB have a little less, because the kernel keeps some.
MEMORY_MIB, OBSERVED_MEMORY_MIB = 850, 1700
FREE_MIB = 2048
CLOCK_SECONDS = 30
COPY = "/var/backups/tandem/etc"
# Nobody needs their ports from outside, or the firewall does not close them.
UNAFFECTED = ("systemd-resolve", "docker-proxy")
Facts = Mapping[str, Any]


def of_system(host: str, facts: Facts, platform: Facts, period: tuple[float, float]) -> Iterator[Finding]:
    """Yield the problems of any host. `period`: when the facts were read, by the controller's time.time()."""
    system, classes = facts["system"], platform["hosts"][host]["classes"]
    if (system["id"], system["version_id"]) != ("debian", "13"):
        yield Finding(
            "error", f"{host} runs {system['pretty_name'] or 'another system'}. Next: install Debian 13"
        )
    elif not facts["systemd"]:
        yield Finding("error", f"{host} was not started by systemd. Next: use a server or a virtual machine")
    is_observer = platform["observability"] and "obs" in classes
    if facts["memory_mib"] < (OBSERVED_MEMORY_MIB if is_observer else MEMORY_MIB) and classes != ["witness"]:
        fix = "2 GiB, or set platform_observability: false" if is_observer else "1 GiB"
        yield Finding("notice", f"{host} has {facts['memory_mib']} MiB of memory. Next: give it {fix}")
    if facts["free_mib"] < FREE_MIB:
        yield Finding(
            "notice",
            f"{host} has {facts['free_mib']} MiB free in /var/lib. Next: make room (docs/reference/disk-space.md)",
        )
    if (wrong := max(period[0] - facts["time"], facts["time"] - period[1])) > CLOCK_SECONDS:
        yield Finding(
            "notice",
            f"The clocks of {host} and of this machine differ by {wrong:.0f} s, so certificates can be refused. Next: "
            "timedatectl set-ntp true, where the time is wrong",
        )
    yield from _addresses(host, facts["addresses"], platform["views"][host]["server"]["addresses"])
    for name in facts["firewalls"]:
        off = "ufw disable" if name == "ufw" else f"systemctl disable --now {name}"
        yield Finding(
            "notice",
            f"{host} has the firewall {name}, which also drops what Tandem's allows, such as ports 80 and 443. Next: "
            f"{off}, or allow the ports of docs/reference/ports.md there",
        )
    if facts["docker"] and platform["firewall"]:
        yield Finding(
            "notice",
            f"{host} runs containers. Tandem's firewall does not protect their published ports, and drops their "
            "connections to the host. Next: publish on 127.0.0.1 only, and see platform_firewall.allow",
        )


def _addresses(host: str, present: list[str], wanted: Mapping[str, str]) -> Iterator[Finding]:
    for key, address in wanted.items():
        if present and address not in present and not ipaddress.ip_address(address).is_loopback:
            nat = f"platform_address: {present[0]}, platform_public_address: {address}, platform_nat: true"
            yield Finding(
                "error",
                f"{host} does not have {address} ({key}), but {listing(present)}. Next: correct it. If a router "
                f"forwards it to the host, write  {nat}  (docs/how-to/servers.md)",
            )


def of_other_software(host: str, facts: Facts, platform: Facts) -> Iterator[Finding]:
    """Yield the conflicts of a new host with what it runs already."""
    view = platform["views"][host]
    clusters = {cluster["port"]: cluster["folder"] for cluster in facts["clusters"]}
    conflicts: dict[tuple[str, str, str], set[int]] = {}
    for port in view["server"]["ports"]:
        if port["port"] in clusters:
            yield _cluster(host, clusters[port["port"]], port["port"])
            continue
        addresses = {"", *(["127.0.0.1"] if port["local"] else view["server"]["addresses"].values())}
        for one in facts["listeners"]:
            if (one["port"], one["protocol"]) == (port["port"], port["protocol"]) and one[
                "address"
            ] in addresses:
                conflicts.setdefault((one["program"], one["unit"], port["for"]), set()).add(one["port"])
    for (program, unit, user), ports in conflicts.items():
        stop = f"systemctl disable --now {unit}" if unit else "stop it"
        yield Finding(
            "error",
            f"{host}: {program} listens on port {', '.join(map(str, sorted(ports)))}, which {user} needs. Next: use an "
            f"empty server; or, if nobody needs it, {stop}",
        )
    for program, paths in facts["own_files"].items():
        if paths:
            yield Finding(
                "danger",
                f"{host} has its own {program}, which would be replaced and no longer serve what it does now: "
                f"{listing(paths[:5])}. A copy of the configuration would be in {COPY}. Next: use an empty server",
            )
    if platform["firewall"]:
        yield from _closed(host, facts["listeners"], view)


def _cluster(host: str, folder: str, port: int) -> Finding:
    version, name = folder.split("/")[-2:]
    return Finding(
        "error",
        f"{host} has its own Postgres on port {port}, which the platform's needs. Next: use an empty server; or change "
        f"its port in {folder}/postgresql.conf, and run pg_ctlcluster {version} {name} restart",
    )


def _closed(host: str, listeners: list[Facts], view: Facts) -> Iterator[Finding]:
    """Yield the servers that nobody could reach any more."""
    ranges = [rule["ports"].split("-") for rule in view["firewall"] if rule["protocol"] == "tcp"]
    closed = {
        f"{one['port']} ({one['program']})"
        for one in listeners
        if one["protocol"] == "tcp"
        and one["program"] not in UNAFFECTED
        and not (one["address"] and ipaddress.ip_address(one["address"]).is_loopback)
        and not any(int(ends[0]) <= one["port"] <= int(ends[-1]) for ends in ranges)
    }
    if closed:
        yield Finding(
            "question",
            f"{host}: the firewall would close port {listing(closed)}. Next: add what others need to "
            "platform_firewall.allow (docs/how-to/firewall.md)",
        )
