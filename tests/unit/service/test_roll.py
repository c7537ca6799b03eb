"""Restarts behind a drain, on a host and HAProxy that only exist here."""

import time
from dataclasses import dataclass, field, replace
from pathlib import Path
from threading import Barrier, Event

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.services import verbs
from ansible_collections.tandem.platform.plugins.module_utils.services.haproxy import Server
from ansible_collections.tandem.platform.plugins.module_utils.services.instances import (
    Instance,
    Systemd,
    SystemdError,
)
from ansible_collections.tandem.platform.plugins.module_utils.services.managers import Managers
from ansible_collections.tandem.platform.plugins.module_utils.services.plan import Expected, Plan, plan
from ansible_collections.tandem.platform.plugins.module_utils.services.roll import (
    Clock,
    Roller,
    RollError,
    Times,
)

USERS = Expected("users", "new", 2, 5000, "/health/ready")


@dataclass
class Host(Systemd):
    """systemd, HAProxy and the clock of a host; everything that happens is written down in `events`."""

    units: dict = field(default_factory=dict)  # number -> revision that runs
    template_text: str = "old"
    holds: dict = field(default_factory=dict)
    _let_go: dict = field(default_factory=dict)
    broken: set = field(default_factory=set)  # revisions that do not start
    sick: set = field(default_factory=set)  # revisions that start and are not healthy
    servers_: dict = field(default_factory=dict)  # number -> status
    sessions: dict = field(default_factory=dict)  # number -> seconds until its requests have ended
    drained: set = field(default_factory=set)
    events: list = field(default_factory=list)
    time: float = 0.0
    folder: Path = Path("/nonexistent")

    # systemd
    def call(self, verb, *arguments):
        names = [name for name in arguments if not name.startswith("-")]
        if verb == "restart":
            for name in names:
                self.start_unit(int(name.split("@")[1].split(".")[0]))
        elif verb == "stop":
            for name in names:
                self.units.pop(int(name.split("@")[1].split(".")[0]), None)
                self.events.append(f"stop {name.split('.')[0]}")
        elif verb != "reset-failed":
            self.events.append(f"{verb} {' '.join(name.split('.')[0] for name in names)}")
        return ""

    def start_unit(self, number):
        revision = self.holds.get(number, self.template_text)
        self.events.append(f"start {number} as {revision}")
        if revision in self.broken:
            self.units.pop(number, None)
            raise SystemdError("Job failed")
        self.units[number] = revision

    def reload(self):
        pass

    def forget_failures(self, *units):
        pass

    def instances(self, services, counts):
        return {service: [self.instance(service, n) for n in sorted(self.units)] for service in services}

    def instance(self, service, number):
        if number not in self.units:
            return Instance(service, number, active="failed", sub="failed", result="exit-code", restarts=2)
        return Instance(
            service, number, "active", "running", pid=4_200_000 + number, revision=self.units[number]
        )

    def template(self, service):
        return self.template_text

    def held_text(self, service, number):
        return self.holds.get(number)

    def hold(self, service, number, text):
        self.holds[number] = text

    def release(self, service, number):
        self.holds.pop(number, None)

    def write_template(self, service, text):
        self.template_text = text

    def journal(self, unit, service, *identifiers):
        return f"(journal of {unit})"

    # HAProxy
    def servers(self, service):
        found = {}
        for number, status in self.servers_.items():
            left = self.sessions.get(number, 0)
            found[number] = Server(status, 1 if left > self.time else 0)
        return found

    def take_out(self, service, number):
        self.events.append(f"take out {number}")
        self.servers_[number] = "DRAIN"

    def close_idle(self, service, number):
        assert self.servers_[number] == "DRAIN"

    def put_back(self, service, number, healthy):
        self.events.append(f"put back {number}" if healthy else f"let HAProxy check {number}")
        self.servers_[number] = "UP" if healthy else "DOWN"

    def drain(self, service):
        self.events.append(f"drain {service}")
        self.drained.add(service)

    def undrain(self, service):
        self.events.append(f"undrain {service}")
        self.drained.discard(service)

    def all_servers(self):
        return {"users": self.servers("users")} if self.servers_ else {}

    def drained_services(self):
        return set(self.drained)

    # the clock and the health
    def sleep(self, seconds):
        if seconds >= 1:
            self.events.append(f"wait {seconds:g}")
        self.time += seconds

    def health(self, port, path, host):
        revision = self.units.get(port - 4999)
        return f"{path} answers 503" if revision in self.sick or revision is None else ""

    def roller(self, **more):
        clock = Clock(lambda: self.time, self.sleep)
        return Roller(
            Managers(self), self, Times(start=60, drain=30, notice=5, back=4), clock, self.health, **more
        )


