# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Reading the catalog: the merge of its two files, every entry's model, and the rules for single entries."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any

from ...problems import Report, shown
from ..catalog import compose_keys
from ..catalog.entries import FIRST, SECOND, SHARED_PREFIX, Catalog, Sources
from ..catalog.image_values import is_image
from ..catalog.networks import joined
from ..catalog.parts import completed_part, declared_parents, read_parents, relays
from ..catalog.service import Service, completed, is_site
from ..environment.environments import settled
from ..merge import merged
from ..schema import read
from .entry_rules import check_entry, check_name


def read_catalog(first: Any, second: Any, report: Report) -> Catalog:
    """Merge and read ``services`` and ``services_override``; invalid entries are reported and excluded."""
    base, override = _mapping(FIRST, first, report), _mapping(SECOND, second, report)
    written = joined({str(key): value for key, value in merged(base, override).items() if _is_entry(key)})
    declared = declared_parents(written)
    parents = read_parents(written, Sources(written, override, {}).where, report)
    derived = relays(written, declared)
    parents |= {name: entry["part_of"] for name, entry in derived.items()}
    sources = Sources(written | derived, override, parents, frozenset(derived))
    services: dict[str, Service] = {}
    partial_entries: dict[str, Service] = {}
    for name in written:
        check_name(name, name in declared, report)
    for name in sources.entries:
        service, sound = _read_entry(name, sources, report)
        if service is not None:
            (services if sound else partial_entries)[name] = service
    _keep_families(services, partial_entries, parents)
    return Catalog(services, services | partial_entries, frozenset(sources.entries), sources)


def _keep_families(
    services: dict[str, Service], partial_entries: dict[str, Service], parents: Mapping[str, str]
) -> None:
    """Take parts away from rules between entries when these must not see the parent."""
    for name, parent in parents.items():
        if name in services and parent not in services:
            partial_entries[name] = services.pop(name)


def _mapping(where: str, value: Any, report: Report) -> Mapping[str, Any]:
    if value is None:
        return {}
    if isinstance(value, Mapping):
        return value
    report.refuse(
        where, f"{shown(value)} is not a mapping", "write a mapping of service names and their entries"
    )
    return {}


def _is_entry(key: Any) -> bool:
    return not str(key).startswith(SHARED_PREFIX)


# Rules between entries would blame the wrong entry or key when these are missing.
INDISPENSABLE = frozenset({"consumes", "hostnames", "ingress", "port", "publishes", "secrets"})
# Stand in for wrong values of required keys; no rule objects to them.
STAND_INS = {"app": "unknown==0", "hosts": ""}


def _read_entry(name: str, sources: Sources, report: Report) -> tuple[Service | None, bool]:
    """Return the entry, without its wrong keys, and whether rules between entries may see it."""
    entry, parent = sources.entries[name], sources.parents.get(name)
    orphan = parent is None and name in declared_parents(sources.entries)
    if parent is not None:
        entry = completed_part(entry, parent, sources.entries[parent])
    elif orphan:
        entry = STAND_INS | dict(entry)
    if is_site(entry) or (parent is not None and is_site(sources.entries[parent])):
        entry = {"hosts": STAND_INS["hosts"]} | dict(entry)  # the edges serve it
    if is_image(entry):
        entry = {"app": STAND_INS["app"]} | dict(entry)
    where = partial(sources.where, name)
    service, problems = read(Service, entry, f"{FIRST}.{name}")
    for location, problem in problems:
        path = tuple(part for part in location if part != "[key]")
        fix = compose_keys.FIXES.get(str(path[0])) if len(path) == 1 else None
        report.refuse(where(*path), problem.what, fix or problem.fix)
    if orphan:
        return None, False
    if service is None:
        failing = {str(location[0]) for location, _ in problems if location}
        return _salvaged(name, entry, failing), not failing & INDISPENSABLE
    before = len(report.problems)
    check_entry(name, service, sources.entries[name], where, report)
    return completed(name, settled(service)), len(report.problems) == before


def _salvaged(name: str, entry: Any, failing: set[str]) -> Service | None:
    if not isinstance(entry, Mapping):
        return None
    sound = {key: value for key, value in entry.items() if key not in failing}
    stand_ins = {key: value for key, value in STAND_INS.items() if key in failing}
    service, _ = read(Service, sound | stand_ins, name)
    return completed(name, service) if service is not None else None
