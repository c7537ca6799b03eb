"""Write the entries of an application for a catalog: with a name, a port and a route that no other service has."""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from tandem_cli.scaffold import catalog
from tandem_cli.scaffold.application import label
from tandem_cli.scaffold.apps.application import PUBLIC_NAME, SERVICE, Application
from tandem_cli.scaffold.signs import Entry

LONGEST_PART = 26  # characters of a name


def is_known(app: Application, services: catalog.Services, folder: Path) -> bool:
    """Return whether a catalog has an application. `folder`: where its relative paths start."""
    known = ((entry.get(app.source), entry.get("working_dir")) for entry in services.values())
    return (os.path.relpath(app.path, folder), app.get("working_dir")) in known


def new_entry(
    app: Application, services: catalog.Services, folder: Path, public: str, hostname: str = ""
) -> str:
    """Return an application and its parts as YAML. Users reach the platform at `public`, and only it at `hostname`."""
    name, main, hostname = (
        catalog.new_name(app.name, services),
        Entry(),
        "" if hostname == public else hostname,
    )
    main.set(app.source, os.path.relpath(app.path, folder), "")
    if not app.get("static"):
        main.set("hosts", "app", "the group of hosts that run it")
    todos = _place(main, app, name, services, hostname) if app.is_web or app.get("static") else []
    main = Entry(main.keys | app.keys, main.sources | app.sources)
    main.keys |= {key: main.keys.pop(key) for key in ("secrets", "environment") if key in main.keys}
    if "env_file" in main.keys:
        main.keys["env_file"] = os.path.relpath(main.keys["env_file"], folder)
    if app.path.is_dir():
        main.set("strict_files", True, "releases are without env files and dumps")
    shared = [entry for entry in services.values() if not hostname and "hostnames" not in entry]
    for key in ("static_files", "uploads"):
        if any(entry.get(key, {}).keys() & main.keys.get(key, {}).keys() for entry in shared):
            line = f"{key}: {catalog.flow(main.keys.pop(key))}"
            todos.append(f"another service has the paths of its files: add hostnames, and  {line}")
    entries = {name: main}
    for end, part in app.parts:
        ends = [label(end, "part", LONGEST_PART - len(name) - 1), *range(2, len(services) + len(entries) + 3)]
        free = next(f"{name}-{one}" for one in ends if f"{name}-{one}" not in {*entries, *services})
        entries[free] = Entry(
            {"part_of": name, **part.keys}, {"part_of": "a further process", **part.sources}
        )
    names = {SERVICE: name, PUBLIC_NAME: hostname or public}
    entries = {
        key: Entry(filled(one.keys, names), filled(one.sources, names)) for key, one in entries.items()
    }
    return catalog.entries_text(
        entries, filled([*(one.text for one in app.remarks if one.is_todo), *todos], names)
    )


def _place(main: Entry, app: Application, name: str, services: catalog.Services, hostname: str) -> list[str]:
    """Set a port and a route that no other service has, and return the TODOs about them."""
    found = catalog.place(name, services, hostname)
    route = found["routes"][0]
    sources = {"port": "the next free one", "hostnames": "--hostname", "routes": "the first free one"}
    for key in (key for key in found if key != "port" or not app.get("static")):
        main.set(key, found[key], sources[key])
    if route == "/" or app.serves(route):
        return []
    if not app.get("static"):
        main.set("strip_prefix", True, "it receives paths without the route")
    return [
        f"its links must begin with {route}. Most projects need  hostnames: [NAME]  and  routes: [/]  instead"
    ]


def filled(value: Any, names: Mapping[str, str]) -> Any:
    """Return a value with names in the place of their marks."""
    if isinstance(value, dict):
        return {key: filled(item, names) for key, item in value.items()}
    if isinstance(value, list):
        return [filled(item, names) for item in value]
    for mark, name in names.items() if isinstance(value, str) else ():
        value = value.replace(mark, name)
    return value