def deployed(**changes):
    """Two instances run `old`; the template is new, so that both are held at the old one."""
    values = {"units": {1: "old", 2: "old"}, "template_text": "new", "holds": {1: "old", 2: "old"}, **changes}
    return Host(**values)


def test_instance_is_drained_restarted_and_put_back():
    host = deployed(servers_={1: "UP", 2: "UP"})
    host.roller().restart(USERS, 1)
    assert host.events == ["take out 1", "start 1 as new", "put back 1"]
    assert host.units == {1: "new", 2: "old"} and host.holds == {2: "old"}


def test_restart_waits_for_requests_in_flight():
    host = deployed(servers_={1: "UP", 2: "UP"}, sessions={1: 7})
    host.roller().restart(USERS, 1)
    assert 7 <= host.time < 8


def test_an_instance_that_waits_for_its_streams_is_freed_from_them():
    """Some servers stop only when their event streams have ended."""
    host, closed = deployed(servers_={1: "UP", 2: "UP"}), Event()
    host.close_streams = lambda service, number: closed.set()
    host.start_unit_now, host.start_unit = (
        host.start_unit,
        lambda number: (
            closed.wait(5),
            host.start_unit_now(number),
        ),
    )
    roller = host.roller()
    roller.times = replace(roller.times, goodbye=0.05)
    roller.restart(USERS, 1)
    assert closed.is_set() and host.units[1] == "new"


def test_restart_does_not_wait_for_ever_for_requests():
    host = deployed(servers_={1: "UP", 2: "UP"}, sessions={1: 1e9})
    host.roller().restart(USERS, 1)
    assert 30 <= host.time < 32


@pytest.mark.parametrize("other", ["DOWN", "DRAIN", "MAINT"])
def test_last_usable_instance_sends_callers_elsewhere_first(other):
    host = deployed(servers_={1: "UP", 2: other})
    host.roller().restart(USERS, 1)
    assert host.events == [
        "drain users",
        "wait 5",
        "take out 1",
        "start 1 as new",
        "put back 1",
        "undrain users",
        "wait 4",
    ]


def test_unusable_instance_is_restarted_at_once():
    host = deployed(servers_={1: "DOWN", 2: "DOWN"})
    host.roller().restart(USERS, 1)
    assert "drain users" not in host.events


def test_nobody_is_sent_elsewhere_where_there_is_no_elsewhere():
    host = deployed(servers_={1: "UP"})
    host.roller(alone=frozenset({"users"})).restart(USERS, 1)
    assert host.events == ["take out 1", "start 1 as new", "put back 1"]


def test_host_without_haproxy_restarts_plainly():
    host = deployed()
    host.roller().restart(USERS, 1)
    assert host.events == ["start 1 as new"]


@pytest.mark.parametrize("kind", ["broken", "sick"])
def test_instance_that_does_not_come_up_goes_back(kind):
    host = deployed(servers_={1: "UP", 2: "UP"}, **{kind: {"new"}})
    with pytest.raises(RollError) as error:
        host.roller().restart(USERS, 1)
    text = str(error.value)
    assert "users@1 on" in text and "does not start with revision new" in text
    assert "It runs its previous revision again." in text
    assert "(journal of users@1.service)" in text and "Next: " in text
    assert host.units == {1: "old", 2: "old"} and host.holds == {1: "old", 2: "old"}
    assert "put back 1" in host.events


def test_service_is_never_left_drained():
    host = deployed(servers_={1: "UP", 2: "DOWN"}, broken={"new", "old"})
    with pytest.raises(RollError, match="does not start either"):
        host.roller().restart(USERS, 1)
    assert host.drained == set()
    assert host.events[-2:] == ["let HAProxy check 1", "undrain users"]


