# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Parts of services: entries that are one more process of another one, and inherit its keys.

Works on the entries as they were written, so that a part is read, and refused, like any other entry.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...problems import Report, Where, did_you_mean, listing, shown
from ..names import RELAY_SUFFIX
from .service import keys_with

INHERITED = keys_with(parts="inherited")
FROM_PARENT = frozenset(INHERITED + keys_with(parts="merged"))
# Keys of the database that a part can't set, and those that it takes over.
OF_PARENT_ONLY = ("as_owner", "extensions", "init", "init_command", "migrate", "name", "others", "tls")
OF_DATABASE = ("local_port", "name", "others", "pool", "tls")
# Of other packages, so they have no command `relay`.
TOOLS = frozenset(
    {"alembic", "daphne", "gunicorn", "hypercorn", "manage.py", "node", "python", "sh", "uvicorn"}
)
RELAY_POOL = 2  # one connection reads and marks, one holds the lock that makes this relay the active one

Entries = Mapping[str, Any]


def declared_parents(entries: Entries) -> dict[str, Any]:
    """Return the value of ``part_of`` by entry."""
    return {
        name: entry["part_of"]
        for name, entry in entries.items()
        if isinstance(entry, Mapping) and entry.get("part_of") is not None
    }


def read_parents(entries: Entries, where: Where, report: Report) -> dict[str, str]:
    """Return the parents by part; parts without a valid parent are reported and excluded."""
    declared = declared_parents(entries)
    known = [name for name in entries if name not in declared]
    parents: dict[str, str] = {}
    for name, parent in declared.items():
        if not isinstance(parent, str):
            continue  # the model says so
        key = where(name, "part_of")
        if parent == name:
            report.refuse(key, f"{shown(parent)} is the entry itself", "name the service that it belongs to")
        elif parent in declared:
            report.refuse(key, f"{parent} is itself part of {declared[parent]}", f"write {declared[parent]}")
        elif parent not in entries:
            fix = did_you_mean(parent, known, f"write one of {listing(known)}")
            report.refuse(key, f"{shown(parent)} is not in the catalog", fix)
        else:
            parents[name] = parent
    return parents


def completed_part(entry: Mapping[str, Any], parent_name: str, parent: Any) -> dict[str, Any]:
    """Return a part's entry with the inherited keys."""
    if not isinstance(parent, Mapping):
        return dict(entry)
    result = {key: parent[key] for key in INHERITED if key in parent} | dict(entry)
    environments = [source.get("environment") for source in (parent, entry)]
    if isinstance(environments[0], Mapping) and isinstance(environments[1], Mapping | None):
        result["environment"] = {**environments[0], **(environments[1] or {})}
    database = parent.get("database")
    if isinstance(database, Mapping):
        own = entry.get("database", {})
        if isinstance(own, Mapping):
            kept = {key: database[key] for key in OF_DATABASE if key in database}
            name = {"name": kept.get("name") or _first_name(parent_name, parent).replace("-", "_")}
            result["database"] = (
                kept | {key: value for key, value in own.items() if key not in OF_PARENT_ONLY} | name
            )
    return result


def relays(entries: Entries, parents: Mapping[str, str]) -> dict[str, dict[str, Any]]:
    """Return the entries of the relays that the catalog does not have itself.

    Each service that publishes gets one: it sends the events that the service left in its database. Its command
    begins with the console script that has the service's other commands.
    """
    found: dict[str, dict[str, Any]] = {}
    for name, entry in entries.items():
        if name in parents or not isinstance(entry, Mapping):
            continue
        publishes = isinstance(entry.get("publishes"), list) and entry["publishes"]
        if publishes and isinstance(entry.get("database"), Mapping) and name + RELAY_SUFFIX not in entries:
            found[name + RELAY_SUFFIX] = {
                "part_of": name,
                "command": [_console_script(name, entry), "relay"],
                "database": {"pool": RELAY_POOL},
                "redis": False,
                "valkey": False,
                "calls": [],
            }
    return found


def _console_script(name: str, entry: Mapping[str, Any]) -> str:
    """Return the console script of the migrations or of the service's own command, or the service's name.

    A program that is named after migrations, such as `notes-migrate`, does nothing else.
    """
    for words in (entry["database"].get("migrate"), entry.get("command")):
        program = words[0] if isinstance(words, list) and words else None
        if (
            isinstance(program, str)
            and "/" not in program
            and program not in TOOLS
            and "migrat" not in program
        ):
            return program
    return _first_name(name, entry)


def _first_name(name: str, entry: Mapping[str, Any]) -> str:
    return str(entry.get("renamed_from") or name)
