"""The spare instance, on the host and HAProxy of test_roll.py."""

import socket
from dataclasses import replace

import pytest
from ansible_collections.tandem.platform.plugins.module_utils.services import host as service_host
from ansible_collections.tandem.platform.plugins.module_utils.services import spare
from ansible_collections.tandem.platform.plugins.module_utils.services.instances import Instance
from ansible_collections.tandem.platform.plugins.module_utils.services.plan import at_once, plan
from ansible_collections.tandem.platform.plugins.module_utils.services.roll import RollError

from tests.unit.service.test_roll import USERS, Host

ONE = replace(USERS, instances=1)


class OneInstance(Host):
    """`runs_twice`: whether a second process can start. `port`: of the spare instance."""

    runs_twice = True
    port = 0

    def servers(self, service):
        return {number: replace(one, port=self.port) for number, one in super().servers(service).items()}

    def instance(self, service, number):
        if number == 0 and 0 not in self.units and not "".join(self.events[-1:]).startswith("start 0"):
            return Instance(service, 0)
        return super().instance(service, number)

    def start_unit(self, number):
        super().start_unit(number)
        if number == 0 and not self.runs_twice:
            del self.units[0]

    def close(self, service, number):
        self.servers_[number] = "MAINT"

    def health(self, port, path, host):
        return super().health(4999 if port == self.port else port, path, host)


@pytest.fixture
def host(monkeypatch):
    monkeypatch.setattr(service_host, "write_port", lambda *arguments: None)
    host = OneInstance(
        units={1: "old"}, template_text="new", holds={1: "old"}, servers_={0: "MAINT", 1: "UP"}
    )
    with socket.create_server(("127.0.0.1", 0)) as free:
        host.port = free.getsockname()[1]
    return host


def restart(host, **more):
    roller = host.roller(alone=frozenset({"users"}))
    spare.restart(roller, ONE, 1, **more)
    return roller.without_spare.get("users", "")


def test_the_spare_serves_while_the_instance_restarts(host):
    assert restart(host) == ""
    assert host.events == [
        *("start 0 as new", "put back 0"),
        *("take out 1", "start 1 as new", "put back 1"),
        *("take out 0", "stop users@0"),
    ]
    assert (host.units, host.servers_) == ({1: "new"}, {0: "MAINT", 1: "UP"})


def test_a_restart_keeps_the_revision(host):
    restart(host, move=False)
    assert [event for event in host.events if "start" in event] == ["start 0 as old", "start 1 as old"]
    assert host.holds == {1: "old"}


@pytest.mark.parametrize("kind", ["broken", "sick"])
def test_a_release_that_does_not_start_gets_no_request(host, kind):
    getattr(host, kind).add("new")
    with pytest.raises(RollError, match=r"users@0 on .* does not start with revision new") as error:
        restart(host)
    assert error.value.services == ("users",)
    assert not [event for event in host.events if event.endswith(" 1") or "put back" in event]
    assert (host.units, host.holds, host.servers_) == ({1: "old"}, {1: "old"}, {0: "MAINT", 1: "UP"})


def test_a_service_that_cannot_run_twice_is_stopped_first(host):
    host.runs_twice = False
    assert "Next: let it listen on $PORT, or write update_order: stop-first" in restart(host)
    assert host.events[-3:] == ["take out 1", "start 1 as new", "put back 1"]
    assert (host.units, host.holds) == ({1: "new"}, {})


def test_the_port_of_another_program_gets_no_request(host):
    with socket.create_server(("127.0.0.1", host.port)):
        assert "another program has this port" in restart(host)
    assert host.events == ["take out 1", "start 1 as new", "put back 1"]


def test_no_spare_starts_without_memory_for_it(host, monkeypatch):
    monkeypatch.setattr(spare, "resident", lambda pid: 2**50)
    assert "MiB are available" in restart(host)
    assert host.events == ["take out 1", "start 1 as new", "put back 1"]


def test_the_spare_stays_if_the_instance_does_not_come_back(host):
    def take_out(service, number):
        host.servers_[number] = "DRAIN"
        host.broken |= {"new", "old"}

    host.take_out = take_out
    with pytest.raises(RollError, match="does not start either"):
        restart(host)
    assert (host.units, host.servers_[0]) == ({0: "new"}, "UP")


def test_an_interrupted_restart_continues_with_its_spare(host):
    host.units[0], host.servers_ = "new", {0: "UP", 1: "DRAIN"}
    assert not plan(ONE, host.instances(["users"], {})["users"], {}, "new", "new").spare
    restart(host)
    assert host.events == ["take out 1", "start 1 as new", "put back 1", "take out 0", "stop users@0"]


def test_hosts_restart_together_only_while_each_one_serves(host):
    assert spare.restart(host.roller(step="together"), ONE, 1)
    host.units, host.holds, host.runs_twice = {1: "old"}, {1: "old"}, False
    assert not spare.restart(host.roller(step="together"), ONE, 1)
    assert host.units == {1: "old"}
    host.events.clear()
    assert spare.restart(host.roller(step="rest"), ONE, 1)
    assert host.events[:4] == ["drain users", "wait 5", "take out 1", "start 1 as new"]


def test_a_spare_that_is_left_is_stopped(host):
    host.units, host.holds, host.servers_ = {0: "new", 1: "new"}, {}, {0: "UP", 1: "UP"}
    found = plan(ONE, host.instances(["users"], {})["users"], {}, "new", "new")
    assert found.stop == () and "stop users@0" in at_once([found])
    spare.remove(host.roller(), ONE)
    assert host.units == {1: "new"}
