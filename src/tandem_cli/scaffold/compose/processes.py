"""Translate the keys that say how a container is built and run."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog import celery_commands

from tandem_cli.scaffold.compose.containers import SITE, Container, Containers, with_shell
from tandem_cli.scaffold.compose.secrets import is_secret
from tandem_cli.scaffold.compose.syntax import ITEM
from tandem_cli.scaffold.images import obstacles
from tandem_cli.scaffold.signs import Entry

SIZE = re.compile(r"(?i)(\d{1,15}(?:\.\d+)?) ?([kmg]?)i?b?")
UNITS = {"": 1, "k": 1024, "m": 1024**2, "g": 1024**3}
HEALTH = re.compile(
    r"(?:localhost|127\.0\.0\.1|0\.0\.0\.0)(?::(\d{1,5}))?((?:/[\w.~-]+)*/?)(?![\w./~?=&%$:-])"
)
FOLLOWS = re.compile(r"curl.* (-[a-zA-Z]*L|--location)")
SCHEDULER = re.compile(r"(^|[-_]|celery)(beat|cron|scheduler|clock)")


def source(one: Container, found: Containers, folder: Path) -> dict[str, Any]:
    """Return `image` and `build`, or the `app` of a static site. `folder`: where the paths of the catalog start."""
    if one.pages and one.kind == SITE:
        return {"app": os.path.relpath(one.pages, folder), "static": True}
    if not one.context:
        return {"image": one.image if ":" in one.image.rpartition("/")[2] else f"{one.image}:latest"}
    one = next(it for it in (one, *found.values()) if it.stage is one.stage and it.get("build") is not None)
    build: dict[str, Any] = {key: one.take("build", key, default="") for key in ("dockerfile", "target")}
    if os.path.normpath(build["dockerfile"]) == "Dockerfile":
        del build["dockerfile"]
    given = {name: one.take("build", "args", name) for name in one.names("build", "args")}
    build |= {"args": one.take("build", "args") or {}, "secrets": {}}
    for name, value in with_shell(given, one.project).items():
        if is_secret(name, value) or one.project.has_generated(value):
            one.todo(f"build.args.{name} is left out, because the image would show it: use build.secrets")
        else:
            build["args"][name] = value
    for target in one.names("build", "secrets"):
        name = one.take("build", "secrets", target, ITEM)
        file, variable = (one.project.signs.take("secrets", name, key) for key in ("file", "environment"))
        place = {"file": os.path.relpath(file, folder)} if file else {"environment": str(variable or name)}
        build["secrets"][target] = place
    context = os.path.relpath(one.context or "", folder)
    build = {key: value for key, value in build.items() if value}
    image = context if context.startswith(".") else f"./{context}"
    return {"image": image, "build": build} if build else {"image": image}


def translate(one: Container, port: int | None, entry: Entry) -> None:
    """Set the keys about the processes of a container, except its command. `port`: on which it serves."""
    count = str(one.take("scale") or one.take("deploy", "replicas", default="1"))
    restart = one.take("restart", default="")
    is_scheduler = SCHEDULER.search(one.name) or celery_commands.celery_scheduler(one.get("command") or ())
    if is_scheduler and port is None:
        entry.set("run_on", "one_host", "it seems to be a scheduler")
    else:
        if count != "1":
            entry.set("instances", int(count) if count.isdecimal() else count, "replicas, on each host")
        if restart.startswith(("no", "on-failure")):
            entry.set("restart", restart, "restart")
    if port:
        entry.set("health", *_health(one, port))
    for key, read, *place in AMOUNTS:
        if value := read(str(one.get(*place))):
            entry.set(key, value, one.project.signs.use("services", one.name, *place).rpartition(".")[2])
    for text in obstacles(one.stage, one.image):
        one.todo(text)


def checked(one: Container) -> tuple[int | None, str]:
    """Return the port and the path that the health check of a container asks for."""
    test = one.get("healthcheck", "test")
    text = " ".join(map(str, test)) if isinstance(test, list) else str(test)
    found = HEALTH.search(text)
    if not found or not (found[1] or "http://" in text):
        return None, ""
    return int(found[1] or 80), "" if FOLLOWS.search(text) or "https://" in text else found[2]


def _health(one: Container, port: int) -> tuple[str, str]:
    asked, path = checked(one)
    if asked != port:
        return "tcp", "better: a page that returns 200 when it can process requests"
    one.take("healthcheck", "test")
    if path in ("", "/"):
        return "tcp", "the page of its healthcheck may redirect, but here a page must return 200"
    return path, "healthcheck"


def size(text: Any) -> str:
    """Return an amount of bytes as the catalog writes it; empty if it is none."""
    found = SIZE.fullmatch(str(text))
    kib = int(float(found[1]) * UNITS[found[2].lower()]) // 1024 if found else 0
    return "" if not kib else f"{kib}K" if kib % 1024 else f"{kib // 1024}M"


def _share(text: str) -> str:
    share = round(float(text) * 100) if re.fullmatch(r"\d{0,3}\.?\d{1,9}", text) else 0
    return f"{share}%" if share else ""


def _count(text: str) -> int:
    return int(text) if re.fullmatch(r"\d{1,6}", text) else 0


# A key of the catalog, how its value is read, and from where. One that can't be read stays unused.
AMOUNTS: tuple[tuple[Any, ...], ...] = (
    ("limits.memory", size, "deploy", "resources", "limits", "memory"),
    ("limits.memory", size, "mem_limit"),
    ("limits.cpu", _share, "deploy", "resources", "limits", "cpus"),
    ("limits.cpu", _share, "cpus"),
    ("limits.tasks", _count, "deploy", "resources", "limits", "pids"),
    ("limits.tasks", _count, "pids_limit"),
    ("logging.max_size", size, "logging", "options", "max-size"),
    ("logging.max_file", _count, "logging", "options", "max-file"),
)
