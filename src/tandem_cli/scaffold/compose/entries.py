"""Make the entries of the catalog from the containers of a project."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils import component
from ansible_collections.tandem.platform.plugins.plugin_utils.model import names
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.parts import INHERITED
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.service_names import is_of_unit

from tandem_cli.scaffold import catalog
from tandem_cli.scaffold.application import label
from tandem_cli.scaffold.compose import addresses, processes
from tandem_cli.scaffold.compose.containers import (
    APP,
    LACKING,
    POSTGRES,
    PROXY,
    RABBITMQ,
    REDIS,
    TOOL,
    Container,
    containers,
)
from tandem_cli.scaffold.compose.mounts import Folders, Mounts, mounts
from tandem_cli.scaffold.compose.reading import Project
from tandem_cli.scaffold.compose.routes import Web, web
from tandem_cli.scaffold.compose.secrets import Secrets
from tandem_cli.scaffold.compose.syntax import ComposeError

EXTENSIONS = {"pgvector": "vector", "postgis": "postgis"}  # by image
ONCE = re.compile(r"migrat|prestart|setup|init")
REPLACED = {
    POSTGRES: "replaced by the platform's Postgres, without its own settings and init scripts",
    REDIS: "replaced by a Redis for each service that uses it, without its own settings",
    RABBITMQ: "replaced by a virtual host in the platform's RabbitMQ, without its settings and messages",
    PROXY: "replaced by the platform's edges, without its configuration, certificates and files: check the routes",
    TOOL: "left out: the platform has its own monitoring, and tools for development should not be public",
    LACKING: "left out: the platform has no {program}",
}


@dataclass
class Service:
    """A service with its parts. `entries` and `mounts`: by their names in the catalog and in the Compose file.

    `servers`: the containers that it used. `databases`: their former names. `open`: what the user has to decide.
    """

    name: str
    members: list[Container]
    web: Web | None
    entries: dict[str, dict[str, Any]] = field(default_factory=dict)
    mounts: dict[str, Mounts] = field(default_factory=dict)
    folders: Folders = field(init=False)
    secrets: Secrets = field(default_factory=Secrets)
    servers: dict[str, Container] = field(default_factory=dict)
    databases: list[str] = field(default_factory=list)
    open: list[str] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.folders = Folders(self.name)

    def server(self, kind: str) -> Container | None:
        """Return the first server of a kind that it used."""
        return next((one for one in self.servers.values() if one.kind == kind), None)


def translate(project: Project, known: catalog.Services, folder: Path, hostname: str = "") -> list[Service]:
    """Return the services of a project, and note in it what is left out. Raises `ComposeError`.

    `known`: the catalog's entries. `folder`: where its paths start. `hostname`: for the first public service.
    """
    found = containers(project)
    for one in found.values():
        if one.kind != APP:
            project.note(one.name, REPLACED[one.kind].format(program=one.program))
        elif one.build and not isinstance(one.build["context"], Path):
            raise ComposeError(
                f"{one.name} is built from a URL. Next: clone it, and name its folder in `build`"
            )
    services = _grouped(found, project, known, folder)
    if not services:
        others = ", ".join(f"{one.name} ({one.program})" for one in found.values())
        raise ComposeError(
            f"{project.files[0]} has no application, only {others}. Next: see docs/how-to/compose.md"
        )
    names = {service.members[0].name: service.name for service in services if service.web}
    entries = {
        name: entry
        for name, entry in known.items()
        if entry.get("part_of", name) not in {s.name for s in services}
    }
    for service in services:
        _fill(service, found, names, folder, project)
        if service.web:
            main = service.entries[service.name]
            place = _place(service, service.web, entries, hostname)
            service.entries[service.name] = {key: main[key] for key in ("image", "hosts")} | place | main
            hostname = "" if "routes" in place else hostname
        entries |= service.entries
    _check_shared(services, project)
    _check_servers(services, found, project)
    return services


def _grouped(
    found: Mapping[str, Container], project: Project, known: catalog.Services, folder: Path
) -> list[Service]:
    """Return the services, the most public one first. Workers belong to the first service with their image."""
    apps = [(one, web(one, found, project)) for one in found.values() if one.kind == APP]
    apps.sort(
        key=lambda app: (
            not app[1],
            not (app[1] and app[1].rank),
            (app[1] and app[1].rank) or (0, _is_once(app[0], found)),
        )
    )
    services: list[Service] = []
    for one, serves in apps:
        image = processes.source(one, folder, project)
        same = (other for other in services if processes.source(other.members[0], folder, project) == image)
        if not serves and (parent := next(same, None)):
            parent.members.append(one)
            continue
        taken = {
            *(name for name, entry in known.items() if entry.get("image") != image["image"]),
            *(s.name for s in services),
        }
        services.append(Service(_name(one.name, project, taken), [one], serves))
    return services


def _name(wanted: str, project: Project, taken: set[str]) -> str:
    """Return a name that no other entry and no component has."""
    start = label(project.folder.resolve().name, "my", 10)
    reserved = {*names.RESERVED_SERVICE_NAMES, *component.reserved_names(component.load_components())}
    longer = label(f"{start}-{wanted}", "my-app", 17)
    tried = [label(wanted, longer), longer, *(f"{longer}-{number}" for number in range(2, len(taken) + 3))]
    return next(
        name
        for name in tried
        if name not in taken | reserved and not names.is_reserved_database(name.replace("-", "_"))
    )


def _is_once(one: Container, found: Mapping[str, Container]) -> bool:
    """Return whether a container runs once, before the others."""
    conditions = [other.needs.get(one.name, {}).get("condition") for other in found.values()]
    return "service_completed_successfully" in conditions or bool(
        ONCE.search(one.name) and "command" in one.keys
    )


def _fill(
    service: Service, found: Mapping[str, Container], names: Mapping[str, str], folder: Path, project: Project
) -> None:
    """Write the entries of a service and its parts."""
    first, migrate = service.members[0], None
    for one in service.members:
        own = addresses.rewritten(one, found, names, service.databases)
        service.servers |= own.servers
        service.open += [text for text in own.open if text not in service.open]
        is_once = _is_once(one, found)
        keys = processes.running(one, service.web.port if service.web and one is first else None, project)
        keys |= _variables(one, own, service, folder, project) | _files(one, service, folder, project)
        processes.note_others(one, project)
        if one is first:
            service.entries[service.name] = {**processes.source(one, folder, project), "hosts": "app", **keys}
            service.entries[service.name]["strict_files"] = bool(one.build)
            service.open += (
                ["it ran once: use database.migrate of a service, or `schedule`"] if is_once else []
            )
        elif is_once and not migrate and service.server(POSTGRES) and "command" in keys:
            migrate = [*keys.get("entrypoint", ()), *keys["command"]]
            project.note(
                one.name,
                f"now database.migrate of {service.name}: with its variables, without the image's entrypoint",
            )
        elif is_once:
            project.note(
                one.name, f"left out, because it ran once. Run its command with: tandem run {service.name}"
            )
        else:
            _add_part(service, one, keys, project)
    _add_servers(service, names, migrate)
    main = service.entries[service.name]
    service.entries[service.name] = {
        key: value for key, value in main.items() if value or key == "entrypoint"
    }


def _variables(
    one: Container, own: addresses.Addresses, service: Service, folder: Path, project: Project
) -> dict[str, Any]:
    """Return `environment` and `env_file`. Of the env files, the catalog repeats only the variables that change."""
    changed = own.values | service.secrets.take_files(one, own.values, project)
    values: dict[str, str] = {}
    for name, value in {**one.variables, **changed}.items():
        if not (name.isascii() and name.isidentifier()) or is_of_unit(
            name, 1 if service.web and one is service.members[0] else None
        ):
            if (name, value) not in (
                ("PORT", service.web and str(service.web.port)),
                ("PYTHONUNBUFFERED", "1"),
            ):
                project.note(
                    one.name, f"variable {name}: left out, because the platform sets it or can't pass it"
                )
        elif name in changed:
            # The platform's own variable must still win over an env file.
            values |= {name: value} if value != f"${{{name}}}" or one.env_files else {}
        elif reference := service.secrets.reference(name, value):
            values[name] = reference
        elif name in one.own:
            values[name] = re.sub(r"\$(?=\{[A-Za-z_]\w*(\}|:?[-+?]))", "$$", value)
    return {"environment": values, "env_file": [os.path.relpath(file, folder) for file in one.env_files]}


def _files(one: Container, service: Service, folder: Path, project: Project) -> dict[str, Any]:
    found = service.mounts[one.name] = mounts(one, service.folders, project)
    files = {target: os.path.relpath(file, folder) for target, file in found.files.items()}
    return {"volumes": found.volumes, "writable": found.writable, "files": files}


def _add_part(service: Service, one: Container, keys: dict[str, Any], project: Project) -> None:
    """Add a part with the keys that differ from those that it inherits."""
    main = service.entries[service.name]
    main["files"] = keys.pop("files") | main["files"]
    if further := sorted(main["environment"].keys() - keys["environment"].keys()):
        project.note(one.name, f"it now also has these variables of {service.name}: {', '.join(further)}")
    keys["environment"] = {
        name: text for name, text in keys["environment"].items() if main["environment"].get(name) != text
    }
    part: dict[str, Any] = {"part_of": service.name}
    for key in dict.fromkeys([*keys, "limits", "logging"]):
        value, of_main = keys.get(key, {}), main.get(key) if key in INHERITED else None
        if value != of_main and (value or of_main or key == "entrypoint"):
            part[key] = value
    if "entrypoint" in main and "entrypoint" not in keys:
        part["entrypoint"] = None
    if any(":rw" in text for text in keys["volumes"]):
        part["same_user"] = True
    end = label(one.name.removeprefix(service.members[0].name), "part", 25 - len(service.name))
    name = next(
        name
        for name in (f"{service.name}-{end}", f"{service.name}-{len(service.entries)}")
        if name not in service.entries
    )
    service.entries[name] = part


def _add_servers(service: Service, names: Mapping[str, str], migrate: list[str] | None) -> None:
    """Add the keys for what a service used."""
    main = service.entries[service.name]
    service.open += [
        f"it needs {one.program}, which the platform lacks: run that elsewhere, and add it to `connects`"
        for one in service.servers.values()
        if one.kind == LACKING
    ]
    if postgres := service.server(POSTGRES):
        service.databases = service.databases or [addresses.first_database(postgres)]
        first, *others = service.databases
        further = {
            "others": list(dict.fromkeys(addresses.other_name(former, first) for former in others)),
            "extensions": [EXTENSIONS[postgres.program]] if postgres.program in EXTENSIONS else [],
            "migrate": migrate,
        }
        main["database"] = {"local_port": True, "tls": False, "as_owner": True} | {
            k: v for k, v in further.items() if v
        }
    main["redis"], main["broker"] = bool(service.server(REDIS)), service.server(RABBITMQ) and "own"
    main["calls"] = [names[name] for name in service.servers if name in names]
    main["connects"], main["secrets"] = ["internet"], service.secrets.key()
    if (
        "fpm" in service.members[0].stage.base + service.members[0].image
        and "nginx" not in service.members[0].stage.text
    ):
        service.open.append("php-fpm speaks no HTTP: add NGINX to the image, or use FrankenPHP")


def _place(service: Service, serves: Web, entries: catalog.Services, hostname: str) -> dict[str, Any]:
    """Return the ports and routes of a service."""
    found = catalog.place(service.name, entries, hostname)
    found |= {} if found["routes"] == ["/"] else {"strip_prefix": True}
    ports = {"port": found.pop("port"), "container_port": serves.port}
    if serves.rank is None:
        return ports
    if not hostname and (serves.hostnames or serves.paths):
        found = ({"hostnames": serves.hostnames} if serves.hostnames else {}) | {
            "routes": serves.paths or ["/"]
        }
    elif found["routes"] != ["/"]:
        service.open.append(
            f"it is at the path {found['routes'][0]}, as another service has /. Most programs need `hostnames`"
        )
    return ports | found


def _check_servers(services: Sequence[Service], found: Mapping[str, Container], project: Project) -> None:
    """Say which servers nobody seems to use, and which files a proxy had."""
    for server in found.values():
        if server.kind in addresses.OF_PLATFORM and not any(server.name in one.servers for one in services):
            project.note(
                server.name,
                "no variable and no depends_on names it, so no service gets it, and its data stays",
            )
        sources = (
            {mount.source for mount in server.keys.get("volumes", {}).values()}
            if server.kind == PROXY
            else set()
        )
        for service in services:
            for target, mount in project.services[service.members[0].name].get("volumes", {}).items():
                if mount.source and mount.source in sources:
                    service.open.append(
                        f"{server.name} had the files in {target}. To serve them, add  uploads: {{/PATH/: {target}}}"
                    )


def _check_shared(services: Iterable[Service], project: Project) -> None:
    """Say what several services had in common, and now have each for itself."""
    users: dict[str, str] = {}
    for service in services:
        used = [f"the database {name}" for name in service.databases]
        used += [
            f"the data of {one.name}" for one in service.servers.values() if one.kind in (REDIS, RABBITMQ)
        ]
        given = (project.services[one.name].get("volumes", {}) for one in service.members)
        data = {target for found in service.mounts.values() for target in found.data}
        used += [
            f"the volume {one.source}"
            for volumes in given
            for target, one in volumes.items()
            if target in data and one.source
        ]
        for what in dict.fromkeys(used):
            if (other := users.setdefault(what, service.name)) != service.name:
                service.open.append(
                    f"it shared {what} with {other}, but now has its own: only parts of one service can share"
                )
        if sum(one.kind == REDIS for one in service.servers.values()) > 1:
            service.open.append("its Redis servers are now one: give each use a database number of its own")
