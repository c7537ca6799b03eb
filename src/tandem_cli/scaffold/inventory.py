"""The files of a new platform, except its service catalog."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import click

from tandem_cli.scaffold.catalog import flow, label
from tandem_cli.scaffold.networks import address_of, is_ipv4

HOSTS = "inventory/hosts.yml"
PLATFORM = "inventory/group_vars/all/platform.yml"
FIXED = {
    "ansible.cfg": """\
[defaults]
inventory = inventory
interpreter_python = /usr/bin/python3
forks = 20
internal_poll_interval = 0.01

[inventory]
host_pattern_mismatch = ignore

[ssh_connection]
pipelining = true
ssh_args = -o ControlMaster=auto -o ControlPersist=600s
""",
    "inventory/.gitignore": ".secrets/\n",
}
NO_OBSERVABILITY = (
    "platform_observability: false  # metrics, logs and alerts need hosts with 2 GiB of memory\n"
)
GRAFANA = {
    False: "platform_grafana: false  # true installs Grafana from its repository; `tandem console` needs none\n",
    True: "platform_grafana: {loki: true}  # Grafana, with Loki and Promtail for the logs\n",
}
LARGER = "# Larger platforms have separate hosts for each group: docs/reference/inventory.md.\n"
GROW = """\
# To add a second datacenter, and a small host on a third site that only votes:  tandem grow --hosts "ADDRESS ADDRESS"
"""
# The site of each host, by the number of datacenters.
SITES = {1: ("dc1", "dc1", "dc1"), 2: ("dc1", "dc2", "wit")}
GROUPS = {
    "edge": "NGINX and the router: what users reach",
    "app": "the services",
    "data": "Postgres, RabbitMQ, Valkey",
    "obs": "metrics and logs",
}

Host = Mapping[str, Any]


@dataclass(frozen=True)
class Answers:
    """What `tandem new` was told. `hosts`: addresses or aliases; `user`: for SSH, if it was chosen.

    `addresses`: variables of the hosts that have more than one address.
    """

    name: str
    hosts: Sequence[str]
    datacenters: int
    operators: str
    user: str | None
    observability: bool
    addresses: Mapping[str, Host] = field(default_factory=dict)
    grafana: bool = False


OPERATORS = "# Operators may use SSH, Grafana and the log pages.\n"
ISOLATION = "# Services connect only to what their entries name; `tandem status` lists what was refused.\n"
KNOWN_NAMES = """\
# With `ingress: haproxy`, services receive only requests for known host names, as behind NGINX.
platform_gateway: {known_names: true}
"""
CONFIRM_CHANGES = """\
# Runs that remove or revert something ask first. Without a terminal, they need --yes.
platform_confirm_changes: true
"""


def firewall(operators: str, isolation: bool = True) -> str:
    """Return the variable with the operators' networks, and whether services are isolated."""
    known = {"operators": operators.split()} if operators else {}
    return f"platform_firewall: {flow(known | ({'isolation': True} if isolation else {}))}\n"


def host_variables(
    hosts: Sequence[str], datacenters: int, addresses: Mapping[str, Host], start: int = 0
) -> list[Host]:
    """Return the variables of hosts: how they are reached, and their sites. `start`: how many hosts are before them."""
    found: list[Host] = []
    for host, site in zip(hosts, SITES[datacenters][start:], strict=False):
        address = address_of(host) or host
        alias = {} if address == host else {"platform_address": address}
        found.append({"ansible_host": host, **addresses.get(host, alias), "platform_site": site})
    return found


def hosts_block(hosts: Sequence[Host]) -> str:
    """Return the group `platform`. The third host only votes."""
    names = [f"node{number}" for number in range(1, len(hosts) + 1)]
    members = flow({"hosts": {name: {} for name in names[:2]}})
    lines = ["    platform:", "      hosts:"]
    lines += [f"        {name}: {flow(dict(host))}" for name, host in zip(names, hosts, strict=True)]
    lines += ["      children:", *(f"        {group}: {members}  # {use}" for group, use in GROUPS.items())]
    lines += [
        f"        witness: {flow({'hosts': {name: {}}})}  # only votes in elections" for name in names[2:]
    ]
    return "\n".join([*lines, ""])


