"""Write the entries of an application for a catalog: with a name, a port and a route that no other service has."""

from __future__ import annotations

import os
from collections.abc import Mapping
from typing import Any

from tandem_cli.scaffold import catalog
from tandem_cli.scaffold.apps.application import PUBLIC_NAME, SERVICE, Application
from tandem_cli.scaffold.signs import Entry
from tandem_cli.scaffold.validation import remove_refused


def is_known(app: Application, platform: catalog.Platform) -> bool:
    """Return whether the catalog has an application."""
    known = ((entry.get(app.source), entry.get("working_dir")) for entry in platform.services.values())
    return (os.path.relpath(app.path, platform.folder), app.get("working_dir")) in known


def new_entry(app: Application, platform: catalog.Platform, hostname: str = "") -> str:
    """Return an application and its parts as YAML. `hostname`: at which users reach only this application."""
    name, todos = catalog.new_name(app.name, platform.services), [it.text for it in app.remarks if it.is_todo]
    main = Entry({app.source: os.path.relpath(app.path, platform.folder)})
    if not app.get("static"):
        main.set("hosts", "app", "the group of hosts that run it")
    if app.is_web:
        main.set("port", catalog.free_port(platform.services), "the next free one")
    if app.is_web or app.get("static"):
        todos += _add_route(main, app, name, platform, hostname)
    main = Entry(main.keys | app.keys, main.sources | app.sources)
    main.keys |= {key: main.keys.pop(key) for key in ("secrets", "environment") if key in main.keys}  # last
    if "env_file" in main.keys:
        main.keys["env_file"] = os.path.relpath(main.keys["env_file"], platform.folder)
    if app.path.is_dir():
        main.set("strict_files", True, "releases are without env files and dumps")
    entries = {name: main}
    for end, part in app.parts:
        keys, sources = {"part_of": name, **part.keys}, {"part_of": "a further process", **part.sources}
        entries[catalog.part_name(name, end, {*entries, *platform.services})] = Entry(keys, sources)
    names = {SERVICE: name, PUBLIC_NAME: hostname or platform.public}
    for entry in entries.values():
        entry.keys, entry.sources = filled(entry.keys, names), filled(entry.sources, names)
    if problem := remove_refused(entries, platform, lambda _, text: todos.append(text)):
        todos.append(problem)
    return catalog.entries_text(entries, filled(todos, names))


def _add_route(main: Entry, app: Application, name: str, platform: catalog.Platform, host: str) -> list[str]:
    """Set a route that no other service has, and return the TODOs about it."""
    if host not in ("", platform.public):
        main.set("hostnames", [host], "--hostname")
    route = "/" if "hostnames" in main.keys or not catalog.has_root(platform.services) else f"/{name}/"
    main.set("routes", [route], "the first free one")
    if route == "/" or app.serves(route):
        return []
    if not app.get("static"):
        main.set("strip_prefix", True, "it receives paths without the route")
    return [f"its links must begin with {route}. Most projects need  hostnames: [NAME]  and  routes: [/]"]


def filled(value: Any, names: Mapping[str, str]) -> Any:
    """Return a value with names in the place of their marks."""
    if isinstance(value, dict):
        return {key: filled(item, names) for key, item in value.items()}
    if isinstance(value, list):
        return [filled(item, names) for item in value]
    if isinstance(value, str):
        for mark, name in names.items():
            value = value.replace(mark, name)
    return value