def test_process_of_another_revision_is_not_taken_for_the_new_one():
    host = deployed(servers_={1: "UP", 2: "UP"})
    host.template_text = "neither"
    with pytest.raises(RollError, match="the process is of revision neither"):
        host.roller().restart(USERS, 1)


def test_plain_restart_keeps_the_revision_that_runs():
    host = deployed(servers_={1: "UP", 2: "UP"})
    host.roller().restart(USERS, 1, move=False)
    assert host.events == ["take out 1", "start 1 as old", "put back 1"] and host.holds[1] == "old"


def test_worker_must_live_for_a_while():
    host = deployed()
    worker = Expected("users", "new", 2)
    host.roller().restart(worker, 1)
    assert host.time >= 3


class Brief(Host):
    """The new revision listens for a second and then ends, as gunicorn does if its workers fail to boot."""

    def instance(self, service, number):
        if self.time > 1 and self.units.get(number) == "new":
            del self.units[number]
        return super().instance(service, number)


def test_a_program_that_listens_and_then_ends_is_not_healthy():
    host = Brief(units={1: "old", 2: "old"}, template_text="new", holds={1: "old", 2: "old"})
    with pytest.raises(RollError, match="It runs its previous revision again"):
        host.roller().restart(replace(USERS, health="tcp"), 1)
    assert host.units == {1: "old", 2: "old"}


def found(host, *numbers):
    return [
        Instance("users", n, "active", "running", pid=n, revision=host.units[n], enabled=True)
        for n in numbers
    ]


def test_prepare_holds_what_runs_and_starts_only_what_is_missing():
    host = Host(units={1: "old"}, template_text="old")
    todo = plan(USERS, found(host, 1), {}, "new", "old")
    roller = host.roller()
    assert roller.prepare(todo, "new")
    roller.start([todo])
    assert host.holds == {1: "old"} and host.template_text == "new"
    assert host.units == {1: "old", 2: "new"}
    assert host.events == ["enable users@2", "start 2 as new"]


def test_start_that_fails_says_so():
    host = Host(template_text="new", broken={"new"})
    todo = plan(USERS, [], {}, "new", None)
    with pytest.raises(RollError, match=r"users@1 on .* does not start: systemd says failed"):
        host.roller().start([todo])


def test_stop_of_surplus_instances_is_drained():
    host = deployed(servers_={1: "UP", 2: "UP", 3: "UP"}, units={1: "new", 2: "new", 3: "old"})
    host.roller().stop(plan(USERS, found(host, 1, 2, 3), {}, "new", "new"))
    assert host.events[:2] == ["take out 3", "stop users@3"]


def test_whole_service_leaves_before_it_stops():
    host = deployed(servers_={1: "UP", 2: "UP"})
    host.roller().leave_and_stop(USERS, [1, 2])
    assert host.events[:4] == ["drain users", "wait 5", "take out 1", "take out 2"]
    assert host.events[4:6] == ["stop users@1", "stop users@2"] and host.events[-1] == "undrain users"
    assert not any(event.startswith("disable") for event in host.events)


def test_unless_stopped_stays_stopped_after_a_boot():
    host = deployed()
    host.roller().leave_and_stop(Expected("users", "new", 2, restart="unless-stopped"), [1, 2])
    assert "disable users@1 users@2" in host.events


def test_reload_is_checked():
    host = deployed(sick={"old"})
    with pytest.raises(RollError, match="not well after its reload"):
        host.roller().reload(USERS, 1)


def test_a_host_is_drained_for_its_reboot_and_used_again_afterwards():
    host = deployed(servers_={1: "UP", 2: "UP"}, sessions={2: 8})
    found = verbs.drained(host.roller(), [USERS], False)
    assert found["actions"] == ["drain users"] and host.events == ["drain users", "wait 5"]
    assert 8 <= host.time < 9
    assert not verbs.drained(host.roller(), [USERS], False)["changed"]
    assert verbs.ready(host.roller(), [USERS], False)["actions"] == ["undrain users"]
    assert host.events[-2:] == ["undrain users", "wait 4"]
    assert not verbs.ready(host.roller(), [USERS], False)["changed"]


def test_a_service_that_runs_nowhere_else_is_not_drained():
    host = deployed(servers_={1: "UP"})
    assert not verbs.drained(host.roller(alone=frozenset({"users"})), [USERS], False)["changed"]
    assert host.events == []


