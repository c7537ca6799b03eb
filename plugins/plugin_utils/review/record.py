# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The record of what was deployed, which each host keeps (module_utils/deployment_record.py)."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field, fields, replace
from typing import Any

from .checkouts import Commit
from .description import SERVICE

# The name of the inventory among those of the services, which can't have it.
INVENTORY = "the inventory"
VALUES_KEPT = 10
Entry = Mapping[str, Any]


@dataclass(frozen=True)
class Record:
    """What was deployed. Number 0: by a version that kept no record, so that only hosts and services are known.

    `settings`: digests of the last values of each, the present one last; empty for one that was removed. `partly`:
    settings that only some hosts or components have got. `by`, `place`, `at`: who changed the record, from which
    folder, and when, in seconds of time.time().
    """

    number: int = 0
    by: str = ""
    place: str = ""
    at: int = 0
    confirm_changes: bool = False
    hosts: Sequence[str] = ()
    services: Mapping[str, Entry] = field(default_factory=dict)
    settings: Mapping[str, Sequence[str]] = field(default_factory=dict)
    partly: Sequence[str] = ()
    commits: Mapping[str, Commit] = field(default_factory=dict)

    def value(self, setting: str) -> str:
        """Return the digest of a setting's present value; empty if it has none."""
        return self.settings.get(setting, [""])[-1]

    def plain(self) -> dict[str, Any]:
        """Return it as it is stored."""
        return asdict(self) | {"hosts": list(self.hosts), "partly": list(self.partly)}


@dataclass(frozen=True)
class Run:
    """A deployment of the inventory that `description.describe` has described.

    `services`: it deploys only these. `partial`: it has tags or a limit.
    """

    described: Mapping[str, Any]
    commits: Mapping[str, Commit]
    by: str
    place: str
    services: Sequence[str] | None = None
    partial: bool = False

    def settings(self, record: Record) -> dict[str, str]:
        """Return the digests of the settings that it deploys; empty for those that it removes."""
        values: dict[str, str] = dict.fromkeys(record.settings, "") | self.described["settings"]
        if self.services is None:
            return values
        return {key: values[key] for name in self.services if (key := SERVICE + name) in values}


def newest(found: Iterable[Mapping[str, Any]]) -> Record:
    """Return the record of the platform, from those of its hosts."""
    known = {item.name for item in fields(Record)}
    records = [Record(**{key: value for key, value in one.items() if key in known}) for one in found]
    last = max(records, key=lambda record: (record.number, record.at), default=Record())
    if last.number:
        return last
    return Record(
        hosts=sorted({host for record in records for host in record.hosts}),
        services={name: entry for record in records for name, entry in record.services.items()},
    )


def after(record: Record, run: Run, now: int) -> Record:
    """Return the record of a run; the same one if the run deploys nothing else."""
    values = {key: value for key, value in run.settings(record).items() if value != record.value(key)}
    settings = {key: [*record.settings.get(key, ()), value][-VALUES_KEPT:] for key, value in values.items()}
    found = replace(record, settings={**record.settings, **settings})
    if run.services is not None:
        if not record.number:
            return record  # only a deployment of everything knows the settings
        found = replace(found, commits={**record.commits, **run.commits})
    elif run.partial:
        found = replace(
            found,
            hosts=sorted({*record.hosts, *run.described["hosts"]}),
            services={**record.services, **run.described["services"]},
            partly=sorted({*record.partly, *undeployed(record, run.described)}),
            commits={**record.commits, **run.commits},
            confirm_changes=record.confirm_changes or run.described["confirm_changes"],
        )
    else:
        whole = {key: run.described[key] for key in ("confirm_changes", "services")}
        found = replace(found, **whole, hosts=sorted(run.described["hosts"]), partly=(), commits=run.commits)
    return record if found.plain() == record.plain() else _signed(found, run.by, run.place, now)


def without_host(record: Record, host: str, by: str, place: str, now: int) -> Record:
    """Return the record after a host was removed on purpose."""
    settings = {key: values for key, values in record.settings.items() if key != f"hosts.{host}"}
    found = replace(record, hosts=[name for name in record.hosts if name != host], settings=settings)
    return _signed(found, by, place, now)


def undeployed(record: Record, described: Mapping[str, Any]) -> list[str]:
    """Return what an inventory would change for other services if only a preview were deployed from it."""
    if not record.settings:
        return []
    settings = {
        key
        for key in (*record.settings, *described["settings"])
        if not key.startswith(SERVICE) and record.value(key) != described["settings"].get(key, "")
    }
    services = {
        SERVICE + name
        for name in (*record.services, *described["services"])
        if record.services.get(name, {}).get("interface")
        != described["services"].get(name, {}).get("interface")
    }
    return sorted({*settings, *services, *record.partly} - {"platform_previews", "platform_confirm_changes"})


def _signed(record: Record, by: str, place: str, now: int) -> Record:
    return replace(record, number=record.number + 1, by=by, place=place, at=now)
