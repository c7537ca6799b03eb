# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Read what a server is and what runs on it. Changes nothing, and knows nothing of Ansible.

It also runs on other systems than Debian 13, to say so.
"""

from __future__ import annotations

import hashlib
import ipaddress
import json
import os
import re
import shutil
import socket
import subprocess
import time
from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

CONNECT_SECONDS = 3
MIB = 1024**2
FIREWALLS = ("ufw", "firewalld", "netfilter-persistent", "nftables")


def read(files: Mapping[str, Sequence[str]], peers: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    """Return the facts. `files`: by program the patterns of its files. `peers`: by host `address` and `ports`."""
    release = dict(re.findall(r'(?m)^(\w+)="?(.*?)"?$', _text(Path("/etc/os-release"))))
    interfaces = json.loads(_output("ip", "-json", "-4", "address", "show", "scope", "global") or "[]")
    packaged = set(_output("dpkg-query", "--show", "--showformat=${Conffiles}\n").split())
    return {
        "system": {key.lower(): release.get(key, "") for key in ("ID", "VERSION_ID", "PRETTY_NAME")},
        "systemd": Path("/run/systemd/system").is_dir(),
        "memory_mib": os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") // MIB,
        "free_mib": shutil.disk_usage("/var/lib").free // MIB,
        "addresses": [item["local"] for one in interfaces for item in one["addr_info"] if "local" in item],
        "listeners": listeners(_output("ss", "--no-header", "--listening", "--numeric", "-tup")),
        "own_files": {program: own_files(patterns, packaged) for program, patterns in files.items()},
        "clusters": clusters(),
        "firewalls": _firewalls(),
        "docker": any(Path(path).exists() for path in ("/run/docker.sock", "/run/podman/podman.sock")),
        "silent": {name: ports for name, ports in silent(peers).items() if ports},
        "time": time.time(),
    }


def listeners(text: str) -> list[dict[str, Any]]:
    """Return the sockets in the output of `ss`. The address of one for all addresses is empty."""
    found = []
    for protocol, _, _, _, place, _, *users in (line.split() for line in text.splitlines()):
        address, _, port = place.rpartition(":")
        address = address.partition("%")[0].strip("[]").removeprefix("::ffff:")
        owner = re.search(r'\("([^"]*)",pid=(\d+)', " ".join(users))
        unit = owner and re.search(r"([^/\n]+)\.service\b", _text(Path(f"/proc/{owner[2]}/cgroup")))
        found.append(
            {
                "protocol": protocol,
                "address": "" if address == "*" or ipaddress.ip_address(address).is_unspecified else address,
                "port": int(port),
                "program": owner[1] if owner else "the kernel",
                "unit": unit[1] if unit else "",
            }
        )
    return found


def own_files(patterns: Iterable[str], packaged: set[str]) -> list[str]:
    """Return the files that are not as a package has installed them. `packaged`: the MD5 sums that dpkg knows."""
    paths = [path for pattern in patterns for path in sorted(Path("/").glob(pattern.lstrip("/")))]
    return [
        str(path)
        for path in paths
        if path.is_dir()
        or (
            path.is_file()
            and hashlib.md5(path.read_bytes(), usedforsecurity=False).hexdigest() not in packaged
        )
    ]


def clusters(folder: Path = Path("/etc/postgresql")) -> list[dict[str, Any]]:
    """Return the clusters of Debian's Postgres packages that start at boot."""
    found = []
    for path in sorted(folder.glob("*/*/postgresql.conf")):
        port = re.findall(r"(?m)^\s*port\s*=\s*'?(\d+)", _text(path))
        if not re.search(r"(?m)^\s*(manual|disabled)", _text(path.with_name("start.conf"))):
            found.append({"folder": str(path.parent), "port": int(port[-1]) if port else 5432})
    return found


def silent(targets: Mapping[str, Mapping[str, Any]]) -> dict[str, list[int]]:
    """Return by host the TCP ports that a firewall blocks. A refused connection shows that the host is reached."""

    def is_blocked(address: str, port: int) -> bool:
        try:
            socket.create_connection((address, port), timeout=CONNECT_SECONDS).close()
        except OSError as error:
            return not isinstance(error, ConnectionRefusedError)
        return False

    with ThreadPoolExecutor(max_workers=64) as pool:
        asked = {
            name: {port: pool.submit(is_blocked, target["address"], port) for port in target["ports"]}
            for name, target in targets.items()
        }
    return {name: [port for port, one in ports.items() if one.result()] for name, ports in asked.items()}


def _firewalls() -> list[str]:
    """Return the programs that load rules which drop or reject incoming packets."""
    active = [name for name in FIREWALLS if _output("systemctl", "is-active", name).strip() == "active"]
    rules = {
        "ufw": "ENABLED=yes" in _text(Path("/etc/ufw/ufw.conf")),
        "nftables": bool(re.search(r"(?m)^[^#]*\b(drop|reject)\b", _text(Path("/etc/nftables.conf")))),
    }
    # `ufw enable` loads its rules without its unit.
    return [name for name in FIREWALLS if rules.get(name, True) and (name in active or name == "ufw")]


def _text(path: Path) -> str:
    try:
        return path.read_text(encoding="utf-8", errors="replace")
    except OSError:
        return ""


def _output(*command: str) -> str:
    """Return the output of a program; none if it is not installed."""
    try:
        return subprocess.run(command, capture_output=True, text=True, errors="replace", check=False).stdout
    except FileNotFoundError:
        return ""
