# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Load the platform's nftables table, and restore the previous one unless the change is confirmed.

Rules that block SSH would otherwise need a visit to the host.
"""

from __future__ import annotations

import ipaddress
import json
import os
import pwd
import re
import subprocess
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

from . import systemd

TABLE = ("inet", "tandem")
RULES = Path("/etc/tandem/firewall.nft")
# Output of nft after the confirmed rules were loaded. It differs if somebody has changed the rules manually.
LOADED = Path("/var/lib/tandem/firewall.loaded")
TRIAL = Path("/run/tandem-firewall.nft")
PREVIOUS = Path("/run/tandem-firewall-previous.nft")
ROLLBACK = "tandem-firewall-rollback"
ROLLBACK_SECONDS = 30
# The kernel starts to track connections with the first rule that needs it. It would drop packets of open connections
# until it has seen one in the other direction.
TRACKING_SECONDS = 15


class FirewallError(Exception):
    """nft or systemd refused something; the message has its output."""


def run(*command: str) -> str:
    """Run a command and return its output. Raises `FirewallError`."""
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    if result.returncode != 0:
        raise FirewallError(f"{' '.join(command)}: {result.stderr.strip() or result.stdout.strip()}")
    return result.stdout


def current() -> str | None:
    """Return the loaded table without counters and set contents; None when it is not loaded."""
    command = ["nft", "--stateless", "--terse", "list", "table", *TABLE]
    try:
        result = subprocess.run(command, capture_output=True, text=True, check=False)
    except FileNotFoundError:
        return None
    return result.stdout if result.returncode == 0 else None


def serves_others() -> bool:
    """Return whether the host has open connections besides those of SSH and loopback."""
    lines = run("ss", "--no-header", "--tcp", "--numeric", "state", "established")
    return any(
        not (local.endswith(":22") or local.startswith(("127.", "[::1]")))
        for local in (line.split()[2] for line in lines.splitlines())
    )


def ssh_port(process: int | None = None) -> int | None:
    """Return the port of this host by which SSH started a process; default: this one. None without SSH."""
    process = process or os.getpid()
    while process > 1:
        folder = Path("/proc", str(process))
        # sudo removes the variable.
        found = re.search(rb"(?:^|\0)SSH_CONNECTION=\S+ \d+ \S+ (\d+)\0", (folder / "environ").read_bytes())
        if found:
            return int(found[1])
        # The name before it, in brackets, can contain anything.
        process = int((folder / "stat").read_text().rpartition(")")[2].split()[1])
    return None


def accepts(rules: str, port: int) -> bool:
    """Return whether a rule accepts connections to a TCP port, from anywhere."""
    incoming = rules.partition("\tchain svc-")[0]
    if "hook output" in rules and "hook input" not in rules:
        return True
    ranges = re.findall(r"tcp dport (\d+)(?:-(\d+))? accept", incoming)
    return any(int(first) <= port <= int(last or first) for first, last in ranges)


def replacing(rules: str) -> str:
    """Return a file that replaces the table in one transaction; `rules` may be empty."""
    table = " ".join(TABLE)
    return f"add table {table}\ndelete table {table}\n{rules}"


def numbered(rules: str) -> str:
    """Return the rules with the numbers of the services' users.

    At boot, nft would refuse the whole table if a user of a former service was removed. A user who does not exist yet,
    as in check mode, keeps the name.
    """

    def number(found: re.Match[str]) -> str:
        with suppress(KeyError):
            return f"{pwd.getpwnam(found[1]).pw_uid} :"
        return found[0]

    return re.sub(r'"(svc-[a-z0-9-]+)" :', number, rules)


def with_resolvers(rules: str, file: Path = Path("/etc/resolv.conf")) -> str:
    """Return the rules with the host's name servers in their sets, if they have such sets."""
    if "set resolvers_ipv4" not in rules or not file.exists():
        return rules
    lines = [rules]
    for text in sorted(set(re.findall(r"(?m)^nameserver\s+([^\s%]+)", file.read_text(errors="replace")))):
        with suppress(ValueError):
            address = ipaddress.ip_address(text)
            lines.append(f"add element {' '.join(TABLE)} resolvers_ipv{address.version} {{ {address} }}")
    return "\n".join([*lines, ""])


