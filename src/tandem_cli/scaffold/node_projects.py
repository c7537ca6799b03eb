"""Read a project for Node.js: its Procfile or its start script becomes the command of a service."""

from __future__ import annotations

import json
import os
import re
import shlex
from pathlib import Path
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.builds.inputs import reader
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.runtimes import DEBIAN
from ansible_collections.tandem.platform.plugins.plugin_utils.projects import asked_versions
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.layout import NODE_LOCKS, OTHER_LOCKS
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.texts import read_text

from tandem_cli.scaffold.application import Application, NotReady, label, source_files, source_text
from tandem_cli.scaffold.processes import Processes, command_of, one_command, read_processes

MAINS = ("server.js", "index.js", "app.js")
DATABASE = re.compile(r'"(pg|postgres|knex|sequelize|typeorm|@prisma/client)"|DATABASE_URL')
REDIS = re.compile(r'"(bull|bullmq|connect-redis|ioredis|redis)":|REDIS_URL')
HEALTH = re.compile(r"""\b(?:app|fastify|server)\.get\(\s*["'`](/(?:health[\w/-]*|up))["'`]""")
# They serve pages while people write them.
DEVELOPMENT = {"astro", "ng", "parcel", "react-scripts", "vite", "vue-cli-service", "webpack"}


def read_node(folder: Path) -> Application:
    """Return a project for Node.js; a member of a workspace is installed with all of it. Raises `NotReady`."""
    package = read_json(folder / "package.json")
    root = folder if package_manager(folder) else workspace(folder) or folder
    require_lock(root)
    name = label(str(package.get("name") or folder.resolve().name).rpartition("/")[2], "app")
    scripts = scripts_of(package)
    mains = [file for file in (package.get("main"), *MAINS) if file and (folder / file).exists()]
    # Without a script, `npm start` runs server.js.
    starts = [f"npm run {one}" for one in ("start:prod", "start") if one in scripts] + [
        f"node {one}" for one in mains
    ]
    processes = read_processes(
        folder, next(iter(starts), ""), {"start": next(iter(starts[-1:]), ""), **scripts}
    )
    if "build" in scripts and (not processes.web or processes.web.split()[0] in DEVELOPMENT):
        return Application(name, folder, {"static": True}, is_web=False)
    if not processes.web:
        raise NotReady(f"Write a script `start` into {folder}/package.json, or a Procfile: it has no program")
    text = source_text([*source_files(folder), folder / "package.json"])
    keys = {"node": version(folder), **process_keys(processes, text, Path(os.path.relpath(folder, root)))}
    if processes.build:
        own = [[package_manager(root), "run", "build"]] if "build" in scripts else []
        keys["build"] = keys.get("build", {}) | {
            "commands": [*own, *(one_command([one]) for one in processes.build)]
        }
    if (folder / ".env.production").is_file():
        keys["env_file"] = folder / ".env.production"
    program = keys["command"][0]
    is_for_development = program in package.get("devDependencies", {})
    undecided = [
        f"releases are without devDependencies: write a command without {program}"
    ] * is_for_development
    return Application(name, root, keys, text, parts=processes.parts(), open=undecided)


def process_keys(processes: Processes, text: str, place: Path) -> dict[str, Any]:
    """Return the keys for a project's processes. `text`: its source code; `place`: its folder in the workspace."""
    environment, words = command_of(processes.web)
    keys: dict[str, Any] = {"working_dir": place.as_posix()} if place.parts else {}
    keys["command"] = words
    if words[:2] == ["next", "start"]:
        # Otherwise it lists the host's addresses, which the sandbox does not allow.
        words += [] if {"-H", "--hostname"} & set(words) else ["--hostname", "127.0.0.1"]
        keys["writable"] = [(place / ".next/cache").as_posix()]
        keys["build"] = {"network": True} if "next/font/google" in text else {}
        keys["build"]["environment"] = {"NEXT_TELEMETRY_DISABLED": "1"}
    if (page := HEALTH.search(text)) and "health/ready" not in text:
        keys["health"] = page[1]
    if DATABASE.search(text) or processes.release:
        migrate = {"migrate": one_command(processes.release)} if processes.release else {}
        keys["database"] = {"local_port": True, **migrate}
    if REDIS.search(text):
        keys["redis"] = True
    return keys | {"environment": {"NODE_ENV": "production", **environment}}


def read_json(file: Path) -> dict[str, Any]:
    """Return the content of a file of npm. Raises `NotReady`."""
    try:
        found = json.loads(read_text(file))
    except ValueError as error:
        raise NotReady(f"Correct {file}: {error}") from None
    if not isinstance(found, dict):
        raise NotReady(f"Correct {file}: it has no object")
    return found


def scripts_of(package: dict[str, Any]) -> dict[str, str]:
    """Return the scripts of a package.json."""
    return {name: line for name, line in (package.get("scripts") or {}).items() if isinstance(line, str)}


def version(folder: Path) -> int:
    """Return the major version of Node.js that a project asks for, or else Debian's."""
    asked = asked_versions.node(reader(folder))
    return int(asked.version if asked else DEBIAN["node"])


def package_manager(folder: Path) -> str:
    """Return npm or pnpm, by the lock in a folder; empty if it has none of them."""
    found: list[str] = [tool for name, tool in NODE_LOCKS.items() if (folder / name).exists()]
    is_named = '"pnpm@' in read_text(folder / "package.json")
    return found[-1 if is_named else 0] if found else ""


def require_lock(folder: Path) -> None:
    """Raise `NotReady` if a project has no lock of npm or pnpm."""
    if package_manager(folder):
        return
    for name, tool in OTHER_LOCKS.items():
        if (folder / name).exists():
            raise NotReady(
                f"Deploy it as an image, with  --app {folder}/Dockerfile  (docs/how-to/images.md): {tool} has locked "
                "it, and without an image only the locks of npm and pnpm are installed"
            )
    command = ["npm", "install", "--package-lock-only", "--prefix", str(folder)]
    if (folder / "npm-shrinkwrap.json").exists():
        command = ["mv", str(folder / "npm-shrinkwrap.json"), str(folder / "package-lock.json")]
    elif (folder / "pnpm-workspace.yaml").exists():
        command = ["pnpm", "install", "--lockfile-only", "--dir", str(folder)]
    raise NotReady(f"Create the lock of its packages: {shlex.join(command)}")


def workspace(folder: Path) -> Path | None:
    """Return the folder above a project that is the root of its workspace."""
    for above in folder.resolve().parents:
        package = read_text(above / "package.json")
        if '"workspaces"' in package or (above / "pnpm-workspace.yaml").exists():
            return above
    return None
