# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Call systemctl, and compare wanted states of systemd units with those that systemd reports.

Knows nothing of Ansible. All units are asked for in one call and
changed in one call per verb, because each call costs tens of milliseconds.
"""

from __future__ import annotations

import subprocess
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

PROPERTIES = (
    "Id",
    "LoadState",
    "ActiveState",
    "SubState",
    "Result",
    "UnitFileState",
    "NeedDaemonReload",
    "CanReload",
    "StatusText",
    "Type",
)
STATES = ("started", "stopped", "restarted", "reloaded", "reloaded_if_running")
NEED_A_FILE = {"started", "restarted", "reloaded"}
# What `systemctl is-enabled` counts as enabled.
ENABLED = {"enabled", "enabled-runtime", "static", "alias", "indirect", "generated", "transient"}
# What `systemctl disable` can end.
DISABLES = {"enabled", "enabled-runtime", "linked", "linked-runtime"}
MASKED = {"masked", "masked-runtime"}
JOURNAL_LINES = 20
# For the status text after a start or a reload, which returns before the service has read its configuration.
STATUS_SECONDS = 20

Systemctl = Callable[[list[str]], subprocess.CompletedProcess[str]]


class UnitError(Exception):
    """A unit can't get into the wanted state; the message says why and what to do next."""


@dataclass(frozen=True)
class Wanted:
    """The desired state of one unit; None does not change this attribute.

    `retries`: between two attempts to start by itself, it counts as running.
    """

    name: str
    state: str | None = None
    enabled: bool | None = None
    masked: bool | None = None
    status_text: str | None = None
    retries: bool = False

    @property
    def template(self) -> bool:
        """Whether this is a template such as x@.service, which can be masked but never runs."""
        return "@." in self.name

    def runs(self, found: Found) -> bool:
        """Return whether it counts as running in this state."""
        return found.running or (self.retries and found.active == "activating")


@dataclass(frozen=True)
class Found:
    """The state of one unit in systemd."""

    load: str = "not-found"
    active: str = "inactive"
    sub: str = "dead"
    result: str = ""
    file_state: str = ""
    stale: bool = False
    can_reload: bool = True
    status_text: str = ""
    type: str = ""

    @property
    def start_unconfirmed(self) -> bool:
        """Whether a start of `Type=exec` timed out. The program has no part in that, so another start can succeed.

        It happens on a host that is overloaded for a moment.
        """
        return self.type == "exec" and self.result == "timeout" and not self.running

    @property
    def masked(self) -> bool:
        """Whether the unit can't be started by anyone."""
        return self.load == "masked" or self.file_state in MASKED

    @property
    def exists(self) -> bool:
        """Whether systemd has a unit file for it."""
        return self.load != "not-found" or bool(self.file_state)

    @property
    def reloadable(self) -> bool:
        """Whether it has started and not ended: systemd refuses to reload any other unit."""
        return self.active in {"active", "reloading", "refreshing"}

    @property
    def running(self) -> bool:
        """Whether it is up or on its way, and not merely between two crashes."""
        return self.reloadable or (self.active == "activating" and not self.sub.startswith("auto-restart"))


def run(arguments: Sequence[str], timeout: float | None = None) -> subprocess.CompletedProcess[str]:
    """Call systemctl; the caller judges the exit code."""
    command = ["systemctl", "--no-pager", "--no-ask-password", *arguments]
    return subprocess.run(
        command, check=False, capture_output=True, text=True, stdin=subprocess.DEVNULL, timeout=timeout
    )


def properties(block: str) -> dict[str, str]:
    """Return the properties that `systemctl show` printed for one unit."""
    return dict(line.split("=", 1) for line in block.splitlines() if "=" in line)


def failed_units() -> list[str]:
    """Return the names of the host's failed units. Raises OSError when systemd does not answer."""
    done = run(["list-units", "--state=failed", "--plain", "--no-legend"], timeout=20)
    if done.returncode != 0:
        raise OSError(f"systemd does not respond: {done.stderr.strip()}")
    return sorted(line.split()[0] for line in done.stdout.splitlines() if line.strip())


