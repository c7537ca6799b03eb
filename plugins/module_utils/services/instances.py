# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Instances of services as systemd and /proc show them, and changes to them. Knows nothing of Ansible.

A service is a template unit /etc/systemd/system/<service>@.service and its instances 1, 2, …. While a release
is on its way, an instance that shall still start as before is held by a unit file of its own,
/etc/systemd/system/<service>@<n>.service, which is a copy of the template that it was started with.
"""

from __future__ import annotations

import contextlib
import os
import re
import subprocess
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path
from threading import Lock

from ..host.systemd import properties
from ..host.systemd import run as systemctl
from . import causes
from .host import read_text, unit_text

UNIT_FOLDER = Path("/etc/systemd/system")
PROPERTIES = (
    "Id",
    "LoadState",
    "ActiveState",
    "SubState",
    "Result",
    "MainPID",
    "UnitFileState",
    "NRestarts",
    "MemoryCurrent",
    "ActiveEnterTimestamp",
    "CanReload",
    "StatusText",
)
JOURNAL_LINES = 500  # in which the cause of a failure is looked for
CALL_SECONDS = 180
SPARE = 0  # the number of the instance that serves while the only other one restarts
# A service, one of its instances, and the revision that it shall run.
Target = tuple[str, int, str]
UNITS_REVISION = re.compile(r"/revisions/([0-9a-f]+)/")
REVISION = re.compile(rb"(?:^|\0)TANDEM_REVISION=([0-9a-f]+)(?:\0|$)")
MOUNTED_REVISION = re.compile(rb"/revisions/([0-9a-f]+)/unit\S* /run/tandem-unit ")  # in an image


class SystemdError(Exception):
    """systemd failed; the message is its output."""


@dataclass(frozen=True)
class Instance:
    """What is known of one instance now; `revision` is of the process that runs, "" where none does.

    `told`: what the process has told systemd about itself.
    """

    service: str
    number: int
    active: str = "inactive"
    sub: str = "dead"
    result: str = ""
    pid: int = 0
    revision: str = ""
    enabled: bool = False
    held: bool = False
    restarts: int = 0
    memory: int | None = None
    since: str = ""
    can_reload: bool = False
    told: str = ""
    manager: str = "systemd"

    @property
    def running(self) -> bool:
        """Whether a process is there, up or on its way; not when it is about to be started again."""
        return self.pid > 0 and self.active in ("active", "activating", "reloading", "refreshing")

    @property
    def gone(self) -> bool:
        """Whether nothing is left of it: not running, waiting, failed or enabled."""
        return self.active == "inactive" and not self.enabled and not self.held


class Systemd:
    """systemctl, journalctl, unit files and /proc of this host; also a `Manager` of instances."""

    name = "systemd"

    def __init__(self, folder: Path = UNIT_FOLDER, proc: Path = Path("/proc")) -> None:
        self.folder = folder
        self.proc = proc
        # An interrupted run may have left unit files that systemd has not read.
        self._unread = True
        self._reloading = Lock()
        self._let_go: dict[tuple[str, int], str] = {}

    def call(self, *arguments: str) -> str:
        """Run systemctl and return its output. Raises `SystemdError`."""
        try:
            done = systemctl(arguments, timeout=CALL_SECONDS)
        except subprocess.TimeoutExpired:
            raise SystemdError(f"systemctl {' '.join(arguments)} took longer than {CALL_SECONDS} s") from None
        if done.returncode != 0:
            raise SystemdError(done.stderr.strip() or done.stdout.strip() or f"status {done.returncode}")
        return done.stdout

    def reload(self) -> None:
        """Have systemd read its unit files again if they have changed; this takes a second on a busy host.

        Threads may write unit files meanwhile. When this returns, those written before the call have been read.
        """
        with self._reloading:
            if self._unread:
                self._unread = False
                try:
                    self.call("daemon-reload")
                except SystemdError:
                    self._unread = True
                    raise

    def forget_failures(self, *units: str) -> None:
        """Let units start again that failed or started too often; units that systemd has not loaded are fine."""
        with contextlib.suppress(SystemdError):
            self.call("reset-failed", "--", *units)

    def instances(self, services: Sequence[str], counts: dict[str, int]) -> dict[str, list[Instance]]:
        """Return the instances of services: those that exist in any way, and those up to the given counts."""
        names = {service: set(range(1, counts.get(service, 0) + 1)) for service in services}
        for unit in self._known(services):
            service, _, number = unit.removesuffix(".service").rpartition("@")
            if service in names and number.isdecimal():
                names[service].add(int(number))
        units = [f"{service}@{number}.service" for service in services for number in sorted(names[service])]
        blocks = self.call("show", f"--property={','.join(PROPERTIES)}", "--", *units) if units else ""
        found: dict[str, list[Instance]] = {service: [] for service in services}
        for block in blocks.strip().split("\n\n"):
            if block:
                instance = self._read(block)
                found[instance.service].append(instance)
        return found

    def instance(self, service: str, number: int) -> Instance:
        """Return one instance as it is now."""
        unit = f"{service}@{number}.service"
        return self._read(self.call("show", f"--property={','.join(PROPERTIES)}", "--", unit).strip())

    def _known(self, services: Sequence[str]) -> Iterable[str]:
        patterns = [f"{service}@*.service" for service in services]
        if patterns:
            listed = self.call("list-units", "--all", "--plain", "--no-legend", "--", *patterns)
            yield from (line.split()[0] for line in listed.splitlines() if line.strip())
        for pattern in patterns:
            yield from (path.name for path in (self.folder / "multi-user.target.wants").glob(pattern))
            yield from (path.name for path in self.folder.glob(pattern))

    def _read(self, block: str) -> Instance:
        values = properties(block)
        service, _, number = values["Id"].removesuffix(".service").rpartition("@")
        pid = int(values.get("MainPID", "0"))
        memory = values.get("MemoryCurrent", "")
        return Instance(
            service=service,
            number=int(number),
            active=values.get("ActiveState", "inactive"),
            sub=values.get("SubState", "dead"),
            result=values.get("Result", ""),
            pid=pid,
            revision=self.revision(pid),
            enabled=values.get("UnitFileState") == "enabled",
            held=self.held(service, int(number)),
            restarts=int(values.get("NRestarts") or 0),
            memory=int(memory) if memory.isdecimal() else None,
            since=values.get("ActiveEnterTimestamp", ""),
            can_reload=values.get("CanReload") == "yes",
            told=values.get("StatusText", ""),
        )

    def properties(self, unit: str, names: Sequence[str]) -> dict[str, str]:
        """Return properties of a unit, also of one that does not exist."""
        return properties(self.call("show", f"--property={','.join(names)}", "--", unit))

    def revision(self, pid: int) -> str:
        """Return the revision of a process, "" where it does not tell."""
        if not pid:
            return ""
        try:
            found = REVISION.search((self.proc / str(pid) / "environ").read_bytes())
            found = found or MOUNTED_REVISION.search((self.proc / str(pid) / "mountinfo").read_bytes())
        except OSError:
            return ""
        return found[1].decode() if found else ""

    def unit(self, name: str) -> str | None:
        """Return the text of an installed unit file, or None."""
        return read_text(self.folder / name)

    def write_unit(self, name: str, text: str) -> None:
        """Install a unit file (it counts after `reload`)."""
        write(self.folder / name, text)
        self._unread = True

    def remove_unit(self, name: str) -> None:
        """Remove a unit file (it counts after `reload`)."""
        path = self.folder / name
        if path.exists():
            path.unlink()
            self._unread = True

    def enable_units(self, *units: str) -> None:
        """Have units start at boot."""
        self.call("enable", "--quiet", "--no-reload", "--", *units)

    def disable_units(self, *units: str) -> None:
        """Have units not start at boot any more. systemd reports them as enabled until `reload`."""
        self.call("disable", "--quiet", "--no-reload", "--", *units)
        self._unread = True

    def template(self, service: str) -> str | None:
        """Return the text of the installed template, or None."""
        return read_text(self.folder / f"{service}@.service")

    def held(self, service: str, number: int) -> bool:
        """Return whether an instance is held at another unit than the template."""
        return (self.folder / f"{service}@{number}.service").exists()

    def held_text(self, service: str, number: int) -> str | None:
        """Return the text of the unit at which an instance is held, or None."""
        return read_text(self.folder / f"{service}@{number}.service")

    def hold(self, service: str, number: int, text: str) -> None:
        """Let an instance start by this unit text from now on (after `reload`)."""
        self.write_unit(f"{service}@{number}.service", text)

    def release(self, service: str, number: int) -> None:
        """Let an instance start by the template from now on (after `reload`)."""
        self.remove_unit(f"{service}@{number}.service")

    def let_go(self, targets: Sequence[Target]) -> None:
        """Let instances that are held start by the template, with one `reload` for all: each is restarted soon."""
        for service, number, _ in targets:
            text = self.held_text(service, number)
            if text is not None:
                self._let_go[service, number] = text
                self.release(service, number)
        self.reload()

    def hold_again(self) -> None:
        """Hold the instances that were let go and have not been restarted since."""
        for (service, number), text in self._let_go.items():
            self.hold(service, number, text)
        self._let_go.clear()
        self.reload()

    def write_template(self, service: str, text: str) -> None:
        """Install a service's template."""
        self.write_unit(f"{service}@.service", text)

    def journal(self, unit: str, service: str, *identifiers: str) -> str:
        """Return the end of a unit's journal with its last exception, of the service itself and of systemd about it.

        Only of these syslog identifiers, if any are given.
        """
        what = [f"--lines={JOURNAL_LINES}", f"--namespace=+{service}", f"--unit={unit}"]
        what += [f"--identifier={identifier}" for identifier in identifiers]
        command = ["journalctl", "--no-pager", "--output=short", *what]
        done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=CALL_SECONDS)
        return causes.excerpt(done.stdout) or "(empty)"

    # -- as a manager of instances: see managers.Manager ----------------------------------------------

    def installed(self, service: str, revision: str) -> str | None:
        """Return the installed template; there is one for all revisions."""
        del revision
        return self.template(service)

    def install(
        self, service: str, revision: str, unit: str, hold: Sequence[int], let_go: Sequence[int]
    ) -> None:
        """Install the template (after `reload`); the instances in `hold` start as they did."""
        del revision
        old = self.template(service)
        for number in hold if old is not None else ():
            self.hold(service, number, str(old))
        if unit != old:
            self.write_template(service, unit)
        for number in let_go:
            self.release(service, number)

    def enable(self, targets: Sequence[Target]) -> None:
        """Have instances start at boot."""
        if targets:
            self.enable_units(*_units(targets))

    def start(self, targets: Sequence[Target]) -> None:
        """Start instances by the template, all at once."""
        for service, number, _ in targets:
            self.release(service, number)
        if targets:
            self.reload()
            self._restart(_units(targets))

    def put(self, target: Target, origin: str | None = None) -> None:
        """Start one by the template, or by the text of the unit that it had."""
        service, number, _ = target
        self._let_go.pop((service, number), None)
        if origin is None:
            self.release(service, number)
        else:
            self.hold(service, number, origin)
        self.reload()
        self._restart(_units([target]))

    def origin(self, service: str, number: int, revision: str) -> str | None:
        """Return the text of the unit by which an instance starts or was started, None when that is of the revision."""
        text = (
            self.held_text(service, number) or self._let_go.get((service, number)) or self.template(service)
        )
        if text is not None and f"TANDEM_REVISION={revision} " not in text:
            return text
        running = self.instance(service, number).revision
        return unit_text(service, running) if running not in ("", revision) else None

    def restart(self, service: str, number: int) -> None:
        """Restart one as it is."""
        self._restart([f"{service}@{number}.service"])

    def renew(self, service: str, number: int) -> None:
        """Reload the code and settings of an instance; one that is still starting loads them anyway."""
        self.call("try-reload-or-restart", "--", f"{service}@{number}.service")

    def stop(self, service: str, numbers: Sequence[int], at_boot: bool) -> None:
        """Stop instances, all at once."""
        units = [f"{service}@{number}.service" for number in numbers]
        self.call("stop", "--", *units)
        if not at_boot:
            self.disable_units(*units)

    def drop(self, service: str, numbers: Sequence[int]) -> None:
        """Stop and disable instances."""
        if not numbers:
            return
        # The spare instance is never enabled, which saves a reload.
        self.stop(service, numbers, at_boot=list(numbers) == [SPARE])
        for number in numbers:
            self.release(service, number)
        self.reload()
        self.forget_failures(f"{service}@*.service")

    def remove(self, service: str) -> None:
        """Stop whatever there is of a service, and remove its units (after `reload`)."""
        self.drop(service, [item.number for item in self.instances([service], {})[service]])
        self.remove_unit(f"{service}@.service")

    def revisions(self, service: str) -> set[str]:
        """Return the revisions that the service's units name."""
        held = self.folder.glob(f"{service}@[0-9]*.service")
        texts = [self.template(service) or "", self.unit(f"{service}.service") or ""]
        texts += [read_text(path) or "" for path in held]
        return {revision for text in texts for revision in UNITS_REVISION.findall(text)}

    def log(self, service: str, number: int) -> str:
        """Return the end of one's journal."""
        return self.journal(f"{service}@{number}.service", service)

    def log_command(self, service: str, number: int) -> str:
        """Return the command that shows more of it."""
        return f"journalctl --namespace=+{service} -u {service}@{number}.service"

    def _restart(self, units: Sequence[str]) -> None:
        self.forget_failures(*units)
        # Whether it comes up by itself, and why not, is found out by looking at it.
        with contextlib.suppress(SystemdError):
            self.call("restart", "--", *units)


def _units(targets: Sequence[Target]) -> list[str]:
    return [f"{service}@{number}.service" for service, number, _ in targets]


def write(path: Path, text: str) -> None:
    """Replace a file in one step; it is on disk afterwards."""
    temporary = path.parent / f".{path.name}.new"
    with temporary.open("w", encoding="utf-8") as stream:
        stream.write(text)
        stream.flush()
        os.fsync(stream.fileno())
    temporary.chmod(0o644)
    temporary.replace(path)
    descriptor = os.open(path.parent, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)
