"""Look at the finished entries: what they lack, what they no longer share, and what the validation would refuse."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from ansible_collections.tandem.platform.plugins.plugin_utils.model.rules import copy_rules, service_rules
from ansible_collections.tandem.platform.plugins.plugin_utils.model.rules.reading import read_catalog
from ansible_collections.tandem.platform.plugins.plugin_utils.problems import Problem, Report

from tandem_cli.scaffold import catalog
from tandem_cli.scaffold.compose import containers as kinds
from tandem_cli.scaffold.compose.containers import POSTGRES, RABBITMQ, REDIS, Container
from tandem_cli.scaffold.compose.processes import checked
from tandem_cli.scaffold.compose.services import Service
from tandem_cli.scaffold.compose.syntax import ComposeError
from tandem_cli.scaffold.compose.variables import Surroundings

PLAIN_POSTGRES = re.compile(
    r"(docker.io/|library/|bitnami\w*/)*postgres(ql)?(:|$)|.*(pgauto|pgvector|postgis)"
)
WHERE = re.compile(r"(?s)services\.([^.]+)\.?(\w*)(?:\[(\d+)\])?\.?(.*)")  # entry, key, item and inner key
OF_ROUTES = ("routes", "hostnames", "allow_from", "redirect_from", "strip_prefix")


def check(around: Surroundings, known: catalog.Services, public: str) -> None:
    """Record the TODOs about the whole project. `known`: the catalog's other entries. Raises `ComposeError`."""
    services = around.services
    for one in (one for one in around.found.values() if one.kind != kinds.APP):
        _check_replaced(one, services)
    for service in services:
        for text in (*_unreached(service, services), *_about_data(service, services)):
            service.members[0].todo(text)
    while problem := _refused(services, known, public):
        _remove(problem, services)


def _check_replaced(one: Container, services: Sequence[Service]) -> None:
    had_users = one.kind == kinds.TOOL and (one.has_address or one.get("ports"))
    (one.todo if had_users or one.kind in (kinds.BACKUP, kinds.JOB) else one.note)(kinds.REPLACED[one.kind])
    is_used = any(one in service.servers for service in services)
    if not is_used and one.kind in (POSTGRES, REDIS, RABBITMQ, kinds.LACKING):
        one.todo(f"nothing names {one.name}, so no service gets it, and its data stays. Is it needed?")
    elif one.kind == POSTGRES and (one.context or not PLAIN_POSTGRES.match(one.image)):
        one.todo("its image may have extensions: list them in database.extensions, if the platform has them")
    sources = {mount.source for mount in one.mounts.values() if one.kind in (kinds.PROXY, kinds.SITE)} - {""}
    for first in (service.members[0] for service in services if service.members[0] is not one):
        for target in (target for target, mount in first.mounts.items() if mount.source in sources):
            first.todo(f"{one.name} had its files in {target}. To serve them: uploads: {{/PATH/: {target}}}")


def _unreached(service: Service, services: Sequence[Service]) -> Iterator[str]:
    """Yield a sentence if nobody can reach a service that may serve requests."""
    first, others = service.members[0], [one for one in services if one is not service]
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


def _refused(services: Sequence[Service], known: catalog.Services, public: str) -> Problem | None:
    """Return the first problem that the rules of the catalog have with the new entries."""
    own = {name: entry.keys for service in services for name, entry in service.entries.items()}
    report = Report()
    read = read_catalog({**known, **own}, None, report)
    service_rules.check_hostnames(read, {public: "the platform's public name"}, report)
    service_rules.check_routes(read, report)
    copy_rules.check_allow_from(read, report)
    return next((one for one in report.problems if f"{one.where}.".split(".")[1] in own), None)


def _remove(problem: Problem, services: Sequence[Service]) -> None:
    """Replace a value that is refused by a TODO. Without its host names or networks, a route is closed."""
    name, key, number, inner = WHERE.findall(problem.where)[0]
    service = next(one for one in services if name in one.entries)
    keys = service.entries[name].keys
    if key not in keys or key in ("app", "image"):
        raise ComposeError(f"{service.members[0].name}: {problem.what}. Next: {problem.fix}")
    if number and key != "allow_from" and key in (*OF_ROUTES, "volumes", "writable") and keys[key][1:]:
        del keys[key][int(number)]
    elif isinstance(keys[key], dict) and inner in keys[key] and len(keys[key]) > 1:
        del keys[key][inner]
    else:
        for one in OF_ROUTES if key in OF_ROUTES[:3] else (key,):
            keys.pop(one, None)
    service.members[0].todo(f"this is left out of {name}.{key}: {problem.what}; {problem.fix}")
