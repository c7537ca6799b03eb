"""Look at the finished entries: what they lack, and what they no longer share."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from tandem_cli.scaffold.catalog import Platform
from tandem_cli.scaffold.compose import containers as kinds
from tandem_cli.scaffold.compose.containers import POSTGRES, RABBITMQ, REDIS, Container, Containers
from tandem_cli.scaffold.compose.processes import checked
from tandem_cli.scaffold.compose.services import Service
from tandem_cli.scaffold.compose.syntax import ComposeError
from tandem_cli.scaffold.validation import remove_refused

PLAIN_POSTGRES = re.compile(
    r"(docker.io/|library/|bitnami\w*/)*postgres(ql)?(:|$)|.*(pgauto|pgvector|postgis)"
)


def check(found: Containers, services: Sequence[Service], platform: Platform) -> None:
    """Record the TODOs about the whole project, and remove what validation would refuse. Raises `ComposeError`."""
    for one in found.values():
        if one.kind != kinds.APP:
            _check_replaced(one, services)
    for service in services:
        for text in (*_unreached(service, services), *_about_data(service, services)):
            service.main.todo(text)
    entries = {name: entry for service in services for name, entry in service.entries.items()}
    owners = {name: service.main for service in services for name in service.entries}
    if problem := remove_refused(entries, platform, lambda name, text: owners[name].todo(text)):
        raise ComposeError(problem)


def _check_replaced(one: Container, services: Sequence[Service]) -> None:
    had_users = one.kind == kinds.TOOL and (one.has_address or one.get("ports"))
    say = one.todo if had_users or one.kind in (kinds.BACKUP, kinds.JOB) else one.note
    say(kinds.REPLACED[one.kind])
    is_used = any(one in service.servers for service in services)
    if not is_used and one.kind in (POSTGRES, REDIS, RABBITMQ, kinds.LACKING):
        one.todo(f"nothing names {one.name}, so no service gets it, and its data stays. Is it needed?")
    elif one.kind == POSTGRES and (one.context or not PLAIN_POSTGRES.match(one.image)):
        one.todo("its image may have extensions: list them in database.extensions, if the platform has them")
    sources = {mount.source for mount in one.mounts.values() if one.kind in (kinds.PROXY, kinds.SITE)} - {""}
    for first in (service.main for service in services if service.main is not one):
        for target in (target for target, mount in first.mounts.items() if mount.source in sources):
            first.todo(f"{one.name} had its files in {target}. To serve them: uploads: {{/PATH/: {target}}}")


def _unreached(service: Service, services: Sequence[Service]) -> Iterator[str]:
    """Yield a sentence if nobody can reach a service that may serve requests."""
    first, others = service.main, [one for one in services if one is not service]
    if service.routes or any(first in other.servers for other in others):
        return
    if callers := [one.name for other in others for one in other.members if first in one.needs]:
        yield f"{callers[0]} depends on it, but no variable names it. If it is called, see docs/how-to/calls.md"
    elif service.port or service is services[0] or first.stage.ports or checked(first)[0]:
        keys = "routes" if service.port else "port, container_port and routes"
        yield f"it has no route. If users have to reach it, add {keys}"


def _data(service: Service) -> list[str]:
    used = [f"the database {name} of {server.name}" for server, name in service.databases]
    used += [f"the data of {one.name}" for one in service.servers if one.kind in (REDIS, RABBITMQ)]
    given = {mount.source for one in service.members for mount in one.mounts.values()}
    return used + [f"the volume {source}" for source in service.storage.sources.values() if source in given]


def _about_data(service: Service, services: Sequence[Service]) -> Iterator[str]:
    """Yield what a service no longer has in common with an earlier one, and what is not moved."""
    for other in services[: services.index(service)]:
        if both := " and ".join(what for what in dict.fromkeys(_data(service)) if what in _data(other)):
            yield f"it shared {both} with {other.name}, and now has its own. Only parts of one image can share"
            break
    if len({one for one in service.servers if one.kind == REDIS}) > 1:
        yield "its Redis servers are now one: give each use a database number of its own"
    for _, name in service.databases[1:]:
        yield f"its further database {name} starts empty: the move takes only the first one"
    for folder in sorted(service.storage.sources.keys() - service.storage.copies.keys()):
        yield f"the read-only volume {folder} starts empty: copy its files there on the hosts"
    for name in (name for name, value in service.secrets.values.items() if value is None):
        yield f"the value of a secret was not found. Run: tandem secrets set {service.name} {name}"
