"""Make the entries of the catalog from the containers of a project."""

from __future__ import annotations

import re

from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.parts import INHERITED

from tandem_cli.scaffold.catalog import Platform, part_name
from tandem_cli.scaffold.compose import addresses, checks, mounts, placing, processes, variables
from tandem_cli.scaffold.compose.containers import POSTGRES, RABBITMQ, REDIS, SITE, Container, containers
from tandem_cli.scaffold.compose.reading import Project
from tandem_cli.scaffold.compose.routes import routes
from tandem_cli.scaffold.compose.secrets import IN_VALUE, is_secret
from tandem_cli.scaffold.compose.services import Service, grouped, is_once
from tandem_cli.scaffold.compose.syntax import ComposeError
from tandem_cli.scaffold.compose.variables import Surroundings
from tandem_cli.scaffold.signs import Entry

EXTENSIONS = {"pgvector": "vector", "postgis": "postgis"}  # by image
POOL = 16  # connections; an instance gets as many requests at a time
SHORTEST_SECRET = 8  # characters; a shorter one can be in a command by chance


def translate(project: Project, platform: Platform, hostname: str) -> Surroundings:
    """Return the services of a project, and record in its signs what is left out. Raises `ComposeError`.

    `hostname`: for the first public service.
    """
    found = containers(project)
    if not (services := grouped(found, routes(found), platform)):
        others = ", ".join(f"{one.name} ({one.program})" for one in found.values())
        raise ComposeError(f"it has no application, only {others}. Next: for a static site, use --app FOLDER")
    # The entries of an earlier run take neither ports nor routes away.
    own = {service.name for service in services}
    known = {key: entry for key, entry in platform.services.items() if entry.get("part_of", key) not in own}
    platform = platform._replace(services=known)
    for service in services:
        main = service.main
        for key, value in processes.source(main, found, platform.folder).items():
            service.entry.set(key, value, f"of {main.name}")
        if main.kind != SITE:
            service.entry.set("hosts", "app", "all hosts for services")
        if main.context or main.kind == SITE:
            service.entry.set("strict_files", True, "releases are without the platform's files")
    around = Surroundings(found, services, placing.place(services, platform, hostname), platform.folder)
    for service in services:
        if service.main.kind != SITE:
            _fill(service, around)
    checks.check(found, services, platform)
    return around


def _fill(service: Service, around: Surroundings) -> None:
    """Write the entries of a service and its parts."""
    (first, *others), migrate = service.members, None
    shared = _process(first, service, service.entry, around)
    for one in others:
        entry, is_single = Entry(), is_once(one, around.found)
        if not (is_single or one.command or one.get("restart")) and first.command and first.get("restart"):
            one.todo("left out: it has no command and no `restart`. If it is a worker, add a part")
            continue
        own = _process(one, service, entry, around)
        entry.keys["environment"] = {name: value for name, value in own.items() if shared.get(name) != value}
        if further := sorted(shared.keys() - own.keys()):
            one.note(f"it now also has these variables of {service.name}: {', '.join(further)}")
        words = [*entry.keys.get("entrypoint", ()), *entry.keys.get("command", ())]
        if not is_single:
            _add_part(service, one, entry)
        elif words and not migrate and service.server(POSTGRES):
            migrate = words, f"the container {one.name}, but without the image's entrypoint"
            if lost := ", ".join(entry.keys["environment"]):
                one.todo(f"as database.migrate, it has the variables of {service.name}, not its own {lost}")
        else:
            one.todo(f"left out: it ran once. If needed: tandem run {service.name} {' '.join(words)[:200]}")
    _add_servers(service, migrate)


def _process(one: Container, service: Service, entry: Entry, around: Surroundings) -> dict[str, str]:
    """Set the keys that a service and a part can have, and return the variables."""
    for key in ("entrypoint", "command"):
        if (words := one.take(key)) or (words is not None and one.get("command")):
            entry.set(key, [_without_secrets(around.filled(word, one, key), one) for word in words], key)
    processes.translate(one, service.port_of(one), entry)
    variables.translate(one, service, entry, around)
    mounts.translate(one, service.storage, entry, around.folder)
    return dict(entry.keys.get("environment", {}))


def _without_secrets(word: str, one: Container) -> str:
    """Return a word of a command with references in the place of passwords, which become variables."""
    for name, value in one.project.variables.items():
        is_hidden = one.project.has_generated(value) or (is_secret(name, value) and "PWD" not in name)
        if is_hidden and len(value) >= SHORTEST_SECRET and value in word:
            word, one.variables[name] = word.replace(value, f"${{{name}}}"), value
            say = one.note if re.search(r"sh -\w*c ", one.command) else one.todo
            say(f"its command had the value of {name}, and now has the name, which only a shell replaces")
    if IN_VALUE.search(re.sub(r"\$\{?\w+\}?", "", word)):
        one.todo("its command seems to have a password, which the catalog now shows: move that to a secret")
    return word


def _add_part(service: Service, one: Container, entry: Entry) -> None:
    """Add a part with the keys that differ from those that it inherits."""
    main, part = service.entry, Entry(sources=entry.sources)
    if files := entry.keys.pop("files", {}):
        main.set("files", files | main.keys.get("files", {}), entry.sources["files"])
    part.set("part_of", service.name, f"{one.name} has the same image")
    inherited = {key: main.keys[key] for key in INHERITED if key in main.keys.keys() - {"hosts", "image"}}
    empty = {key: None if key == "entrypoint" else type(value)() for key, value in inherited.items()}
    for key, value in (empty | entry.keys).items():
        if value != inherited.get(key) and (value or key in inherited or key == "entrypoint"):
            part.set(key, value, entry.sources.get(key, "" if value else f"not that of {service.name}"))
    if any(":rw" in text for text in entry.keys.get("volumes", ())):
        part.set("same_user", True, "both write to volumes")
    service.parts[part_name(service.name, one.name.removeprefix(service.main.name), service.parts)] = part


def _add_servers(service: Service, migrate: tuple[list[str], str] | None) -> None:
    """Add the keys for what a service used."""
    entry, first = service.entry, service.main
    if postgres := service.server(POSTGRES):
        if not service.databases:
            service.databases.append((postgres, name := addresses.settings(postgres)["name"]))
            first.todo(f"no variable names its database, so the move takes {name}: check that it used that")
        entry.set("database", {"local_port": True, "tls": False, "as_owner": True}, f"for {postgres.name}")
        entry.set("database.pool", POOL, "the most connections of an instance")
        own, *others = (name for _, name in service.databases)
        if others := list(dict.fromkeys(addresses.other_name(name, own) for name in others)):
            entry.set("database.others", others, "its variables name them")
        if postgres.program in EXTENSIONS:
            entry.set("database.extensions", [EXTENSIONS[postgres.program]], f"the image of {postgres.name}")
        if migrate:
            entry.set("database.migrate", *migrate)
    for key, value, kind in (("redis", True, REDIS), ("broker", "own", RABBITMQ)):
        if server := service.server(kind):
            entry.set(key, value, f"for {server.name}")
    networks = [name for one in service.members for name in one.names("networks") or ["default"]]
    if any(first.project.signs.get("networks", name, "internal") != "true" for name in networks):
        entry.set("connects", ["internet"], "as containers can")
    if service.secrets.values:
        entry.set("secrets", service.secrets.key(), "its passwords")
