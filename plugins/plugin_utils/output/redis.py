# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The instances of Redis as text: their state, and what a command of `tandem redis` would do."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ...module_utils.redis_status import State, is_synced
from ..model.catalog.redis_instances import backup_folder
from ..problems import did_you_mean, listing

ALMOST_FULL = 0.8  # as in the alert RedisMemoryAlmostFull
REPLACES = "All keys in the Redis of {service} are replaced, on {host}. Its clients are disconnected for some seconds."
PLANS = {
    "shell": "",
    "import": REPLACES,
    "restore": REPLACES,
    "promote": "The copy on {host} becomes the primary of {service}. Writes that only the other host has are lost.",
    "delete": "The data of the Redis of {service} is deleted on all hosts. Its backups stay until they expire.",
}


def by_instance(found: Mapping[str, Mapping[str, State]]) -> dict[str, dict[str, State]]:
    """Return states by instance and host; `found` has them by host and instance."""
    names = sorted({name for states in found.values() for name in states})
    return {name: {host: states[name] for host, states in found.items() if name in states} for name in names}


def primary_of(copies: Mapping[str, State]) -> str:
    """Return the host that takes writes; empty if none does."""
    return next((host for host, state in copies.items() if state["role"] == "primary"), "")


def document(name: str, copies: Mapping[str, State]) -> dict[str, Any]:
    """Return an instance for the document of `tandem status`. Only replicas that are in sync count."""
    primary = primary_of(copies)
    return {
        "service": name,
        "primary": primary or None,
        "replicas": [host for host, one in copies.items() if primary not in ("", host) and is_synced(one)],
        **{key: copies[primary][key] if primary else None for key in ("used_bytes", "max_bytes")},
    }


def in_short(name: str, copies: Mapping[str, State]) -> str:
    """Return the line of an instance in `tandem status`."""
    found = document(name, copies)
    if not found["primary"]:
        return f"{name}: NO PRIMARY"
    replicas = "".join(f", replica {host}" for host in found["replicas"])
    memory = f"{found['used_bytes'] >> 20} of {found['max_bytes'] >> 20} MiB"
    return f"{name}: primary {found['primary']}{replicas}; {memory}"


def problems(name: str, copies: Mapping[str, State]) -> Iterator[str]:
    """Return what is wrong with an instance."""
    yield from (
        f"Redis of {name} on {host}: {state['problem']}" for host, state in copies.items() if state["problem"]
    )
    if not (primary := primary_of(copies)):
        yield f"Redis of {name}: it has no primary (docs/runbooks/RedisNoPrimary.md)"
        return
    state = copies[primary]
    if sum(map(is_synced, copies.values())) < state["copies"]:
        yield f"Redis of {name}: it runs on one copy (docs/runbooks/RedisOneCopy.md)"
    if not state["evicts"] and state["used_bytes"] > ALMOST_FULL * state["max_bytes"]:
        yield f"Redis of {name}: its memory is almost full (docs/runbooks/RedisMemoryAlmostFull.md)"


def plan(
    request: Mapping[str, str], view: Mapping[str, Any], seen: Mapping[str, Mapping[str, Any]]
) -> dict[str, Any]:
    """Return for playbooks/redis.yml the `problem` of a request, or the instance's `name`, the `hosts` and a `text`.

    `view`: `platform.redis`. `seen`: the results of the module redis_status, by host that answers.
    """
    service, verb = request["service"], request["verb"]
    name = view["names"].get(service, service)
    primary = primary_of(by_instance({host: one["instances"] for host, one in seen.items()}).get(name, {}))
    having = [host for host, one in seen.items() if name in one["stored"]]
    host = request["host"] or primary or next(iter(having), "")
    if verb not in PLANS:
        problem = f"There is no verb {verb}. Write one of {listing(PLANS)}"
    elif request["confirm"] not in ("", service):
        problem = f"To confirm it, write -e confirm={service}"
    elif verb == "delete":
        problem = _not_deleted(service, view, seen)
    elif service not in view["names"]:
        known = (
            f"these have one: {listing(view['names'])}" if view["names"] else "add redis: true to its entry"
        )
        problem = (
            f"{service or 'The service'} has no Redis. Next: {did_you_mean(service, view['names'], known)}"
        )
    elif host not in having:
        problem = (
            f"Name one of these hosts: {listing(having)}"
            if having
            else "It is not deployed. Next: tandem deploy"
        )
    else:
        problem = _not_promoted(request["host"], primary) if verb == "promote" else ""
    return {
        "problem": problem,
        "name": name,
        "hosts": list(seen) if verb == "delete" else [host],
        "text": PLANS.get(verb, "").format(service=service, host=host),
        "backup_folder": backup_folder(name),
    }


def _not_promoted(host: str, primary: str) -> str:
    if primary:
        return f"It has a primary, on {primary}"
    return "" if host else "Name the host whose copy becomes the primary"


def _not_deleted(name: str, view: Mapping[str, Any], seen: Mapping[str, Mapping[str, Any]]) -> str:
    if name in (*view["names"], *view["names"].values()) or any(
        name in one["instances"] for one in seen.values()
    ):
        return f"The Redis of {name} is in use. Next: remove its key redis, and deploy"
    if absent := view["hosts"].keys() - seen.keys():
        return f"{listing(absent)} must answer"
    stored = {one for found in seen.values() for one in found["stored"]}
    return "" if name in stored else f"No host has data of a Redis of {name}"
