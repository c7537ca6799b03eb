"""Applies the rules to all instances of this host, twice a second."""

from __future__ import annotations

import os
import socket
import time
from functools import partial

from . import report, rules
from .actions import act
from .local import Local
from .report import State
from .rows import NoDatabase, Rows, Seen
from .rules import Action, Place
from .settings import Instance, Settings

INTERVAL = 0.5  # seconds


class Agent:
    """The instances of one version of the settings."""

    def __init__(self, settings: Settings) -> None:
        self.settings, self._rows = settings, Rows(settings)
        others = {host: address for host, address in settings.addresses.items() if host != settings.host}
        self._locals = {
            name: Local(Instance.named(name), {host: (address, port) for host, address in others.items()})
            for name, port in settings.ports.items()
        }
        self._said: dict[str, str] = {}
        self._unanswered = time.monotonic()

    def close(self) -> None:
        """End all connections."""
        self._rows.close()
        for local in self._locals.values():
            local.close()

    def step(self) -> dict[str, State]:
        """Do the next action of each instance, and return their states before it."""
        problem, seen = "", None
        try:
            seen = self._rows.read() if self._locals else None
        except NoDatabase as error:
            problem = f"no failover without Postgres: {error}"
        states = {}
        for name, local in self._locals.items():
            state = states[name] = State(copies=len(self.settings.addresses), problem=problem)
            try:
                self._step(name, local, seen, state)
            except NoDatabase as error:
                # Each further attempt would wait, too.
                seen, problem = None, f"no failover without Postgres: {error}"
                state.problem = problem
            except OSError as error:
                local.close()
                state.problem = "it does not run" if _is_stopped(error) else str(error)
            if state.problem != self._said.get(name, ""):
                print(f"{name}: {state.problem or 'works again'}")
            self._said[name] = state.problem
            _notify("WATCHDOG=1")
        if seen is None:
            self._unanswered = time.monotonic()
        return states

    def _step(self, name: str, local: Local, seen: Seen | None, state: State) -> None:
        connected = time.monotonic() - self._unanswered
        place = Place(self.settings.host, self.settings.peer, seen.preferred if seen else "", connected)
        row = seen.rows.get(name) if seen else None
        server = local.look()
        notes = rules.after_look(place, row, local.notes, server)
        state.update(server, row, notes, local.info)
        local.note(notes)
        action = rules.decide(place, row, notes, server) if seen else Action.NONE
        if action is not Action.NONE and act(
            action, place, row, local, partial(self._rows.change, name, row)
        ):
            print(f"{name} {action.value}")
        # Last: a configuration that Valkey refuses must not prevent a failover.
        local.reload()


def run() -> None:
    """Work until the process is ended. Raises OSError without settings."""
    agent = Agent(Settings.read())
    _notify("READY=1")
    while True:
        started = time.time()
        if (settings := Settings.read()) != agent.settings:
            agent.close()
            agent = Agent(settings)
        report.write(agent.step(), started)
        _notify("WATCHDOG=1")
        time.sleep(INTERVAL)


def _is_stopped(error: OSError) -> bool:
    return isinstance(error, FileNotFoundError | ConnectionRefusedError) and error.filename is None


def _notify(text: str) -> None:
    """Tell systemd, if it has started the process."""
    if address := os.environ.get("NOTIFY_SOCKET"):
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as channel:
            channel.sendto(text.encode(), address)
