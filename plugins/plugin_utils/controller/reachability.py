# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Where `ssh` connects for each host, by its own configuration files, and which hosts do not answer there."""

from __future__ import annotations

import re
import socket
import subprocess
import tempfile
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from typing import TypeVar

SSH_PORT = 22
MOST_AT_ONCE = 64
# What `ssh` says if no connection came about. Everything else shows that a server has answered, or that Ansible has to
# say what is wrong, as with a jump host that asks for a password.
NO_ANSWER = re.compile(
    r"^(?:ssh: connect to host .*|ssh: Could not resolve hostname .*|channel \d+: open failed: .*"
    r"|.*Connection timed out.*|.*Operation timed out.*)$",
    re.MULTILINE,
)

Command = Sequence[str]
Result = TypeVar("Result")


@dataclass(frozen=True)
class Target:
    """Where a host is: `detour` if the connection leads through a jump host or another program.

    `waits`: whether `ssh` is known to send no probes, so that it waits for hours if the host goes away.
    """

    address: str
    port: int
    detour: bool = False
    waits: bool = field(default=False, compare=False)


def targets_of(commands: Mapping[str, Command]) -> dict[str, Target]:
    """Return where the commands of `ssh` connect, by host. Sends nothing."""
    return _in_parallel(_target_of, commands)


def unreachable(
    targets: Mapping[str, Target], commands: Mapping[str, Command], timeout: float
) -> dict[str, str]:
    """Return the hosts that do not answer and why, in the order of `targets`.

    `timeout` is in seconds. Behind a jump host, the time limit of the command applies, which is Ansible's.
    """

    def check(name: str) -> str:
        target = targets[name]
        return _silence(commands[name], target) if target.detour else _refusal(target, timeout)

    reasons = _in_parallel(check, {name: name for name in targets})
    return {name: reason for name, reason in reasons.items() if reason}


def _in_parallel(function: Callable[..., Result], items: Mapping[str, object]) -> dict[str, Result]:
    """Return the function's result for each item."""
    if not items:
        return {}
    with ThreadPoolExecutor(max_workers=min(len(items), MOST_AT_ONCE)) as pool:
        return dict(zip(items, pool.map(function, items.values()), strict=True))


def _target_of(command: Command) -> Target:
    """Ask `ssh` what its configuration files say. If they have a mistake, Ansible shows it later."""
    program, *words = command
    code, output = _run([program, "-G", *words])
    found = {} if code else dict(line.split(" ", 1) for line in output.splitlines() if " " in line)
    detours = (found.get("proxyjump", "none"), found.get("proxycommand", "none"))
    return Target(
        found.get("hostname", words[-1]),
        int(found.get("port", SSH_PORT)),
        any(detour != "none" for detour in detours),
        found.get("serveraliveinterval") == "0",
    )


def _refusal(target: Target, timeout: float) -> str:
    """Return why a connection failed, or an empty string."""
    where = f"{target.address} port {target.port}"
    try:
        socket.create_connection((target.address, target.port), timeout=timeout).close()
    except TimeoutError:
        return f"no answer from {where} within {timeout:g} s"
    except OSError as error:
        return f"{where}: {(error.strerror or str(error)).lower()}"
    return ""


def _silence(command: Command, target: Target) -> str:
    """Return why a host behind a jump host did not answer, or an empty string. Does not log in to the host."""
    program, *words = command
    # The first value of an option counts.
    options = ("ControlMaster=no", "ControlPath=none", "BatchMode=yes", "PreferredAuthentications=none")
    code, output = _run([program, *(f"-o{option}" for option in options), *words, "true"])
    found = NO_ANSWER.search(output) if code else None
    return f"{target.address} port {target.port}, through a jump host: {found[0].strip()}" if found else ""


def _run(command: Command) -> tuple[int, str]:
    """Run `ssh` without a terminal, so that nothing asks for a password; return its exit code and all output."""
    # Not a pipe, which a program of ProxyCommand could keep open.
    with tempfile.TemporaryFile() as output:
        try:
            done = subprocess.run(
                command,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT,
                start_new_session=True,
                check=False,
            )
        except OSError as error:
            return 127, str(error)
        output.seek(0)
        return done.returncode, output.read().decode(errors="replace")