def test_a_host_is_not_ready_while_an_instance_is_not_healthy():
    host = deployed(servers_={1: "UP"}, sick={"old"}, drained={"users"})
    with pytest.raises(RollError, match=r"users@1 on .* is not healthy"):
        verbs.ready(host.roller(), [USERS], False)
    assert host.drained == {"users"}


def test_an_earlier_release_replaces_everything_in_one_step(monkeypatch):
    """The instances of a service restart one after another, those of different services at the same time."""
    monkeypatch.setattr(verbs.host, "unit_text", lambda *_: "new")
    host = Host(units={1: "old", 2: "old"}, template_text="old", servers_={1: "UP", 2: "UP"})
    done = verbs.replaced(host.roller(), [USERS], False)
    assert done["changed"] and done["actions"][-2:] == ["restart users@1", "restart users@2"]
    assert host.units == {1: "new", 2: "new"} and host.holds == {}
    assert host.events.index("put back 1") < host.events.index("take out 2")
    again = verbs.replaced(host.roller(), [USERS], False)
    assert not [action for action in again["actions"] if action.startswith("restart")]


@dataclass
class Parts(Roller):
    """Notes which instances restart; `together`: those that wait for each other; `broken` fails."""

    noted: list = field(default_factory=list)
    together: Barrier = field(default_factory=lambda: Barrier(2, timeout=20))
    broken: str = ""

    def restart(self, service, number, move=True):
        name = f"{service.name}@{number}"
        self.noted.append(name)
        if service.release_of == "users":
            self.together.wait()
        if name == self.broken:
            self.together.wait()
            raise RollError(f"{name} does not start", service.name)
        if self.broken and number == 1:
            self.together.wait()
            time.sleep(0.1)


def outdated_release():
    names = {"users": "users", "users-relay": "users", "weather": "weather"}
    services = [Expected(name, "new", 2, release_of=owner) for name, owner in names.items()]
    return [Plan(service, restart=(1, 2)) for service in services]


def test_the_parts_of_a_release_restart_at_the_same_time_and_releases_do_not(monkeypatch):
    monkeypatch.setattr(verbs, "plans", lambda *_: outdated_release())
    roller = Parts(Managers(Host()), Host())
    assert len(verbs.current(roller, [], False)["actions"]) == 6
    assert {*roller.noted[:2]} == {"users@1", "users-relay@1"}
    assert roller.noted[4:] == ["weather@1", "weather@2"]


def test_after_a_failure_no_other_instance_is_restarted(monkeypatch):
    monkeypatch.setattr(verbs, "plans", lambda *_: outdated_release())
    roller = Parts(Managers(Host()), Host(), broken="users@1")
    with pytest.raises(RollError, match="users@1 does not start"):
        verbs.current(roller, [], False)
    assert {*roller.noted} == {"users@1", "users-relay@1"}


def test_after_a_failure_all_instances_start_as_before():
    host = deployed(servers_={1: "UP", 2: "UP"}, broken={"new"})
    with pytest.raises(RollError, match="does not start with revision new"):
        verbs.current(host.roller(), [USERS], False)
    assert host.units == host.holds == {1: "old", 2: "old"}


def test_the_first_instance_tries_a_release_and_returns():
    host = deployed(servers_={1: "UP", 2: "UP"})
    found = verbs.canary(host.roller(), [USERS], False)
    assert host.units == {1: "new", 2: "old"} and found["changed"]
    (earlier,) = found["earlier"]
    assert (earlier["instance"], earlier["revision"], earlier["manager"]) == ("users@1", "old", "systemd")
    assert host.roller().set_aside("users@1") and host.drained == set()
    assert host.servers_[1] != "UP" and host.servers_[2] == "UP"


@pytest.mark.parametrize(("alone", "aside"), [(["users"], False), ([], True)])
def test_the_last_instance_keeps_its_requests_if_the_service_runs_nowhere_else(alone, aside):
    host = deployed(servers_={1: "UP"})
    assert host.roller(alone=frozenset(alone)).set_aside("users@1") is aside
    assert (host.servers_[1] == "UP") is not aside
    assert (host.drained == {"users"}) is aside
