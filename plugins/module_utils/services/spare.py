# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""A spare instance, which serves the requests while the only other one of its service on this host restarts.

It has the number 0. A service can have one if the load balancer has a server for it, which also tells its port.
"""

from __future__ import annotations

import platform
import socket
from dataclasses import replace
from functools import partial
from pathlib import Path

from . import host
from .instances import SPARE, Instance, SystemdError
from .managers import Manager
from .plan import Expected, usable_elsewhere
from .roll import Roller, RollError
from .status import resident

MEMINFO = Path("/proc/meminfo")


def restart(roller: Roller, service: Expected, number: int, move: bool = True) -> bool:
    """Do what `Roller.restart` does, with a spare instance if no other one would serve. Raises `RollError`.

    Returns False if the restart has to wait until the other hosts have finished theirs.
    """
    if roller.step != "rest":
        start(roller, service, number, move)
    if roller.step == "together" and roller.needs_other_hosts(service.name, number):
        return False
    try:
        roller.restart(service, number, move)
    finally:
        stop(roller, service)
    return True


def start(roller: Roller, service: Expected, number: int, move: bool) -> None:
    """Let a spare instance get requests if it is needed and possible; add a warning if it is not possible.

    `move`: it runs the installed revision, else that of the instance. Raises `RollError` if only the instance's
    revision starts.
    """
    servers = roller.haproxy.servers(service.name)
    if (
        SPARE not in servers
        or service.name in roller.without_spare
        or not roller.is_last(service.name, number)
    ):
        return
    service = replace(service, spare_port=servers[SPARE].port)
    _drop(roller, service)
    if problem := _start_process(roller, service, number, move):
        roller.without_spare[service.name] = (
            f"{service.name} on {platform.node()} is stopped before it starts again, because a second process on port "
            f"{service.spare_port} does not start: {problem}. Next: let it listen on $PORT, or write "
            "update_order: stop-first"
        )
        _drop(roller, service)
    else:
        roller.put_back(service, SPARE, healthy=True)


def _start_process(roller: Roller, service: Expected, number: int, move: bool) -> str:
    """Start the spare instance, and return why the service can't have one; "" if it is healthy. Raises `RollError`."""
    before = roller.managers.having(service.name, number, service.manager)
    running = before.instance(service.name, number)
    origin = before.origin(service.name, number, service.revision)
    try_running_revision = partial(_try, roller, before, service, running.revision, origin)
    if problem := _obstacle(service.spare_port, running):
        return problem
    if not move:
        return try_running_revision()
    manager = roller.managers.named(service.manager)
    if not (problem := _try(roller, manager, service, service.revision, None)):
        return ""
    what = f"does not start with revision {service.revision}"
    outcome = (
        f"It got no request, and {service.name}@{number} still runs its previous revision. If the new one "
        "can't run beside it, write update_order: stop-first."
    )
    report = roller.report(manager, service, SPARE, what, problem, outcome)
    _drop(roller, service)
    if try_running_revision():
        return problem  # the new revision is not to blame: this service can't run twice
    _drop(roller, service)
    raise RollError(report, service.name)


def stop(roller: Roller, service: Expected) -> None:
    """Drain and stop the spare instance, unless it is the only one that serves."""
    servers = roller.haproxy.servers(service.name)
    if SPARE in servers and servers[SPARE].usable and usable_elsewhere(servers, SPARE):
        roller.shrink(service, SPARE)


def remove(roller: Roller, service: Expected) -> None:
    """Stop a spare instance that an interrupted run has left, unless it is the only one that serves."""
    servers = roller.haproxy.servers(service.name)
    if SPARE not in servers or not servers[SPARE].usable or usable_elsewhere(servers, SPARE):
        roller.shrink(service, SPARE)


def _try(roller: Roller, manager: Manager, service: Expected, revision: str, origin: str | None) -> str:
    """Start the spare instance, and return why it is not healthy; "" if it is."""
    try:
        host.write_port(service.name, revision, SPARE, service.spare_port)
        manager.put((service.name, SPARE, service.revision), origin)
    except (SystemdError, OSError) as error:
        return str(error)
    return roller.wait_healthy(manager, service, SPARE, revision)


def _drop(roller: Roller, service: Expected) -> None:
    """Stop a spare instance that gets no requests."""
    for manager in roller.managers:
        if not manager.instance(service.name, SPARE).gone:
            manager.drop(service.name, [SPARE])


def _obstacle(port: int, running: Instance) -> str:
    """Return why no second process like this one should start, or ""."""
    lines = dict(line.split(":") for line in MEMINFO.read_text(encoding="utf-8").splitlines())
    available = int(lines["MemAvailable"].split()[0]) * 1024
    if (needed := resident(running.pid)) > available:
        return f"it needs {needed // 2**20} MiB of memory, and {available // 2**20} MiB are available"
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return "another program has this port"
    return ""