def is_booting() -> bool:
    """Return whether the host has not yet started all that it starts at boot."""
    # `is-system-running` would also wait for the first backup.
    return run(["is-active", "multi-user.target"], timeout=20).stdout.strip() == "inactive"


def check(units: list[Wanted]) -> None:
    """Reject contradictory unit settings. Raises `UnitError` with all of them."""
    problems = []
    names = [unit.name for unit in units]
    for unit in units:
        if "." not in unit.name:
            problems.append(f"{unit.name}: write the full name, such as {unit.name}.service")
        if unit.masked and (unit.enabled or unit.state in NEED_A_FILE):
            problems.append(f"{unit.name}: a masked unit can be neither enabled nor running")
        if unit.template and (unit.state or unit.enabled is not None):
            problems.append(f"{unit.name}: a template can only be masked; name an instance of it")
        if names.count(unit.name) > 1:
            problems.append(f"{unit.name} is listed {names.count(unit.name)} times")
    if problems:
        raise UnitError("\n".join(dict.fromkeys(problems)))


def show(names: list[str], systemctl: Systemctl = run) -> dict[str, Found]:
    """Return the state of each unit in systemd, with one call (templates: one more).

    A timer is also stale if the file of its service has changed, or if systemd remembers that service as missing: it
    keeps a unit that had failed before its file was removed.
    """
    found: dict[str, Found] = {}
    templates = [name for name in names if "@." in name]
    timers = [name for name in names if name.endswith(".timer") and name not in templates]
    services = {timer: f"{timer.removesuffix('.timer')}.service" for timer in timers}
    others = list(dict.fromkeys([name for name in names if name not in templates] + list(services.values())))
    if others:
        done = systemctl(["show", f"--property={','.join(PROPERTIES)}", "--", *others])
        blocks = [block for block in done.stdout.strip().split("\n\n") if block]
        if done.returncode != 0 or len(blocks) != len(others):
            said = done.stderr.strip() or done.stdout.strip()
            raise UnitError(f"systemd did not return the state of {', '.join(others)}: {said}")
        found.update({name: _parse(block) for name, block in zip(others, blocks, strict=True)})
        for timer, service in services.items():
            is_missing = found[service].load in {"error", "not-found"} and found[timer].load == "loaded"
            if found[service].stale or (is_missing and not found[timer].running):
                found[timer] = replace(found[timer], stale=True)
    for name in templates:
        state = systemctl(["is-enabled", "--", name]).stdout.strip()
        found[name] = Found(load="masked" if state in MASKED else "", file_state=state)
    return {name: found[name] for name in names}


def _parse(block: str) -> Found:
    values = properties(block)
    return Found(
        load=values.get("LoadState", "not-found"),
        active=values.get("ActiveState", "inactive"),
        sub=values.get("SubState", "dead"),
        result=values.get("Result", ""),
        file_state=values.get("UnitFileState", ""),
        stale=values.get("NeedDaemonReload") == "yes",
        can_reload=values.get("CanReload") != "no",
        status_text=values.get("StatusText", ""),
        type=values.get("Type", ""),
    )


def unit_file_steps(units: list[Wanted], found: dict[str, Found]) -> list[tuple[str, list[str]]]:
    """Return (verb, units) of masking; what systemd must know before it is asked again."""
    mask = [unit.name for unit in units if unit.masked is True and not found[unit.name].masked]
    unmask = [unit.name for unit in units if unit.masked is False and found[unit.name].masked]
    return [(verb, names) for verb, names in (("mask", mask), ("unmask", unmask)) if names]


def enable_steps(units: list[Wanted], found: dict[str, Found]) -> list[tuple[str, list[str]]]:
    """Return (verb, units) of enabling and disabling."""
    enable = [unit.name for unit in units if unit.enabled and found[unit.name].file_state not in ENABLED]
    disable = [
        unit.name for unit in units if unit.enabled is False and found[unit.name].file_state in DISABLES
    ]
    return [(verb, names) for verb, names in (("enable", enable), ("disable", disable)) if names]