def with_former(rules: str) -> str:
    """Return the rules, in which services may also connect to what the stored rules allow them.

    During a deployment, their processes still run the former release.
    """
    chain = re.compile(r"(?m)^\tchain (svc-\S+) \{\n((?:\t\t.*\n)*)")
    former = dict(chain.findall(RULES.read_text())) if RULES.exists() else {}

    def extend(found: re.Match[str]) -> str:
        lines = former.get(found[1], "").splitlines(keepends=True)
        missing = [line for line in lines if " accept " in line and line not in found[2]]
        return f"\tchain {found[1]} {{\n{''.join(missing)}{found[2]}"

    return chain.sub(extend, rules)


def refused() -> list[dict[str, Any]]:
    """Return the connections of services that no catalog entry allows: user, address, protocol, port, number.

    They are those of the last seven days, or since the rules were loaded. Raises `FirewallError`.
    """
    if current() is None:
        return []
    found = []
    for item in json.loads(run("nft", "--json", "list", "sets", TABLE[0]))["nftables"]:
        if item.get("set", {}).get("table") == TABLE[1] and item["set"]["name"].startswith("refused_"):
            for element in item["set"].get("elem", []):
                user, address, protocol, port = element["elem"]["val"]["concat"]
                with suppress(KeyError):
                    user = pwd.getpwuid(int(user)).pw_name
                number = element["elem"]["counter"]["packets"]
                found.append(
                    {"user": user, "address": address, "protocol": protocol, "port": port, "number": number}
                )
    return found


def is_confirmed(rules: str) -> bool:
    """Return whether these rules are loaded, unchanged, and stored for the next boot."""
    return (
        RULES.exists()
        and RULES.read_text() == replacing(rules)
        and LOADED.exists()
        and LOADED.read_text() == current()
    )


def check(rules: str) -> None:
    """Let nft check the rules. Raises `FirewallError`."""
    TRIAL.write_text(replacing(rules))
    run("nft", "--check", "--file", str(TRIAL))


def load(rules: str) -> None:
    """Load the rules, and start the timer that restores the previous ones. Raises `FirewallError`."""
    check(rules)
    port = ssh_port()
    if port and not accepts(rules, port):
        raise FirewallError(
            f"SSH has port {port} on this host, which these rules would close; nothing was changed. "
            f"Fix: set ssh_port: {port} in platform_firewall"
        )
    before = current()
    # Without earlier rules, a rollback accepts everything.
    PREVIOUS.write_text(RULES.read_text() if before is not None and RULES.exists() else replacing(""))
    stop_rollback()
    tracks = before is None and serves_others()
    delay = ROLLBACK_SECONDS + (TRACKING_SECONDS if tracks else 0)
    run(
        *("systemd-run", "--quiet", f"--unit={ROLLBACK}", f"--on-active={delay}"),
        *("--timer-property=AccuracySec=100ms", "nft", "--file", str(PREVIOUS)),
    )
    if tracks:
        TRIAL.write_text(replacing(rules.replace("policy drop;", "policy accept;")))
        run("nft", "--file", str(TRIAL))
        time.sleep(TRACKING_SECONDS)
        TRIAL.write_text(replacing(rules))
    run("nft", "--file", str(TRIAL))


def confirm() -> None:
    """Keep the loaded rules, also for the next boot. Raises `FirewallError` when they were rolled back already."""
    if not TRIAL.exists() or systemd.run(["is-active", f"{ROLLBACK}.timer"]).returncode:
        raise FirewallError(
            "the previous rules were restored, because no connection confirmed the new ones in time"
        )
    stop_rollback()
    loaded = current() or ""
    for path, text in ((RULES, TRIAL.read_text()), (LOADED, loaded)):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    TRIAL.unlink()


def remove() -> None:
    """Accept all connections, now and after the next boot. Raises `FirewallError`."""
    stop_rollback()
    if current() is not None:
        run("nft", "delete", "table", *TABLE)
    RULES.unlink(missing_ok=True)
    LOADED.unlink(missing_ok=True)


def stop_rollback() -> None:
    """Stop the timer that restores the previous rules, if it runs."""
    systemd.run(["stop", f"{ROLLBACK}.timer"])
