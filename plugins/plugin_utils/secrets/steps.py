# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The steps of `tandem secrets rotate`: which secret does which step next. Returns no values.

Every secret that a command names ends with a value that was created after the command began. One that is being changed
at that time completes this change first, and is then changed again.
"""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import asdict, dataclass, field

from . import authority, rotation
from .families import RECOVERY_KEY, SIGNING_KEYS, Family, note_date
from .signing_keys import SigningKey
from .store import Store

LATEST = "rotation/latest"


@dataclass
class Progress:
    """What a step did, and lines for people. `changed`: secrets have changed, so a deployment must follow."""

    changed: bool = False
    lines: list[str] = field(default_factory=list)


@dataclass
class Record:
    """What the store knows about the latest rotation.

    `began`: in seconds of time.time(). `due`: secrets whose new value is not created yet.
    `continued`: it was interrupted. `complete`: no step is left, except to revoke old values.
    """

    name: str
    began: float = 0
    due: list[str] = field(default_factory=list)
    continued: bool = False
    complete: bool = False


@dataclass(frozen=True)
class Rotation:
    """The change of the secrets `selected`, for which people wrote `name`. Methods raise `SecretError`."""

    store: Store
    name: str
    selected: Mapping[str, Family]

    def begin(self) -> None:
        """Record that all secrets need new values, unless the same rotation was interrupted: that one is continued."""
        record = self._record()
        if not record.complete and (record.due or self._running()):
            record.continued = True
        else:
            due = [name for name in self.selected if name == RECOVERY_KEY or self.store.place(name).exists()]
            record = Record(self.name, time.time(), due)
        self._save(record)

    def advance(
        self,
        absent: Sequence[str] = (),
        revoke: bool = False,
        change_recovery_key: Callable[[], None] = lambda: None,
    ) -> Progress:
        """Do the next step of each secret.

        While hosts are `absent`, new values are only created: these hosts return with the old ones, and know no others.
        `revoke`: remove the old values that are used outside of the platform, too, and create no new ones.
        """
        progress, record, running = Progress(), self._record(), self._running(revoke)
        first = [] if revoke else [name for name in record.due if name not in running]
        # First, so that no new value is encrypted with the old key.
        if RECOVERY_KEY in first:
            change_recovery_key()
            note_date(self.store, RECOVERY_KEY)
            progress.lines.append(
                "The platform has a new recovery key. Keep a copy: tandem secrets recovery-key. Everybody else who "
                "deploys enters it at: tandem secrets join"
            )
        steps = {name: "" for name in first if name != RECOVERY_KEY}
        steps |= {} if absent else running
        for name, phase in steps.items():
            self._step(name, phase)
        progress.changed = bool(first or steps)
        if progress.changed and not record.complete:
            record.due = [name for name in record.due if name not in first]
            record.complete = not (record.due or self._running())
            self._save(record)
        if not progress.changed:
            progress.lines = self._remaining(absent if running else (), None if revoke else record)
        return progress

    def _record(self) -> Record:
        """Return the record of this rotation; a complete one if the latest has another name."""
        record = Record(**json.loads(self.store.find(LATEST) or '{"name": ""}'))
        # Hosts and services may have been removed meanwhile.
        record.due = [name for name in record.due if name in self.selected]
        return record if record.name == self.name else Record(self.name, complete=True)

    def _save(self, record: Record) -> None:
        self.store.put(LATEST, json.dumps(asdict(record), indent=1))

    def _running(self, revoke: bool = False) -> dict[str, str]:
        """Return the phase of each secret that has a next step. Old values that people revoke have one only then."""
        phases = {name: rotation.phase(self.store, name) for name in self.selected}
        return {
            name: phase
            for name, phase in phases.items()
            if phase == "next" or (phase and (revoke or not self.selected[name].before_revoke))
        }

    def _step(self, name: str, phase: str) -> None:
        store, family = self.store, self.selected[name]
        if phase == "next":
            note_date(store, name)
        if name == authority.KEY:
            {"": authority.start, "next": authority.switch, "previous": authority.retire}[phase](store)
        elif phase == "next" and family is SIGNING_KEYS:
            SigningKey(store, name).switch(keep_earlier=True)
        elif phase == "next":
            rotation.switch(store, name, family.kept)
        elif phase == "previous":
            rotation.retire(store, name)
        else:
            rotation.start(store, name, family.kind or "random")

    def _remaining(self, awaited: Sequence[str], record: Record | None) -> list[str]:
        """Return what people have to do."""
        lines = [
            f"{name} has a new value, and the old one is still valid. Next: {family.before_revoke.format(name=name)}. "
            f"Then: tandem secrets rotate --revoke {name}"
            for name, family in self.selected.items()
            if family.before_revoke and rotation.phase(self.store, name) == "previous"
        ]
        if awaited:
            lines.append(
                f"{', '.join(awaited)} did not respond, and may still need the old values, so these stay valid. Next: "
                "start these hosts, or remove them from the inventory, and run the same command again"
            )
        elif record and record.continued:
            began = time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(record.began))
            lines.append(
                f"This has completed the rotation that began at {began}. If somebody left, or a controller was stolen, "
                "after that time, they know the new values: then run the same command again"
            )
        return lines
