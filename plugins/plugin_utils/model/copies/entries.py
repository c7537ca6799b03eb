# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Copies of services, for staging and previews: entries with an own database, own secrets and an own host name.

A copy never acts for the original: it sends none of its mails, consumes none of its events, and writes neither into
its bucket nor into its folders. It responds to its users, and does nothing by itself.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..catalog.celery_commands import celery_scheduler
from ..catalog.parts import declared_parents
from ..catalog.service import is_site, keys_with
from ..catalog.service_names import PLATFORM_COMPONENTS, url_name
from ..names import PART_NAME_LENGTH, RELAY_SUFFIX, SERVICE_NAME_LENGTH
from .builds import copied_build
from .commands import copied_command
from .earlier_previews import earlier_value
from .variables import Own, copied_value, copied_variables

Entries = Mapping[str, Any]

KEPT = keys_with(copies="kept")


class NotPossible(Exception):
    """A service can't be copied; the message says why, and what to do."""


@dataclass(frozen=True)
class Target:
    """What a copy has of its own.

    `name`: of the service; `hostname`; `port`: the first one, its processes get one each; `folder`: returns the place
    of a writable folder of the original; `calls`: the copies that take the place of called services, with their ports;
    `public_names`: at which users reach the original; `isolated`: false only for previews that exist without it, which
    also keep their variables, commands and schedulers.
    """

    name: str
    hostname: str
    port: int
    folder: Callable[[str], str]
    calls: Mapping[str, tuple[str, int]] = field(default_factory=dict)
    public_names: Sequence[str] = ()
    isolated: bool = True


@dataclass
class Copied:
    """The entries of a copy, and what the original has beside: processes with the reason, and variables by entry.

    `commands`: by entry, the keys of commands that have null in the place of a word.
    """

    entries: dict[str, dict[str, Any]] = field(default_factory=dict)
    without: dict[str, str] = field(default_factory=dict)
    unset: dict[str, list[str]] = field(default_factory=dict)
    commands: dict[str, list[str]] = field(default_factory=dict)


def short_name(original: str, suffix: str) -> str:
    """Return the name of a copy: `shop-staging`. A long name of the original is cut."""
    return f"{original[: SERVICE_NAME_LENGTH - len(suffix) - 1].rstrip('-')}-{suffix}"


def family(name: str, entries: Entries) -> list[str]:
    """Return a service and its parts."""
    return [name, *(part for part, parent in declared_parents(entries).items() if parent == name)]


def copied(name: str, entries: Entries, target: Target) -> Copied:
    """Return the entries of a copy of a service, from the catalog as it was written. Raises `NotPossible`."""
    entry = entries.get(name)
    if not isinstance(entry, Mapping):
        raise NotPossible(f"there is no service {name}")
    if entry.get("part_of") is not None:
        raise NotPossible(f"{name} is a part of {entry['part_of']}. Next: copy {entry['part_of']}")
    found = Copied()
    members = family(name, entries)
    found.without = {
        member: why for member in members if (why := acts_alone(member, entries[member], target.isolated))
    }
    if name in found.without:
        raise NotPossible(f"{name} {found.without[name]}, and a copy does nothing by itself")
    own = _own([member for member in members if member not in found.without], target)
    ports = {
        first: port
        for member, (_, port) in own.items()
        if isinstance(first := entries[member].get("port"), int)
    }
    places = Own(target.hostname, target.public_names, ports)
    made: list[str] = []
    for member, (new, _) in own.items():
        entry, secrets, unset = _entry(member, entries[member], own, target, places)
        found.entries[new] = entry
        if target.isolated and (keys := _change_commands(entry, places)):
            found.commands[new] = keys
        if member == name:
            made = secrets
        elif secrets or "secrets" in entry:
            # Otherwise it has those of the service, with the ones for variables that it takes from there.
            base = entry.get("secrets", found.entries[target.name].get("secrets", []))
            entry["secrets"] = [*base, *(secret for secret in (*made, *secrets) if secret not in base)]
        if unset:
            found.unset[new] = unset
    return found


def _own(members: Sequence[str], target: Target) -> dict[str, tuple[str, int]]:
    """Return the name and port in the copy for a service, which is the first member, and its parts."""
    names: dict[str, str] = {}
    for member in members:
        names[member] = _name(member, members[0], target.name, set(names.values()))
    return {member: (new, target.port + number) for number, (member, new) in enumerate(names.items())}


def acts_alone(name: str, entry: Mapping[str, Any], isolated: bool = True) -> str:
    """Return why a copy lacks a process of the original; empty if it has it."""
    if entry.get("schedule") is not None:
        return "is a timer"
    if entry.get("consumes"):
        return "consumes events"
    if entry.get("part_of") is not None and name == f"{entry['part_of']}{RELAY_SUFFIX}":
        return "sends events"
    command = entry.get("command")
    if isolated and isinstance(command, list) and celery_scheduler([str(word) for word in command]) == "beat":
        return "is a scheduler"
    if isolated and entry.get("run_on") == "one_host":
        return "may run only once"
    return ""


