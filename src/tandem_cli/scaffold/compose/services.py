"""Group the applications of a project into services with their parts, and give them names and ports."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, field

from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.service_names import url_name

from tandem_cli.scaffold import catalog, images
from tandem_cli.scaffold.catalog import Platform, label
from tandem_cli.scaffold.compose import processes
from tandem_cli.scaffold.compose.containers import APP, JOB, POSTGRES, REDIS, SITE, Container, Containers
from tandem_cli.scaffold.compose.links import Link, Route, links, port_number
from tandem_cli.scaffold.compose.mounts import Storage
from tandem_cli.scaffold.compose.routes import PUBLISHED
from tandem_cli.scaffold.compose.secrets import Secrets
from tandem_cli.scaffold.signs import Entry

FRONT = re.compile(r"front|web|client|ui")
ONCE = re.compile(r"(?!.*worker)(.*migrat|(.*[-_])?(prestart|setup|init|seed|bootstrap)($|[-_]))")


@dataclass(eq=False)
class Service:
    """A service with its parts. `port`: on which `main` serves, with where that comes from.

    `servers`: the containers that it used. `databases`: their former servers and names, its own first.
    """

    name: str
    members: list[Container]
    routes: list[Route]
    port: tuple[int, str] | None
    storage: Storage
    entry: Entry = field(default_factory=Entry)
    parts: dict[str, Entry] = field(default_factory=dict)
    secrets: Secrets = field(default_factory=Secrets)
    servers: list[Container] = field(default_factory=list)
    databases: list[tuple[Container, str]] = field(default_factory=list)
    url: str = ""

    @property
    def main(self) -> Container:
        """The container of the service itself; the other members are its parts."""
        return self.members[0]

    @property
    def entries(self) -> dict[str, Entry]:
        """Its entry and those of its parts, by name."""
        return {self.name: self.entry} | self.parts

    def port_of(self, member: Container) -> int | None:
        """Return the port on which a member serves; parts have none."""
        return self.port[0] if self.port and member is self.main else None

    def server(self, kind: str) -> Container | None:
        """Return the first server of a kind that it used."""
        return next((one for one in self.servers if one.kind == kind), None)


def is_once(one: Container, found: Containers) -> bool:
    """Return whether a container runs once, before the others."""
    conditions = [other.get("depends_on", one.name, "condition") for other in found.values()]
    is_odd = one.get("restart") == "no" and any(other.get("restart") != "no" for other in found.values())
    has_name = ONCE.match(one.name) and one.get("restart") not in ("always", "unless-stopped")
    return "service_completed_successfully" in conditions or is_odd or bool(has_name)


def grouped(found: Containers, routes: list[Route], platform: Platform) -> list[Service]:
    """Return the services, the most public one first. Workers belong to the first service with their image."""
    known, folder = platform.services, platform.folder
    own = {one: [route for route in routes if route.container is one] for one in found.values()}
    apps = [one for one in found.values() if one.kind == APP or (one.kind == SITE and own[one])]
    named = {one: links(one, found) for one in apps}
    calls = {one: [it for by in apps for it in named[by] if it.server is one is not by] for one in apps}
    services: list[Service] = []
    for one in sorted(apps, key=lambda one: (_rank(one, own[one]), is_once(one, found), not calls[one])):
        source = processes.source(one, found, folder)
        same = (it for it in services if processes.source(it.main, found, folder) == source)
        # Only parts can share data, which matters more than a call.
        has_data = any(it.kind in (POSTGRES, REDIS) for it in (*one.needs, *(it.server for it in named[one])))
        if not own[one] and (has_data or not calls[one]) and (parent := next(same, None)):
            parent.members.append(one)
        elif services and not own[one] and not calls[one] and is_once(one, found):
            one.kind = JOB
        else:
            key = "app" if one.kind == SITE else "image"
            others = {name: entry for name, entry in known.items() if entry.get(key) != source[key]}
            name = _name(one, others | {it.name: {} for it in services}, apps if calls[one] else [])
            port = _port(one, own[one], calls[one]) if one.kind == APP else None
            services.append(Service(name, [one], own[one], port, Storage(name)))
    return services


def _rank(one: Container, routes: Sequence[Route]) -> list[bool]:
    """Return a value that is lowest for the application that users see first."""
    if not routes:
        return [True]
    on_80 = any(port.published == "80" for port in one.items("ports").values())
    best = min((route.path != "/", route.source == PUBLISHED, bool(route.guards)) for route in routes)
    return [False, *best, not on_80, not FRONT.search(one.name)]


def _port(one: Container, routes: Sequence[Route], calls: Sequence[Link]) -> tuple[int, str] | None:
    """Return the port on which an application serves, and what tells it; None for a worker."""
    exposed = images.http_port([port for text in one.names("expose") if (port := port_number(text))])
    called = [(link.port, "another service names it") for link in calls]
    told = [
        *((route.port, route.source) for route in sorted(routes, key=lambda route: route.path != "/")),
        *(() if routes else called),
        (exposed, "expose"),
        (processes.checked(one)[0], "healthcheck"),
        (port_number(one.variables.get("PORT")), "the variable PORT"),
        (one.stage.port, "its Dockerfile"),
        (port_number(routes and one.project.template and one.project.template.port), "the file's header"),
        (images.http_port([port.target for port in one.items("ports").values()]), "ports"),
        *called,
    ]
    known = [(port, source) for port, source in told if port and (routes or calls or exposed)]
    if routes and not known:
        one.todo("nothing says on which port it listens: check container_port")
    return next(iter(known), (80, "a guess") if routes else None)


def _name(one: Container, taken: catalog.Services, callers: Sequence[Container]) -> str:
    """Return a free name. A call sets NAME_URL, which must not replace another value of a caller."""
    wanted, plain = label(one.name, "app"), rf"(http://{re.escape(one.name)}(:\d+)?)?"
    values = (other.variables.get(url_name(wanted), "") for other in callers if other is not one)
    if catalog.new_name(wanted, taken) != wanted or not all(re.fullmatch(plain, it) for it in values):
        wanted = label(f"{label(one.project.folder.resolve().name, 'my', 10)}-{one.name}", "app")
    return catalog.new_name(wanted, taken)