def sites_block(hosts: Sequence[Host]) -> str:
    """Return the variable with the sites and the networks of their hosts."""
    networks: dict[str, list[str]] = {}
    for host in hosts:
        address = host.get("platform_address", host["ansible_host"])
        networks.setdefault(host["platform_site"], []).append(f"{address}/32")
    if len(networks) > 1:
        lines = ["# Two datacenters and a witness site, with the networks of their hosts."]
    else:
        lines = ["# One datacenter, with the networks of its hosts."]
    lines.append("platform_sites:")
    for site, found in networks.items():
        lines.append(f"  {site}: {flow({'networks': found} | ({'witness': True} if site == 'wit' else {}))}")
    return "\n".join([*lines, ""])


def ssh_user(hosts: Sequence[str], chosen: str | None) -> str | None:
    """Return the user for SSH; without one, `ssh` takes that of its configuration."""
    return chosen or ("root" if all(is_ipv4(host) for host in hosts) else None)


def hosts_file(answers: Answers) -> str:
    """Return the text of the file with the hosts."""
    user = ssh_user(answers.hosts, answers.user)
    variables = f"  vars:\n    {flow({'ansible_user': user})[1:-1]}\n" if user else ""
    block = hosts_block(host_variables(answers.hosts, answers.datacenters, answers.addresses))
    return f"---\n{GROW if len(answers.hosts) == 1 else LARGER}all:\n{variables}  children:\n{block}"


def platform_file(folder: Path, answers: Answers) -> str:
    """Return the text of the file with the settings of the platform."""
    parts = [
        f"""\
---
platform_name: {label(folder.resolve().name, "platform", 63)}
platform_domain: {answers.name}  # hosts are named HOST.{answers.name}
platform_public_names: [{answers.name}]
""",
        sites_block(host_variables(answers.hosts, answers.datacenters, answers.addresses)),
        'platform_project_dir: "{{ inventory_dir }}/.."\n',
    ]
    parts.append(f"{OPERATORS if answers.operators else ''}{ISOLATION}{firewall(answers.operators)}")
    parts += [KNOWN_NAMES, CONFIRM_CHANGES]
    parts.append(GRAFANA[answers.grafana] if answers.observability else NO_OBSERVABILITY)
    if len(answers.hosts) == 1:
        parts.append(
            "platform_backups: {data_host: node1}  # keeps its backups available when the platform grows\n"
        )
    parts.append("""\
# Environment variables and files on the controller that builds may read, such as [MAPS_KEY, ~/.config/hugo].
platform_build_reads: []
# Generated passwords and keys, encrypted. `tandem secrets recovery-key` prints what opens them: keep it.
platform_secrets_dir: "{{ inventory_dir }}/.secrets"
""")
    return "".join(parts)


def create_files(folder: Path, texts: Mapping[str, str]) -> list[Path]:
    """Create those of the files that are missing, and return them. `texts`: by path; scripts become executable."""
    missing = {folder / path: text for path, text in texts.items() if not (folder / path).exists()}
    for file, text in missing.items():
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(text.encode())
        if text.startswith("#!"):
            file.chmod(0o755)
    return list(missing)


def write_files(folder: Path, answers: Answers | None = None) -> None:
    """Create the files that are missing, and name those for which other values were given."""
    texts = {**FIXED}
    if answers:
        texts |= {HOSTS: hosts_file(answers), PLATFORM: platform_file(folder, answers)}
    create_files(folder, texts)
    kept = [path for path, text in texts.items() if answers and (folder / path).read_bytes() != text.encode()]
    if kept:
        click.echo(f"Kept in {folder}, because they have other content: {', '.join(kept)}")
