"""No copy takes writes while it lacks earlier ones, and after the faults there are two current copies again."""

import random
from dataclasses import replace

import pytest
from redis_agent import rules
from redis_agent.rules import Action, Notes, Row
from redis_world import Copy, World

SEEDS, EVENTS = range(400), 150


def worlds():
    for seed in SEEDS:
        world = World(random.Random(seed))
        for _ in range(EVENTS):
            world.event()
        yield world


def settled():
    world = World(random.Random(0))
    world.settle()
    return world


def test_no_write_is_lost_and_the_copies_recover():
    done, recovered = set(), 0
    for world in worlds():
        world.settle()
        done |= world.done
        holder = next(copy for copy in world.copies if copy.name == world.rows[-1].holder)
        if holder.takes_writes:
            recovered += 1
            assert (holder.name, world.rows[-1].synced, holder.other.disk) == (world.preferred, True, True)
        else:
            # It has lost its files, and the other copy is not known to be current.
            assert not holder.notes.complete and not (world.rows[-1].synced and holder.other.notes.complete)
    assert done == set(Action) - {Action.NONE}
    assert recovered > 0.7 * len(SEEDS)


DECIDE = rules.decide
MISTAKES = {
    "an outdated replica takes over": lambda p, r, n, s: DECIDE(p, r and replace(r, synced=True), n, s),
    "an empty copy takes over": lambda p, r, n, s: DECIDE(p, r, replace(n, complete=True) if r else n, s),
}


@pytest.mark.parametrize("mistake", MISTAKES)
def test_a_wrong_rule_is_found(mistake, monkeypatch):
    monkeypatch.setattr(rules, "decide", MISTAKES[mistake])
    with pytest.raises(AssertionError, match="lacks earlier ones"):
        list(worlds())


def test_a_replica_that_is_confirmed_too_early_is_found(monkeypatch):
    monkeypatch.setattr(Copy, "require_replica", lambda _: True)
    with pytest.raises(AssertionError, match="lacks earlier ones"):
        list(worlds())


@pytest.mark.parametrize("restored", [None, Row("b", synced=False, epoch=1)])
def test_the_primary_stays_after_a_restore_of_postgres(restored):
    world = settled()
    world.rows.append(restored)
    world.copies.reverse()
    world.settle()
    assert [row.holder for row in world.rows[world.rows.index(restored, 1) + 1 :]] == ["a", "a"]


def test_an_operator_can_promote_an_outdated_copy():
    world = settled()
    first, second = world.copies
    second.restart()
    second.notes = Notes(1000, holds=True, complete=True)
    second.step()
    first.step()
    assert second.takes_writes and not first.takes_writes


@pytest.mark.parametrize(("follows", "action"), [("", Action.NONE), ("b", Action.LEAD)])
def test_after_a_restart_the_holder_waits_unless_the_other_copy_has_handed_over(follows, action):
    row, server = Row("a", synced=True, epoch=5), rules.Server(follows=follows, running=3)
    assert rules.decide(rules.Place("a", "b", "a"), row, Notes(4, complete=True), server) is action


@pytest.mark.parametrize(("connected", "action"), [(1, Action.NONE), (20, Action.LEAD)])
def test_after_a_boot_of_both_the_replica_waits_from_the_return_of_postgres_on(connected, action):
    row, server = Row("a", synced=True, epoch=5), rules.Server(follows="a", running=60, silence=60)
    assert rules.decide(rules.Place("b", "a", "a", connected), row, Notes(5, complete=True), server) is action
