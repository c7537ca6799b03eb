"""Which copy of an instance takes writes. Pure functions; tests/unit/redis tries them in many orders of events.

A row in Postgres names the primary. A host gains a right only by its own acknowledged commit of that row, and only if
nobody has changed the row since it was read. Times decide when something is tried, never whether it is safe.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from enum import Enum
from math import inf
from typing import Literal

# In seconds. A replica takes over after this silence of the primary.
SILENCE = 5.0
# A primary that has restarted waits longer: the replica has lost nothing in a crash.
AFTER_RESTART = 8.0
# A replica that has restarted waits longest, also after Postgres is back: the primary may have newer writes.
REPLICA_AFTER_RESTART = 15.0
# Before a new instance is created, a host with its data can write a lost row again.
BEFORE_CREATION = 2.0
# A replica that lacks older writes counts as absent. It acknowledges once a second.
MOST_BEHIND = 3.0


@dataclass(frozen=True)
class Row:
    """`holder`: the host of the primary. `synced`: the other copy may take over. `epoch`: grows with each change."""

    holder: str
    synced: bool
    epoch: int


@dataclass(frozen=True)
class Notes:
    """What a host keeps beside its copy, and loses with it.

    `epoch`: of the newest row that it has written or obeyed. `holds`: that row names this host. `complete`: the copy is
    the first one, or was copied completely.
    """

    epoch: int = 0
    holds: bool = False
    complete: bool = False


@dataclass(frozen=True)
class Server:
    """The Valkey of this host.

    `follows`: the host of its primary; empty for none. `works_alone`: it takes writes without a replica. `link`: to its
    primary. `rewrites`: it writes its files anew, as after a copy. `running`, `silence`: seconds since its start, and
    since it has heard of its primary or has started. `behind`: seconds since the oldest write that its replica lacks.
    """

    is_primary: bool = False
    follows: str = ""
    works_alone: bool = False
    has_replica: bool = False
    link: Literal["up", "copying", "down"] = "down"
    rewrites: bool = False
    running: float = 0.0
    silence: float = 0.0
    behind: float = 0.0


@dataclass(frozen=True)
class Place:
    """This `host`, the other one if any, and the one with the primary of Postgres if its agent works.

    `connected`: seconds since Postgres has last not answered.
    """

    host: str
    peer: str = ""
    preferred: str = ""
    connected: float = inf


class Action(Enum):
    """What the agent does; agent.py has the steps."""

    NONE = ""
    LEAD = "takes writes without a replica"
    CONFIRM = "has a replica that can take over"
    HAND_OVER = "hands over to the host with the primary of Postgres"
    FOLLOW = "is a replica"


def decide(place: Place, row: Row | None, notes: Notes, server: Server) -> Action:
    """Return the next action for an instance; `row` is None if Postgres has none."""
    if row is None or row.epoch < notes.epoch:
        # It is new, Postgres was restored, or this is a former primary of Postgres, which acknowledges no commit.
        is_new = notes == Notes() and place.preferred == place.host and server.running >= BEFORE_CREATION
        return Action.LEAD if notes.holds or is_new else Action.NONE
    if row.holder != place.host:
        return _as_replica(place, row, notes, server)
    if not server.is_primary:
        # After a restart it follows nobody. If it follows the other host, that has handed over.
        waited = not row.synced or bool(server.follows) or server.running >= AFTER_RESTART
        return Action.LEAD if notes.complete and waited else Action.NONE
    return _as_primary(place, row, server)


def _as_replica(place: Place, row: Row, notes: Notes, server: Server) -> Action:
    if server.is_primary or (row.holder == place.peer and server.follows != place.peer):
        return Action.FOLLOW
    waited = server.silence >= SILENCE and (
        server.silence < server.running or min(server.running, place.connected) >= REPLICA_AFTER_RESTART
    )
    return Action.LEAD if row.synced and notes.complete and waited else Action.NONE


def _as_primary(place: Place, row: Row, server: Server) -> Action:
    if not server.has_replica or server.behind > MOST_BEHIND:
        # Also if the row is not synced: an earlier commit without an answer may still change that.
        return Action.NONE if server.works_alone and not row.synced else Action.LEAD
    if server.works_alone or not row.synced:
        return Action.CONFIRM
    return Action.HAND_OVER if place.peer and place.preferred == place.peer else Action.NONE


def next_row(action: Action, place: Place, row: Row | None, notes: Notes) -> Row:
    """Return the row that an action commits. After a handover both copies are equal, so each can take over."""
    holder = place.peer if action is Action.HAND_OVER else place.host
    return Row(holder, action is not Action.LEAD, max(row.epoch if row else 0, notes.epoch) + 1)


def after_commit(place: Place, row: Row) -> Notes:
    """Return the notes of a host that has committed a row."""
    return Notes(row.epoch, holds=row.holder == place.host, complete=True)


def after_look(place: Place, row: Row | None, notes: Notes, server: Server) -> Notes:
    """Return the notes of a host that has seen its server, and the row if Postgres has answered."""
    if row and row.epoch >= notes.epoch and row.holder != place.host:
        notes = replace(notes, epoch=row.epoch, holds=False)
    if server.link == "copying":
        return replace(notes, complete=False)
    return replace(notes, complete=True) if server.link == "up" and not server.rewrites else notes