def _change_commands(entry: dict[str, Any], places: Own) -> list[str]:
    """Change the commands of an entry of the copy, and return the keys of those that lack a word."""
    lacking = []
    for path in ("command", "entrypoint", "database.migrate", "database.init_command"):
        parent, _, key = path.rpartition(".")
        keys = entry.get(parent) if parent else entry
        if keys and isinstance(keys.get(key), list):
            keys[key] = copied_command(keys[key], places)
            lacking += [path] if None in keys[key] else []
    return lacking


def _name(member: str, original: str, new: str, taken: set[str]) -> str:
    """Return the name of an entry of the copy: that of a part begins with the service's."""
    if member == original:
        return new
    rest = member.removeprefix(f"{original}-")
    wanted = f"{new}-{rest}"[:PART_NAME_LENGTH].rstrip("-")
    others = (f"{wanted[: PART_NAME_LENGTH - 3]}-{number}" for number in range(2, 100))
    return wanted if wanted not in taken else next(other for other in others if other not in taken)


def _entry(
    member: str, entry: Mapping[str, Any], own: Mapping[str, tuple[str, int]], target: Target, places: Own
) -> tuple[dict[str, Any], list[str], list[str]]:
    """Return one entry of the copy, the secrets made for its variables, and the variables that need another value."""
    result = {key: value for key, value in entry.items() if key in {*KEPT, "command", "entrypoint"}}
    result |= {"build": copied_build(entry["build"])} if isinstance(entry.get("build"), Mapping) else {}
    if "part_of" in entry:
        result["part_of"] = target.name
    elif not is_site(entry):
        result |= {"copy_of": member, "isolated": target.isolated}
    if entry.get("port") is not None:
        result["port"] = own[member][1]
        if entry.get("command") is None:
            # The default follows from the name.
            result.setdefault("wsgi", f"{(entry.get('renamed_from') or member).replace('-', '_')}.wsgi:app")
    if entry.get("routes"):
        result["hostnames"] = [target.hostname]
    result |= _resources(entry, target.folder)
    if entry.get("depends_on"):
        known = {name: name for name in PLATFORM_COMPONENTS} | {name: new for name, (new, _) in own.items()}
        result["depends_on"] = [known[needed] for needed in entry["depends_on"] if needed in known]
    environment, secrets, unset = copied_variables(
        entry.get("environment"), places, copied_value if target.isolated else earlier_value
    )
    if "calls" in entry:
        result["calls"], urls = _calls(entry["calls"] or (), {**target.calls, **own})
        environment |= urls
    if environment:
        result["environment"] = environment
    if "secrets" in entry or (secrets and "part_of" not in entry):
        listed = [_secret(secret, own) for secret in entry.get("secrets") or ()]
        names = {secret.get("name") if isinstance(secret, Mapping) else secret for secret in listed}
        result["secrets"] = [*listed, *(secret for secret in secrets if secret not in names)]
    return result, secrets, unset


def _resources(entry: Mapping[str, Any], folder: Callable[[str], str]) -> dict[str, Any]:
    """Return database, Redis and volumes; empty ones remain, because a part would have the service's otherwise."""
    found: dict[str, Any] = {}
    if "database" in entry:
        database = entry["database"]
        found["database"] = database and {key: value for key, value in database.items() if key != "name"}
    if "redis" in entry:
        redis = found["redis"] = entry["redis"]
        if isinstance(redis, Mapping):
            found["redis"] = {key: value for key, value in redis.items() if key != "port"}
    if "volumes" in entry:
        found["volumes"] = [_volume(str(text), folder) for text in entry["volumes"] or ()]
    return found


def _calls(called: Sequence[str], copies: Mapping[str, tuple[str, int]]) -> tuple[list[str], dict[str, str]]:
    """Return the copies that an entry calls, and the variables with the addresses of all that the original calls."""
    urls = {}
    for name in called:
        # Programs may need it to start. The address without a copy leads nowhere (RFC 6761).
        place = f"127.0.0.2:{copies[name][1]}" if name in copies else f"{name}.invalid"
        urls[url_name(name)] = f"http://{place}"
    return [copies[name][0] for name in called if name in copies], urls


def _volume(text: str, folder: Callable[[str], str]) -> str:
    """Return a volume: the original's if it is only read, otherwise a folder of its own, without backups."""
    source, _, rest = str(text).partition(":")
    path, _, mode = rest.partition(":")
    return text if mode.startswith("ro") else f"{folder(source)}:{path}"


def _secret(secret: Any, own: Mapping[str, tuple[str, int]]) -> Any:
    """Return a secret; the public half of a key of the original becomes that of the copy's."""
    if not isinstance(secret, Mapping) or not isinstance(secret.get("public_of"), str):
        return secret
    owner, _, key = secret["public_of"].partition("/")
    return {**secret, "public_of": f"{own[owner][0] if owner in own else owner}/{key}"}
