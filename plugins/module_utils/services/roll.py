# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Apply a plan to a host's instances, without failed requests if there are other instances.

An instance is restarted only after the load balancer has drained it. The last usable
instance of a service on this host is restarted only after edges and other hosts use other hosts.
"""

from __future__ import annotations

import platform
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from threading import Timer

from .haproxy import Haproxy, HaproxyError
from .health import TCP
from .health import problem as health_problem
from .instances import SPARE, Instance, Target
from .managers import Manager, Managers
from .plan import Expected, Plan, usable_elsewhere

POLL_SECONDS = 0.2
# Longer, because each look costs systemd time in which it could start the instance.
START_POLL_SECONDS = 0.5
UP_SECONDS = 30.0
AFTER_FAILURE_SECONDS = 20.0
# A process that keeps ending will not get well by waiting.
MAX_RESTARTS = 4
MAX_RESTARTS_OF_OWNERS = 6  # without a lock, their instances can end while another one migrates


class RollError(Exception):
    """An instance does not start or stop; the message is for the person who deploys.

    `services`: whose new revisions do not start; none for other reasons.
    """

    def __init__(self, message: str, *services: str) -> None:
        super().__init__(message)
        self.services = services

    @classmethod
    def of_all(cls, errors: Sequence[RollError]) -> RollError:
        """Return one error that tells of several."""
        return cls("\n\n".join(map(str, errors)), *(name for error in errors for name in error.services))


@dataclass(frozen=True)
class Times:
    """How long to wait, in seconds.

    `start`: until an instance is healthy. `drain`: for requests in flight. `notice`: until the checks of all
    callers have seen that the load balancer fails the health checks of a service; `back`: until they have
    detected that it is available again.
    `stable`: how long an instance without a health page must live to count as healthy.
    `goodbye`: for a stopping instance to close its WebSockets and event streams itself.
    """

    start: float = 120.0
    drain: float = 30.0
    notice: float = 5.0
    back: float = 4.0
    stable: float = 3.0
    goodbye: float = 5.0


@dataclass
class Clock:
    """Time; tests put their own in its place."""

    now: Callable[[], float] = time.monotonic
    sleep: Callable[[float], None] = time.sleep


@dataclass
class Roller:
    """Applies plans. `alone`: services that run only on this host, so that callers have no alternative.

    `without_spare`: services whose spare instance does not start, each with a warning that says why.
    `step`: `together` while other hosts restart instances too, so that they can't take this one's requests; `rest`
    afterwards, for what was left; `all` for both.
    """

    managers: Managers
    haproxy: Haproxy
    times: Times = field(default_factory=Times)
    clock: Clock = field(default_factory=Clock)
    health: Callable[[int, str, str], str] = health_problem
    alone: frozenset[str] = frozenset()
    step: str = "all"
    without_spare: dict[str, str] = field(default_factory=dict)

    # -- what disturbs no request ------------------------------------------------------------------

    def prepare(self, plan: Plan, unit: str) -> bool:
        """Install a service's unit; what runs another revision keeps starting as it did. True if changed."""
        if not plan.template and not plan.let_go:
            return False
        manager = self.managers.named(plan.service.manager)
        manager.install(plan.service.name, plan.service.revision, unit, plan.hold, plan.let_go)
        return True

    def start(self, plans: Sequence[Plan]) -> None:
        """Enable and start missing instances, in parallel, and wait until they are healthy. Raises `RollError`."""
        for manager in self.managers:
            of = [plan for plan in plans if plan.service.manager == manager.name]
            manager.enable([target for plan in of for target in plan.targets("enable")])
            manager.start([target for plan in of for target in plan.targets("start")])
        errors: list[RollError] = []
        for plan in plans:
            manager = self.managers.named(plan.service.manager)
            for number in plan.start:
                # All were started together, so the others have had their time.
                seconds = self.times.stable + AFTER_FAILURE_SECONDS if errors else self.times.start
                problem = self.wait_healthy(manager, plan.service, number, plan.service.revision, seconds)
                if problem:
                    what, outcome = "does not start", "It was not changed."
                    report = self.report(manager, plan.service, number, what, problem, outcome)
                    errors.append(RollError(report, plan.service.name))
                    break
        if errors:
            raise RollError.of_all(errors)

    def leave(self, plan: Plan) -> None:
        """Remove instances that an interrupted change of the manager has left."""
        for number, instance in plan.beside.items():
            self.managers.named(instance.manager).drop(plan.service.name, [number])

    def stop(self, plan: Plan) -> None:
        """Drain, stop and disable surplus instances."""
        for number in plan.stop:
            self._take_out(plan.service.name, number)
        for manager in self.managers:
            numbers = [number for number in plan.stop if plan.found[number].manager == manager.name]
            with self._closing_streams(plan.service.name, numbers):
                manager.drop(plan.service.name, numbers)

    def leave_and_stop(self, service: Expected, numbers: Sequence[int]) -> None:
        """Stop a whole service on this host, after its callers have gone elsewhere.

        With the policy unless-stopped it does not start at the next boot either.
        """
        servers = self.haproxy.servers(service.name)
        whole = any(server.usable for server in servers.values()) and service.name not in self.alone
        if whole:
            self.haproxy.drain(service.name)
            self.clock.sleep(self.times.notice)
        try:
            for number in numbers:
                self._take_out(service.name, number)
            with self._closing_streams(service.name, numbers):
                self._stop_all(service, numbers)
        finally:
            # The health checks of HAProxy exclude stopped instances from now on.
            for number in numbers:
                if number != SPARE:
                    self.put_back(service, number, healthy=False)
            if whole:
                self.haproxy.undrain(service.name)

    def leave_host(self, names: Sequence[str]) -> None:
        """Let edges and other hosts send the requests of these services elsewhere, and wait for the running ones."""
        for name in names:
            self.haproxy.drain(name)
        self.clock.sleep(self.times.notice)
        deadline = self.clock.now() + self.times.drain
        while self.clock.now() < deadline:
            servers = self.haproxy.all_servers()
            if not any(server.sessions for name in names for server in servers.get(name, {}).values()):
                return
            self.clock.sleep(POLL_SECONDS)

    def return_to_host(self, running: Sequence[tuple[Expected, int]]) -> None:
        """Wait until these instances are healthy, and let requests come here again. Raises `RollError`."""
        for service, number in running:
            manager = self.managers.having(service.name, number, service.manager)
            problem = self.wait_healthy(manager, service, number, None)
            if problem:
                raise RollError(self.report(manager, service, number, "is not healthy", problem, ""))
        for name in self.haproxy.drained_services():
            self.haproxy.undrain(name)
        self.clock.sleep(self.times.back)

    # -- one more, one fewer -----------------------------------------------------------------------

    def grow(self, service: Expected, numbers: Sequence[int]) -> None:
        """Start more instances of the installed revision, and enable each in the load balancer when it is healthy.

        One that does not start is stopped again. Raises `RollError`.
        """
        manager = self.managers.named(service.manager)
        manager.start([(service.name, number, service.revision) for number in numbers])
        for number in numbers:
            problem = self.wait_healthy(manager, service, number, None)
            if problem:
                log = manager.log(service.name, number)
                # Those after it would come up no better.
                manager.drop(service.name, [other for other in numbers if other >= number])
                what, outcome = "does not start", "It is stopped again."
                raise RollError(self.report(manager, service, number, what, problem, outcome, log))
            self.put_back(service, number, healthy=True)

    def shrink(self, service: Expected, number: int) -> None:
        """Drain and stop one instance, and disable it in the load balancer."""
        self._take_out(service.name, number)
        with self._closing_streams(service.name, [number]):
            self.managers.having(service.name, number, service.manager).drop(service.name, [number])
        if number in self.haproxy.servers(service.name):
            self.haproxy.close(service.name, number)

    def set_aside(self, name: str) -> bool:
        """Drain an instance such as `users@1`, and return True; False if no other one could take over."""
        service, _, number = name.rpartition("@")
        if service in self.alone and not usable_elsewhere(self.haproxy.servers(service), int(number)):
            return False
        self._leave(service, int(number))
        return True

    def reload(self, service: Expected, number: int) -> None:
        """Reload one instance, and check that it is healthy afterwards. Raises `RollError`."""
        manager = self.managers.having(service.name, number, service.manager)
        manager.renew(service.name, number)
        self.clock.sleep(POLL_SECONDS)
        problem = self.wait_healthy(manager, service, number, None)
        if problem:
            what = "is not well after its reload"
            raise RollError(self.report(manager, service, number, what, problem, ""))

    def _stop_all(self, service: Expected, numbers: Sequence[int]) -> None:
        having = {number: self.managers.having(service.name, number, service.manager) for number in numbers}
        for manager in self.managers:
            own = [number for number in numbers if having[number] is manager]
            if own:
                manager.stop(service.name, own, at_boot=service.restart != "unless-stopped")

    # -- restarts, one after another ---------------------------------------------------------------

    def restart(self, service: Expected, number: int, move: bool = True) -> None:
        """Drain and restart one instance; `move`: to the installed revision and its manager, else as it is.

        An instance that does not start with the new revision goes back to the one it ran. Raises `RollError`.
        """
        whole = self._leave(service.name, number)
        healthy = False
        try:
            self._exchange(service, number, move)
            healthy = True
        finally:
            self._come_back(service, number, whole, healthy)

    def is_last(self, service: str, number: int) -> bool:
        """Return whether an instance is the only one on this host that gets requests."""
        servers = self.haproxy.servers(service)
        return number in servers and servers[number].usable and not usable_elsewhere(servers, number)

    def needs_other_hosts(self, service: str, number: int) -> bool:
        """Return whether other hosts have to take the requests while an instance restarts."""
        return service not in self.alone and self.is_last(service, number)

    def _leave(self, service: str, number: int) -> bool:
        """Let requests go elsewhere; returns whether the whole service left this host."""
        whole = self.needs_other_hosts(service, number)
        if whole:
            self.haproxy.drain(service)
            self.clock.sleep(self.times.notice)
        self._take_out(service, number)
        return whole

    def _take_out(self, service: str, number: int) -> None:
        if number not in self.haproxy.servers(service):
            return
        self.haproxy.take_out(service, number)
        deadline = self.clock.now() + self.times.drain
        while self.clock.now() < deadline:
            server = self.haproxy.servers(service).get(number)
            if server is None:
                return
            if server.sessions == 0:
                self.haproxy.close_idle(service, number)
                return
            self.clock.sleep(POLL_SECONDS)

    @contextmanager
    def _closing_streams(self, service: str, numbers: Sequence[int]) -> Iterator[None]:
        """Close the streams of drained instances that have not stopped after `times.goodbye`: some wait for them."""
        timer = Timer(self.times.goodbye, self._close_streams, (service, numbers))
        timer.start()
        try:
            yield
        finally:
            timer.cancel()
            timer.join()

    def _close_streams(self, service: str, numbers: Sequence[int]) -> None:
        # Without HAProxy, the instance still stops, only later.
        with suppress(HaproxyError):
            for number in set(numbers) & set(self.haproxy.servers(service)):
                self.haproxy.close_streams(service, number)

    def _exchange(self, service: Expected, number: int, move: bool) -> None:
        name = service.name
        before = self.managers.having(name, number, service.manager)
        manager, origin = before, None
        if move:
            manager = self.managers.named(service.manager)
            origin = before.origin(name, number, service.revision)
        with self._closing_streams(name, [number]):
            if move:
                self._move(before, manager, (name, number, service.revision))
            else:
                before.restart(name, number)
        problem = self.wait_healthy(manager, service, number, service.revision if move else None)
        if not problem:
            return
        log = manager.log(name, number)
        outcome = self._go_back(service, number, manager, before, origin)
        what = f"does not start with revision {service.revision}" if move else "does not start"
        report = self.report(manager, service, number, what, problem, outcome, log)
        raise RollError(report, name) if move else RollError(report)

    def _move(self, before: Manager, after: Manager, target: Target, origin: str | None = None) -> None:
        """Stop an instance under one manager and start it under another, which may be the same."""
        if before is not after:
            before.drop(target[0], [target[1]])
            after.enable([target])
        after.put(target, origin)

    def _go_back(
        self, service: Expected, number: int, manager: Manager, before: Manager, origin: str | None
    ) -> str:
        """Restart an instance with its previous revision, and return the outcome."""
        if origin is None:
            return "It was not changed."
        self._move(manager, before, (service.name, number, service.revision), origin)
        problem = self.wait_healthy(before, service, number, None)
        if problem:
            return f"With its previous revision it does not start either: {problem}."
        self.put_back(service, number, healthy=True)
        return "It runs its previous revision again."

    def _come_back(self, service: Expected, number: int, whole: bool, healthy: bool) -> None:
        self.put_back(service, number, healthy)
        if whole:
            self.haproxy.undrain(service.name)
            if healthy:
                self.clock.sleep(self.times.back)

    def put_back(self, service: Expected, number: int, healthy: bool = False) -> None:
        """Enable an instance in the load balancer; if it is known to be healthy, wait until it gets requests."""
        if number not in self.haproxy.servers(service.name):
            return
        # Otherwise HAProxy waits for its own health checks.
        self.haproxy.put_back(service.name, number, healthy)
        deadline = self.clock.now() + UP_SECONDS
        while healthy and self.clock.now() < deadline:
            if self.haproxy.servers(service.name)[number].usable:
                return
            self.clock.sleep(POLL_SECONDS)
        if healthy:
            raise RollError(
                f"{service.name}@{number} on {platform.node()} is healthy, but the load balancer does not use it "
                f"back within {UP_SECONDS:.0f} s. Next: look at `journalctl -t haproxy` there"
            )

    # -- waiting and telling -----------------------------------------------------------------------

    def wait_healthy(
        self,
        manager: Manager,
        service: Expected,
        number: int,
        revision: str | None,
        seconds: float | None = None,
    ) -> str:
        """Wait until an instance is healthy; return its problem after `seconds`, by default the time for a start."""
        deadline = self.clock.now() + min(seconds or self.times.start, self.times.start)
        since, pid, problem = self.clock.now(), 0, "no process"
        most = MAX_RESTARTS_OF_OWNERS if service.as_owner else MAX_RESTARTS
        while self.clock.now() < deadline:
            instance = manager.instance(service.name, number)
            if instance.pid != pid:
                since, pid = self.clock.now(), instance.pid
            problem = self._problem(service, instance, revision, self.clock.now() - since)
            if not problem:
                return ""
            if instance.active in ("failed", "inactive") or instance.restarts >= most:
                break
            self.clock.sleep(START_POLL_SECONDS)
        return problem

    def _problem(self, service: Expected, instance: Instance, revision: str | None, age: float) -> str:
        if not instance.running or instance.active != "active":
            ended = f", last result {instance.result}" if instance.result not in ("", "success") else ""
            again = f", started again {instance.restarts} times" if instance.restarts else ""
            return f"{instance.manager} says {instance.active} ({instance.sub}){ended}{again}"
        if revision is not None and instance.revision != revision:
            return f"the process is of revision {instance.revision or '(unknown)'}"
        address = service.address(instance.number)
        problem = self.health(*address) if address else ""
        # An open port proves little: gunicorn listens before its workers load the application.
        if problem or (address and service.health != TCP):
            return problem
        return "" if age >= self.times.stable else f"it lives for only {age:.1f} s"

    def report(
        self,
        manager: Manager,
        service: Expected,
        number: int,
        what: str,
        problem: str,
        outcome: str,
        log: str = "",
    ) -> str:
        """Return the message about an instance that is not healthy, with the end of its log."""
        log = log or manager.log(service.name, number)
        return (
            f"{service.name}@{number} on {platform.node()} {what}: {problem}.\n{outcome} Nothing else was "
            f"restarted after it.\nThe end of its journal:\n{log}\nNext: correct the cause and run the "
            f"playbook again; more with: {manager.log_command(service.name, number)}"
        )
