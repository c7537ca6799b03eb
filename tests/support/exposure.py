"""What the lab's hosts show to those who should not see it: secrets and ports."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from pathlib import Path

from lab import Lab

FOLDERS = ["/etc", "/opt", "/var/lib", "/run", "/home"]
READABLE = 'while read -r path; do if [ -r "$path" ]; then echo "$path"; fi; done'


def secrets_in_files(files: Iterable[Path], secrets: Mapping[str, str]) -> list[str]:
    """Return the names of the secrets that files of the controller contain, each with its file."""
    texts = {file.name: file.read_text() for file in files}
    return [
        f"{name} in {file}"
        for file, text in texts.items()
        for name, value in secrets.items()
        if value in text
    ]


def secrets_in_process_list(lab: Lab, host: str, secrets: Mapping[str, str]) -> list[str]:
    """Return the names of the secrets that are on a command line of a host."""
    lines = lab.run(host, ["ps", "axww", "-o", "args="], check=True).stdout
    return [name for name, value in secrets.items() if value in lines]


def secrets_readable_by_others(lab: Lab, host: str, secrets: Mapping[str, str]) -> list[str]:
    """Return the files with a secret that nobody or a service's user can read, other than its own credentials.

    Raises AssertionError if the host has no service with a secret.
    """
    users = re.findall(r"^(svc-\w+):", lab.run(host, ["cat", "/etc/passwd"]).stdout, re.MULTILINE)
    # root searches all files once: much faster than a search by each user.
    search = ["grep", "-rlsF", "-D", "skip", "-f", "-", *FOLDERS]
    files = lab.run(host, search, input="\n".join(secrets.values()), timeout=300).stdout
    assert users and "/etc/tandem/services/" in files, f"not even root finds a service's secret on {host}"
    found = []
    for user in [*users, "nobody"]:
        done = lab.run(host, ["runuser", "-u", user, "--", "sh", "-c", READABLE], input=files, check=True)
        own = f"/run/credentials/{user.removeprefix('svc-')}@"
        found += [f"{user} reads {path}" for path in done.stdout.splitlines() if not path.startswith(own)]
    return found


def listening(lab: Lab, host: str) -> set[int]:
    """Return the TCP ports on which a host listens beyond loopback."""
    addresses = [line.split()[3] for line in lab.run(host, ["ss", "-Htln"], check=True).stdout.splitlines()]
    return {int(one.rpartition(":")[2]) for one in addresses if not one.startswith(("127.", "[::1]"))}


def undeclared_ports(lab: Lab, host: str) -> set[int]:
    """Return the ports beyond loopback without a firewall rule, which follows from what the components declare."""
    rules = lab.run(host, ["nft", "list", "chain", "inet", "tandem", "input"], check=True).stdout
    declared = {
        port
        for first, last in re.findall(r"tcp dport (\d+)(?:-(\d+))? accept", rules)
        for port in range(int(first), int(last or first) + 1)
    }
    return listening(lab, host) - declared
