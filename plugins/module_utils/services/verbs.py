# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Actions on a host's instances: one function per state of the module `tandem.platform.instances`.

Each takes what acts, the services and whether only to predict, and returns the module's result.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from threading import Event
from typing import Any

from . import host, spare, timers
from .instances import SPARE, Instance
from .managers import Found
from .plan import Expected, Plan, at_once, plan, restarts
from .roll import Roller, RollError
from .status import release_of

Result = dict[str, Any]
Verb = Callable[[Roller, Sequence[Expected], bool], Result]


def plans(roller: Roller, services: Sequence[Expected]) -> list[Plan]:
    """Compare all services with the host; with one query to the managers and to HAProxy."""
    found = _found(roller, services)
    servers = roller.haproxy.all_servers()
    return [
        plan(
            service,
            found[service.name].instances,
            servers.get(service.name, {}),
            host.unit_text(service.name, service.revision),
            roller.managers.named(service.manager).installed(service.name, service.revision),
            found[service.name].beside,
        )
        for service in services
    ]


def present(roller: Roller, services: Sequence[Expected], predict: bool, hold: bool = True) -> Result:
    """Install units, start missing instances, stop surplus ones, and enable drained ones.

    `hold`: what runs an older revision starts as that revision until it is restarted here.
    """
    todo = plans(roller, services)
    if not hold:
        todo = [replace(item, hold=()) for item in todo]
    scheduled = timer_plans(roller, services)
    systemd = roller.managers.systemd
    former = [item.name for item in services if not item.timer and timers.installed(item.name, systemd)]
    actions = [line for item in scheduled for line in item.lines]
    actions += [f"remove {name}.timer" for name in former]
    actions += [*(f"install {item.service.name}@" for item in todo if item.template), *at_once(todo)]
    drained = sorted(roller.haproxy.drained_services() & {service.name for service in services})
    actions += [f"undrain {name}" for name in drained]
    if not predict:
        timers.remove(former, systemd)
        timers.install(scheduled, systemd)  # before the reload for the other units
        _install(roller, [item for item in todo if not item.service.timer])
        for item in todo:
            roller.leave(item)
            roller.stop(item)
        roller.start(todo)
        for item in todo:
            for number in item.put_back:
                roller.put_back(item.service, number)
            if item.spare:
                spare.remove(roller, item.service)
        for name in drained:
            roller.haproxy.undrain(name)
        timers.apply([item for item in scheduled if item.lines], systemd)
    return {"changed": bool(actions), "actions": actions, "restarts": restarts(todo)}


def timer_plans(roller: Roller, services: Sequence[Expected]) -> list[timers.TimerPlan]:
    """Compare the timers among the services with the host."""
    systemd = roller.managers.systemd
    return [
        timers.plan(service, timers.look(service.name, systemd), systemd)
        for service in services
        if service.timer
    ]


def _install(roller: Roller, todo: Sequence[Plan]) -> None:
    changed = False
    for item in todo:
        unit = host.unit_text(item.service.name, item.service.revision)
        if unit is None:
            raise RollError(f"revision {item.service.revision} of {item.service.name} is not on this host")
        changed |= roller.prepare(item, unit)
    if changed:
        roller.managers.systemd.reload()


def current(roller: Roller, services: Sequence[Expected], predict: bool) -> Result:
    """Restart outdated instances: one release after another, and the instances of each part one after another."""
    return _renew(roller, plans(roller, services), predict)


def canary(roller: Roller, services: Sequence[Expected], predict: bool) -> Result:
    """Restart the first outdated instance of each service, and return how it ran before."""
    todo = [replace(item, restart=item.restart[:1]) for item in plans(roller, services)]
    earlier = [
        {
            "name": item.service.name,
            "instance": f"{item.service.name}@{number}",
            "revision": item.found[number].revision,
            "manager": item.found[number].manager,
            "release": release_of(item.service.name, item.found[number].revision),
        }
        for item in todo
        for number in item.restart
    ]
    return _renew(roller, todo, predict) | {"earlier": earlier}


def _renew(roller: Roller, todo: Sequence[Plan], predict: bool) -> Result:
    actions, left = restarts(todo), list[str]()
    if actions and not predict:
        releases: dict[str, list[Plan]] = {}
        for item in todo:
            releases.setdefault(item.service.release_of, []).append(item)
        systemd = roller.managers.systemd
        systemd.let_go([target for item in todo for target in item.targets("restart")])
        try:
            for parts in releases.values():
                left += _restart(roller, parts)
        finally:
            systemd.hold_again()
    actions = [line for line in actions if line not in left]
    return {"changed": bool(actions), "actions": actions, "restarts": left}


def _restart(roller: Roller, todo: Sequence[Plan]) -> list[str]:
    """Restart different services at the same time, but one instance of each; begin no other after a failure.

    Returns the restarts that have to wait for other hosts.
    """
    failed, left = Event(), []

    def restart(item: Plan) -> None:
        for number in item.restart:
            if failed.is_set():
                return
            try:
                if not spare.restart(roller, item.service, number):
                    left.append(f"restart {item.service.name}@{number}")
            except BaseException:
                failed.set()
                raise

    outdated = [item for item in todo if item.restart]
    if outdated:
        with ThreadPoolExecutor(len(outdated)) as pool:
            errors = [
                error
                for future in [pool.submit(restart, item) for item in outdated]
                if (error := future.exception())
            ]
        if errors:
            known = [error for error in errors if isinstance(error, RollError)]
            raise RollError.of_all(known) if len(known) == len(errors) else errors[0]
    return left


