"""A replica that answers, but lacks the writes of several seconds, must not take over."""

from types import SimpleNamespace

import pytest
from redis_agent import local, report, rules
from redis_agent.rules import Action, Notes, Place, Row
from redis_agent.settings import Instance

SYNCED, NOTES = Row("a", synced=True, epoch=5), Notes(5, holds=True, complete=True)
INFO = {"role": "master", "run_id": "1", "min_slaves_good_slaves": "1", "maxmemory_policy": "noeviction"}
INFO |= dict.fromkeys(("loading", "aof_rewrite_in_progress", "aof_rewrite_scheduled"), "0")
INFO |= dict.fromkeys(("used_memory", "mem_not_counted_for_evict", "maxmemory"), "0")


@pytest.fixture
def look(monkeypatch):
    """Return a function that lets the agent see a primary at a time, with the bytes written and acknowledged."""
    primary = local.Local(Instance.named("shop"), {})

    def at(seconds, written, acknowledged):
        info = INFO | {"master_repl_offset": str(written)}
        if acknowledged is not None:
            info["slave0"] = f"state=online,offset={acknowledged},lag=1"
        monkeypatch.setattr(local, "time", SimpleNamespace(monotonic=lambda: seconds))
        primary._connection = SimpleNamespace(info=lambda *_: info)
        server, state = primary.look(), report.State(copies=2, problem="")
        state.update(server, SYNCED, NOTES, info)
        action = rules.decide(Place("a", "b", "a"), SYNCED, NOTES, server)
        return action, list(report.metrics({"shop": state}, 0))

    return at


def test_a_replica_that_falls_behind_loses_its_right_and_is_reported(look):
    assert [look(second, 9000 + second, second)[0] for second in range(4)] == [Action.NONE] * 4
    action, metrics = look(4, 9004, 4)
    assert action is Action.LEAD
    assert {
        'tandem_redis_primary{service="shop"} 1',
        'tandem_redis_replica_behind_seconds{service="shop"} 4',
        'tandem_redis_replica_behind_bytes{service="shop"} 9000',
    } <= set(metrics)
    assert look(5, 9005, 9004)[0] is Action.NONE


def test_a_replica_that_follows_a_busy_primary_keeps_it(look):
    assert {look(second, second * 10**8, (second - 2) * 10**8)[0] for second in range(2, 30)} == {Action.NONE}


def test_a_slow_agent_does_not_take_a_new_write_for_an_old_one(look):
    assert [look(0, 100, 90)[0], look(60, 200, 100)[0]] == [Action.NONE] * 2


def test_a_new_replica_does_not_inherit_the_distance(look):
    look(0, 9000, 0)
    assert not any("behind" in line for line in look(10, 9000, None)[1])
    assert look(20, 9000, 0)[0] is Action.NONE
