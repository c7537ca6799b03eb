"""The hosts that users name: their addresses, and whether they have enough memory for metrics and logs."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import click

from tandem_cli.scaffold.networks import address_of

OBSERVABILITY_MIB = 1700
"""Hosts with 2 GiB have a little less, because the kernel keeps some."""
ANSWER_SECONDS = 5
QUESTION = 'ip -oneline -4 address show scope global; echo "ssh $SSH_CONNECTION"; cat /proc/meminfo'
CONTAINER_INTERFACES = ("docker", "br-", "podman", "virbr", "cni", "lxc", "lxd", "incus")


def hosts_text(value: str, most: int = 3) -> str:
    """Accept up to `most` different hosts, and return them with spaces between them."""
    found = value.replace(",", " ").split()
    for host in found:
        if address_of(host) is None:
            raise click.BadParameter(
                f"{host} is neither an IPv4 address nor a Host in ~/.ssh/config whose HostName is one"
            )
    if not 1 <= len(found) <= most or len({address_of(host) for host in found}) != len(found):
        raise click.BadParameter(f"enter 1 to {most} different IPv4 addresses, separated by spaces")
    return " ".join(found)


def addresses(hosts: str) -> list[str]:
    """Return the addresses of hosts that `hosts_text` has accepted."""
    return [address for host in hosts.split() if (address := address_of(host))]


@dataclass(frozen=True)
class Server:
    """What a host says about itself. `arrival`: its address at which the connection by SSH has arrived."""

    memory_mib: int
    addresses: Sequence[str]
    arrival: str


def ssh(host: str, user: str | None, command: str) -> str | None:
    """Return the output of a command on a host; None if it fails, or if SSH needs an answer to a question."""
    options = ["-oBatchMode=yes", f"-oConnectTimeout={ANSWER_SECONDS}", *(["-l", user] if user else [])]
    try:
        done = subprocess.run(
            ["ssh", *options, "--", host, command],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=3 * ANSWER_SECONDS,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired):
        return None
    return None if done.returncode else done.stdout


def server_of(host: str, user: str | None) -> Server | None:
    """Ask a host; None if it does not answer."""
    text = ssh(host, user, QUESTION) or ""
    memory = re.search(r"(?m)^MemTotal: +(\d+) kB$", text)
    arrival = re.search(r"(?m)^ssh \S+ \d+ (\S+)", text)
    own = re.findall(r"(?m)^\d+: (\S+)\s+inet ([\d.]+)", text)
    found = [address for interface, address in own if not interface.startswith(CONTAINER_INTERFACES)]
    return Server(int(memory[1]) // 1024, found, arrival[1] if arrival else "") if memory else None


def servers_of(hosts: Sequence[str], user: str | None) -> dict[str, Server | None]:
    """Ask all hosts at the same time."""
    with ThreadPoolExecutor() as pool:
        return dict(zip(hosts, pool.map(lambda host: server_of(host, user), hosts), strict=True))


def choose_observability(servers: Mapping[str, Server | None], file: Path) -> bool:
    """Return whether the hosts have enough memory for metrics, logs and alerts, and say so.

    `file` has the setting, for hosts that do not answer.
    """
    known = {server.memory_mib: host for host, server in servers.items() if server}
    silent = [host for host, server in servers.items() if not server]
    if known and min(known) < OBSERVABILITY_MIB:
        click.echo(
            f"Without metrics, logs and alerts: {known[min(known)]} has {min(known)} MiB of memory, and they need "
            "2 GiB."
        )
        return False
    if silent:
        click.echo(
            f"With metrics, logs and alerts. {silent[0]} did not say how much memory it has; if it is "
            f"less than 2 GiB, write  platform_observability: false  into {file}"
        )
    else:
        click.echo(f"With metrics, logs and alerts: {known[min(known)]} has {min(known)} MiB of memory.")
    return True
