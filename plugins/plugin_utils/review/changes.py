# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What a run would remove or revert, compared with the record of the hosts. Pure functions."""

from __future__ import annotations

import time
from collections.abc import Collection, Iterator, Mapping

from ..problems import listing
from .description import SERVICE
from .findings import Finding
from .record import INVENTORY, Entry, Record, Run


def changes(record: Record, run: Run, outdated: Collection[str]) -> list[Finding]:
    """Return what needs a question. `outdated`: the names of the checkouts that lack their deployed commit."""
    found = [*_checkouts(record, run, outdated), *_reverts(record, run, outdated)]
    if run.services is None:
        found += [*_hosts(record, run), *_services(record.services, run.described["services"])]
    return found


def behind(record: Record, run: Run, outdated: Collection[str]) -> list[Finding]:
    """Return what a checkout lacks, for a command that is no deployment, but acts on what its inventory says.

    Nobody runs such a command to remove a service or a host, so that always needs a confirmation.
    """
    missing = []
    if run.services is None:
        missing += [
            f"the service {name}" for name in record.services if name not in run.described["services"]
        ]
        missing += [f"the host {name}" for name in record.hosts if name not in run.described["hosts"]]
    commits = sorted({f"the commit {record.commits[name]['id'][:10]}" for name in outdated})
    values = [f"the value of {key}" for key in _reverted(record, run, outdated)]
    if not (lacking := [*missing, *commits, *values]):
        return []
    last = f" {_last(record)}, from {record.place}." if record.number else ""
    return [
        Finding(
            "danger" if missing else "question",
            f"This checkout lacks what is deployed: {listing(lacking)}.{last} Next: git pull; or tandem deploy, if "
            "you want that change",
        )
    ]


def former_nodes(having: Collection[str], wanted: Collection[str]) -> list[Finding]:
    """Return an error for the hosts that have a Postgres node, but are not in the group `data`."""
    return [
        Finding(
            "error",
            f"{host} runs a Postgres node, which may be the primary, but is not in the group data. The other hosts "
            "would no longer reach it. Next: add it to that group again (docs/how-to/replace-hosts.md)",
        )
        for host in having
        if host not in wanted
    ]


def copied_folder(shares_buckets: bool) -> Finding:
    """Return the finding for a folder whose secrets were deployed, but to none of these hosts."""
    buckets = ", and write into its S3 buckets" if shares_buckets else ""
    return Finding(
        "danger" if shares_buckets else "question",
        f"This folder has deployed before, but none of these hosts knows it. They would get the keys of that platform"
        f"{buckets}. If the folder is a copy for another platform: move the copied secret store away, and change "
        "platform_name. If all hosts were lost, restore them (docs/how-to/restore.md)",
    )


def _last(record: Record) -> str:
    return f"{record.by} deployed last, on {time.strftime('%Y-%m-%d %H:%M UTC', time.gmtime(record.at))}"


def _checkouts(record: Record, run: Run, outdated: Collection[str]) -> Iterator[Finding]:
    names: dict[tuple[str, str], list[str]] = {}
    for name in outdated:
        names.setdefault((record.commits[name]["id"], run.commits[name]["id"]), []).append(name)
    for (deployed, own), listed in names.items():
        yield Finding(
            "question",
            f"The checkout of {listing(listed)} ({own[:10]}) lacks the deployed commit {deployed[:10]}, whose changes "
            f"would be reverted. {_last(record)}. Next: git pull",
        )


def _reverted(record: Record, run: Run, outdated: Collection[str]) -> list[str]:
    """Return the settings that get a former value, unless their author has seen the deployed ones."""
    deployed = record.commits.get(INVENTORY)
    has_commit = deployed is not None and INVENTORY in run.commits and not deployed["dirty"]
    if INVENTORY not in outdated and (has_commit or (record.by, record.place) == (run.by, run.place)):
        return []
    return [
        key
        for key, value in run.settings(record).items()
        if value != record.value(key)
        # Removed hosts and services have findings of their own.
        and (value in record.settings.get(key, ()) if value else not key.startswith((SERVICE, "hosts.")))
    ]


def _reverts(record: Record, run: Run, outdated: Collection[str]) -> Iterator[Finding]:
    if reverted := _reverted(record, run, outdated):
        yield Finding(
            "question",
            f"These settings would be removed or get a former value: {listing(reverted)}. {_last(record)}, from "
            f"{record.place}. Next: get that inventory",
        )


def _hosts(record: Record, run: Run) -> Iterator[Finding]:
    if missing := set(record.hosts) - set(run.described["hosts"]):
        yield Finding(
            "danger",
            f"The inventory lacks {listing(missing)}, which the other hosts would no longer admit. Next: add what is "
            "missing, or see docs/how-to/replace-hosts.md",
        )


def _services(deployed: Mapping[str, Entry], wanted: Mapping[str, Entry]) -> Iterator[Finding]:
    """Name the services that are removed, and those that would not find their data."""
    removed = {name: entry for name, entry in deployed.items() if name not in wanted}
    renamed = set()
    for name, entry in wanted.items():
        former = name if name in deployed else _predecessor(entry, removed)
        if former is None:
            continue
        lost = _left_behind(deployed[former], entry, former != name)
        if lost:
            yield Finding(
                "danger", f"{name} would start without {listing(lost)}. {_keep(name, former, deployed)}"
            )
        if lost or entry["renamed_from"]:
            renamed.add(former)
    if gone := set(removed) - renamed:
        yield Finding(
            "question",
            f"The catalog lacks {listing(gone)}, which would be stopped and removed with all releases. Databases and "
            "volumes stay",
        )


def _predecessor(entry: Entry, removed: Mapping[str, Entry]) -> str | None:
    """Return the removed service that a new one takes the place of."""
    matches = (
        lambda name, old: entry["renamed_from"] and entry["renamed_from"] in (name, old.get("renamed_from")),
        lambda _, old: set(entry["volumes"]) & set(old["volumes"]),
        lambda _, old: entry["app"] and entry["app"] == old.get("app"),
        lambda _, old: entry["port"] and entry["port"] == old["port"],
        lambda _, old: set(entry["routes"]) & set(old.get("routes", ())),
    )
    return next((name for match in matches for name, old in removed.items() if match(name, old)), None)


def _left_behind(old: Entry, new: Entry, is_renamed: bool) -> list[str]:
    """Return the data of an entry that its successor needs, and does not get."""
    lost = []
    if old["database"] and new["database"] and old["database"] != new["database"]:
        lost.append(f"the data in the database {old['database']}")
    if old.get("secrets") and new["secrets"] and old["secrets"] != new["secrets"]:
        lost.append(f"the secrets of {old['secrets']}")
    if old.get("redis") and new["redis"] and old["redis"] != new["redis"]:
        lost.append(f"the data in the Redis of {old['redis']}")
    # A part that gets the user of its service loses nothing that it had.
    if old["user"] != new["user"] and (is_renamed or old.get("renamed_from") != new["renamed_from"]):
        lost += [f"access to the volume {path}" for path in old["volumes"] if path in new["volumes"]]
    if is_renamed and old.get("queues") and new["queues"]:
        lost.append("the messages that wait in the former queues")
    return lost


def _keep(name: str, former: str, deployed: Mapping[str, Entry]) -> str:
    """Return how a service keeps its data."""
    first = deployed[former].get("renamed_from") or former
    if first == name:
        return f"To keep the database, write  name: {deployed[former]['database']}  below its database"
    return f"If it is the former {former}, its entry needs  renamed_from: {first}  (docs/how-to/services.md)"
