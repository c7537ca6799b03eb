"""Two hosts, Postgres and clients, for the agent's own rules and steps. Anything can happen before each of these.

Every waiting time counts as over. A write reaches a connected replica at once, and a primary notices a broken link at
once: the writes in transit, which the guarantee excludes, do not exist here.
"""

from dataclasses import dataclass, field, replace

from redis_agent import rules
from redis_agent.actions import act
from redis_agent.rules import Action, Notes, Place, Server

LONG = 100.0


class Interrupted(Exception):
    pass


@dataclass
class Copy:
    """One Valkey. `memory`, `disk`: whether it has all acknowledged writes there."""

    world: "World" = field(repr=False)
    name: str
    notes: Notes = field(default_factory=Notes)
    server: Server = field(default_factory=Server)
    memory: bool = True
    disk: bool = True
    paused: bool = False
    starts: int = 0
    known_start: int | None = None  # while its agent is in a step

    @property
    def other(self):
        return next(copy for copy in self.world.copies if copy is not self)

    @property
    def takes_writes(self):
        return (
            self.server.is_primary
            and not self.paused
            and (self.server.works_alone or self.other.server.link == "up")
        )

    def change(self, **changes):
        self.server = replace(self.server, **changes)

    def reach(self):
        self.world.meanwhile()
        if self.known_start != self.starts or self.world.happens(0.02):
            raise Interrupted

    def look(self):
        self.reach()
        has_replica = self.server.is_primary and self.other.server.link == "up"
        behind = LONG * (has_replica and self.world.happens(0.1))
        silence = LONG * self.world.is_silent(self)
        return replace(self.server, has_replica=has_replica, running=LONG, silence=silence, behind=behind)

    def note(self, notes):
        self.reach()
        self.notes = notes

    def lead(self):
        self.reach()
        self.change(is_primary=True, works_alone=True, follows="", link="down")

    def follow(self, host):
        self.reach()
        self.change(is_primary=False, works_alone=False, follows=host, link="down")
        self.other.change(link="down")
        self.paused = False

    def require_replica(self):
        self.reach()
        self.change(works_alone=False)
        self.reach()
        return self.other.server.link == "up" and not self.other.server.rewrites

    def pause(self):
        self.reach()
        self.paused = self.other.server.link == "up"
        return self.paused

    def restart(self):
        # As storage.prepare.
        self.notes = replace(self.notes, complete=self.notes.complete and not self.server.rewrites)
        self.server, self.memory, self.paused, self.starts = Server(), self.disk, False, self.starts + 1
        self.other.change(link="down")

    def lose_files(self):
        self.restart()
        self.notes, self.memory, self.disk = Notes(), not self.world.writes, not self.world.writes

    def disconnect(self):
        self.change(link="down")
        self.paused = False

    def replicate(self):
        if self.server.follows and self.other.server.is_primary and self.server.link == "down":
            self.change(link="copying")
        elif self.server.link == "copying":
            self.change(link="up", rewrites=True)
            self.memory = self.other.memory
        elif self.server.rewrites:
            self.change(rewrites=False)
            self.disk = self.memory

    def write(self):
        if self.takes_writes:
            assert self.memory, f"{self.name} takes writes, and lacks earlier ones"
            self.world.writes += 1
            self.other.memory = self.other.server.link == "up"
            for copy in self.world.copies:
                copy.disk = copy.memory and not copy.server.rewrites

    def step(self):
        """As Agent.step."""
        if self.known_start is not None:
            return
        self.known_start, world = self.starts, self.world
        place = Place(self.name, self.other.name, world.preferred)
        is_stale = world.happens(0.1)
        row = world.chance.choice(world.rows) if is_stale else world.rows[-1]
        try:
            server = self.look()
            self.note(rules.after_look(place, row, self.notes, server))
            if (action := rules.decide(place, row, self.notes, server)) is not Action.NONE:
                world.done.add(action)
                act(action, place, row, self, lambda new: world.commit(row, new, is_stale))
        except Interrupted:
            pass
        finally:
            self.known_start = None


class World:
    def __init__(self, chance):
        self.chance, self.copies = chance, [Copy(self, "a"), Copy(self, "b")]
        self.rows, self.late, self.preferred = [None], None, "a"
        self.writes, self.done, self.has_faults = 0, set(), True

    def happens(self, probability):
        return self.has_faults and self.chance.random() < probability

    def is_silent(self, copy):
        """Return whether a copy finds its primary silent, which on a busy host can be wrong."""
        return not copy.other.server.is_primary or self.happens(0.7 if copy.server.link == "down" else 0.03)

    def commit(self, old, new, is_stale):
        self.meanwhile()
        if is_stale or self.happens(0.1):
            self.late = self.late if is_stale else (old, new)
            raise Interrupted
        return self.store(old, new)

    def store(self, old, new):
        if self.rows[-1] != old:
            return False
        self.rows.append(new)
        return True

    def meanwhile(self):
        while self.happens(0.3):
            self.event()

    def event(self):
        copy = self.chance.choice(self.copies)
        events = {copy.step: 30, copy.write: 20, copy.replicate: 30, copy.disconnect: 4, copy.restart: 2}
        events |= {copy.lose_files: 0.3, self.finish_commit: 4, self.move_postgres: 3}
        self.chance.choices(list(events), list(events.values()))[0]()

    def finish_commit(self):
        if self.late:
            self.store(*self.late)

    def move_postgres(self):
        self.preferred = self.chance.choice("ab")

    def settle(self):
        """Continue without faults."""
        self.has_faults = False
        for copy in self.copies * 20:
            copy.paused = False
            copy.step()
            copy.replicate()
            copy.write()