def replaced(roller: Roller, services: Sequence[Expected], predict: bool) -> Result:
    """Do what `present` and `current` do; restart the instances of all services at the same time."""
    # Each hold costs another reload of systemd, and all are restarted now.
    result = present(roller, services, predict, hold=False)
    if not predict:
        _restart(roller, plans(roller, services))
    actions = result["actions"] + result["restarts"]
    return {"changed": bool(actions), "actions": actions, "restarts": []}


def started(roller: Roller, services: Sequence[Expected], predict: bool) -> Result:
    """Start what does not run."""
    todo = plans(roller, services)
    scheduled = [item for item in timer_plans(roller, services) if item.enable or item.start]
    actions = [line for item in todo for line in item.lines("enable", "start")]
    actions += [line for item in scheduled for line in item.lines if not line.startswith("install")]
    if not predict:
        roller.start(todo)
        timers.resume(scheduled, roller.managers.systemd)
    return {"changed": bool(actions), "actions": actions, "restarts": []}


def stopped(roller: Roller, services: Sequence[Expected], predict: bool) -> Result:
    """Stop everything; with policy unless-stopped also at the next boot."""
    actions = []
    for service in services:
        found = timers.look(service.name, roller.managers.systemd) if service.timer else None
        if found is not None and (found.waiting or found.runs):
            actions.append(f"stop {service.name}.timer")
            if not predict:
                timers.stop(service.name, roller.managers.systemd)
    for service, instances in _of(roller, services):
        running = [item.number for item in instances if item.running or item.active == "activating"]
        actions += [f"stop {service.name}@{number}" for number in running]
        if running and not predict:
            roller.leave_and_stop(service, running)
    return {"changed": bool(actions), "actions": actions, "restarts": []}


def restarted(roller: Roller, services: Sequence[Expected], predict: bool) -> Result:
    """Restart everything that runs, one instance after another, each with the revision that it has."""
    actions = [f"restart {service.name}.timer" for service in services if service.timer]
    if actions and not predict:
        timed = [f"{item.name}.timer" for item in services if item.timer]
        roller.managers.systemd.call("restart", "--", *timed)
    for service, instances in _of(roller, services):
        for item in instances:
            if item.running and item.number != SPARE:
                actions.append(f"restart {service.name}@{item.number}")
                if not predict:
                    spare.restart(roller, service, item.number, move=False)
    return {"changed": bool(actions), "actions": actions, "restarts": []}


def reloaded(roller: Roller, services: Sequence[Expected], predict: bool) -> Result:
    """Reload the code and settings of all running instances, without a stop."""
    actions = []
    for service, instances in _of(roller, services):
        if service.timer:
            raise RollError(
                f"{service.name} is a timer and can't be reloaded: each run loads the present settings"
            )
        for item in instances:
            if item.running and not item.can_reload:
                raise RollError(f"{service.name} can't reload. Next: restart it")
            if item.running:
                actions.append(f"reload {service.name}@{item.number}")
                if not predict:
                    roller.reload(service, item.number)
    return {"changed": bool(actions), "actions": actions, "restarts": []}


def drained(roller: Roller, services: Sequence[Expected], predict: bool) -> Result:
    """Send the requests of all services elsewhere, but for those that run only here."""
    servers, already = roller.haproxy.all_servers(), roller.haproxy.drained_services()
    names = [
        service.name
        for service in services
        if service.name not in {*roller.alone, *already}
        and any(server.usable for server in servers.get(service.name, {}).values())
    ]
    if names and not predict:
        roller.leave_host(names)
    return {"changed": bool(names), "actions": [f"drain {name}" for name in names], "restarts": []}


def ready(roller: Roller, services: Sequence[Expected], predict: bool) -> Result:
    """Wait until everything that was started is healthy, and let requests come here again."""
    names = sorted(roller.haproxy.drained_services())
    running = [
        (service, item.number)
        for service, instances in _of(roller, [service for service in services if not service.timer])
        for item in instances
        if item.active != "inactive" and (item.active != "active" or service.address(item.number))
    ]
    if not predict:
        roller.return_to_host(running)
    return {"changed": bool(names), "actions": [f"undrain {name}" for name in names], "restarts": []}


def _of(roller: Roller, services: Sequence[Expected]) -> list[tuple[Expected, tuple[Instance, ...]]]:
    found = _found(roller, services)
    return [(service, found[service.name].instances) for service in services]


def _found(roller: Roller, services: Sequence[Expected]) -> dict[str, Found]:
    counts = {service.name: service.instances for service in services}
    return roller.managers.instances(counts, {service.name: service.manager for service in services})


VERBS: dict[str, Verb] = {
    "present": present,
    "current": current,
    "replaced": replaced,
    "canary": canary,
    "started": started,
    "stopped": stopped,
    "restarted": restarted,
    "reloaded": reloaded,
    "drained": drained,
    "ready": ready,
}