def state_steps(units: list[Wanted], found: dict[str, Found]) -> list[tuple[str, list[str]]]:
    """Return (verb, units) that lead to the wanted states, in the order stop, start, reload, restart."""
    verbs: dict[str, list[str]] = {"stop": [], "start": [], "reload": [], "restart": []}
    for unit in units:
        for verb in _verbs(unit, found[unit.name]):
            verbs[verb].append(unit.name)
    return [(verb, names) for verb, names in verbs.items() if names]


def _verbs(unit: Wanted, found: Found) -> tuple[str, ...]:
    if unit.state == "stopped" or unit.masked:
        # Between two crashes it is `activating`, and would start again.
        return ("stop",) if found.running or found.active in {"activating", "deactivating"} else ()
    if unit.state == "restarted":
        return ("restart",)
    if unit.state in {"reloaded", "reloaded_if_running"} and found.reloadable:
        return ("reload",)
    if unit.state == "reloaded" and found.running:
        # It may have read its files before they changed. `start` waits until it has started.
        return ("start", "reload")
    return ("start",) if unit.state in {"started", "reloaded"} and not unit.runs(found) else ()


def missing(units: list[Wanted], found: dict[str, Found]) -> list[str]:
    """Return wanted units that have no unit file, one readable line each."""
    return [
        f"{unit.name} does not exist on this host. Next: install the package or the unit file "
        "in an earlier task; `systemctl cat` shows what systemd finds."
        for unit in units
        if (unit.enabled or unit.state in NEED_A_FILE) and not found[unit.name].exists
    ]


def failures(units: list[Wanted], systemctl: Systemctl = run) -> list[str]:
    """Return a description of every unit that should run and does not: state, journal, next step."""
    running = [unit for unit in units if unit.state in NEED_A_FILE]
    if not running:
        return []
    found = show([unit.name for unit in running], systemctl)
    return [
        describe(unit.name, found[unit.name])
        for unit in running
        if not unit.runs(found[unit.name]) and not _ended_well(found[unit.name])
    ]


def other_status(units: list[Wanted], found: dict[str, Found]) -> list[str]:
    """Return the units that report another status text than the wanted one."""
    return [unit.name for unit in units if unit.status_text not in {None, found[unit.name].status_text}]


def await_status(units: list[Wanted], systemctl: Systemctl = run) -> list[str]:
    """Wait until all units report their status text; return a description of those that do not."""
    names = [unit.name for unit in units if unit.status_text is not None]
    end = time.monotonic() + STATUS_SECONDS
    while names:
        found = show(names, systemctl)
        others = other_status([unit for unit in units if unit.name in names], found)
        if not others:
            break
        if time.monotonic() > end:
            return [
                f"{name} reports {found[name].status_text!r}. {describe(name, found[name])}"
                for name in others
            ]
        time.sleep(0.5)
    return []


def _ended_well(found: Found) -> bool:
    # A oneshot unit that has done its work is inactive with result "success".
    return found.active == "inactive" and found.result in {"success", ""}


def describe(name: str, found: Found) -> str:
    """Return why a unit is not as wanted, with the end of its journal."""
    options = ["--no-pager", "--quiet", "--output=short-iso", f"--lines={JOURNAL_LINES}"]
    journal = subprocess.run(
        ["journalctl", *options, f"--unit={name}"],
        check=False,
        capture_output=True,
        text=True,
        errors="replace",
        stdin=subprocess.DEVNULL,
    )
    lines = journal.stdout.strip() or "(the journal has nothing about it)"
    return (
        f"{name} is {found.active} ({found.sub}), loaded: {found.load}, result: {found.result or 'unknown'}. "
        f"The end of its journal:\n{lines}\n"
        f"Next: `systemctl status {name}` and `journalctl -u {name}` on the host."
    )
