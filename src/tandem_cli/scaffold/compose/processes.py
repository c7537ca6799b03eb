"""Translate the keys that say how a container is built and run."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.celery_commands import (
    celery_scheduler,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.compose_keys import FIXES

from tandem_cli.scaffold.compose.containers import Container
from tandem_cli.scaffold.compose.reading import Project
from tandem_cli.scaffold.compose.secrets import IN_VALUE, is_secret
from tandem_cli.scaffold.compose.syntax import expect

SIZE = re.compile(r"(?i)(\d+(?:\.\d+)?) ?([kmg]?)i?b?")
UNITS = {"": 1, "k": 1024, "m": 1024**2, "g": 1024**3}
NUMBER = re.compile(r"[1-9]\d{0,5}")
HEALTH = re.compile(r"(?:localhost|127\.0\.0\.1|0\.0\.0\.0)(?::(\d+))?(/[\w./~-]*)?(?![\w./~?=&%$-])")
SCHEDULER = re.compile(r"beat|cron|scheduler|clock")
REASONS = {
    "networks": "services reach what `calls`, `database`, `redis` and `connects` name",
    "user": "a service runs as a user of its own, for which all names of the image stand",
    "working_dir": "commands start in the image's WORKDIR",
    "labels": "the platform has no labels; of those for Traefik it reads rules and ports",
}


def source(one: Container, folder: Path, project: Project) -> dict[str, Any]:
    """Return `image` and `build`. `folder`: where the paths of the catalog start."""
    if not one.build:
        return {"image": one.image if ":" in one.image.rpartition("/")[2] else f"{one.image}:latest"}
    given = dict(one.build)
    context = os.path.relpath(given.pop("context"), folder)
    build: dict[str, Any] = {key: given.pop(key, "") for key in ("dockerfile", "target")}
    if os.path.normpath(build["dockerfile"]) == "Dockerfile":
        del build["dockerfile"]
    arguments = given.pop("args")
    build["args"] = {name: value for name, value in arguments.items() if not is_secret(name, value)}
    for name in arguments.keys() - build["args"].keys():
        project.note(
            one.name, f"build.args.{name}: left out, because the image would show it. Use build.secrets"
        )
    build["secrets"] = {}
    for target, name in given.pop("secrets", {}).items():
        found = project.secrets.get(name, {})
        if "file" in found:
            build["secrets"][target] = {"file": os.path.relpath(found["file"], folder)}
        else:
            build["secrets"][target] = {"environment": str(found.get("environment", name))}
    for key in given:
        project.note(one.name, f"build.{key}: left out, because builds have no such option")
    build = {key: value for key, value in build.items() if value}
    return {"image": context if context.startswith(".") else f"./{context}", "build": build}


def running(one: Container, port: int | None, project: Project) -> dict[str, Any]:
    """Take the keys about the processes of a container. `port`: on which it serves."""
    keys = {key: words for key in ("entrypoint", "command") if (words := one.keys.pop(key, None)) is not None}
    if any(IN_VALUE.search(word) for words in keys.values() for word in words):
        project.note(
            one.name,
            "command: it seems to have a password, which the catalog now shows. Move it to a variable",
        )
    deploy = dict(one.keys.pop("deploy", {}))
    count = one.keys.pop("scale", None) or expect(
        deploy.pop("replicas", "1"), str, f"{one.name}.deploy.replicas"
    )
    restart = one.keys.pop("restart", "")
    is_scheduler = SCHEDULER.search(one.name) or celery_scheduler(keys.get("command", ()))
    if is_scheduler and port is None:
        keys["run_on"] = "one_host"
        project.note(one.name, "it seems to be a scheduler, so only one host runs it")
    else:
        keys |= {"instances": int(count)} if NUMBER.fullmatch(count) and count != "1" else {}
        keys |= {"restart": restart} if restart.startswith(("no", "on-failure")) else {}
    if count != "1":
        project.note(one.name, f"{count} replicas: each host runs {keys.get('instances', 1)}")
    keys |= {
        "health": _health(one, port, project),
        "limits": _limits(one, deploy, project),
        "logging": _logging(one, project),
    }
    one.keys |= {f"deploy.{key}": value for key, value in deploy.items()}
    return {key: value for key, value in keys.items() if value or key == "entrypoint"}


def _health(one: Container, port: int | None, project: Project) -> str:
    test = one.keys.pop("healthcheck", {}).get("test")
    found = HEALTH.search(str(test))
    if port and found and int(found[1] or 80) == port:
        return found[2] or "/"
    if test:
        instead = (
            "an instance is healthy if it accepts connections"
            if port
            else "a worker is healthy while it runs"
        )
        project.note(
            one.name, f"healthcheck: left out, because it asks for no page of the service; {instead}"
        )
    return "tcp" if port else ""


def _size(text: Any) -> str:
    found = SIZE.fullmatch(str(text))
    kib = int(float(found[1]) * UNITS[found[2].lower()]) // 1024 if found else 0
    return "" if not kib else f"{kib}K" if kib % 1024 else f"{kib // 1024}M"


def _limits(one: Container, deploy: dict[str, Any], project: Project) -> dict[str, Any]:
    resources = dict(expect(deploy.pop("resources", None), dict, f"{one.name}.deploy.resources"))
    given = dict(expect(resources.pop("limits", None), dict, f"{one.name}.deploy.resources.limits"))
    deploy |= {f"resources.{key}": value for key, value in resources.items()}
    memory, cpus, tasks = (
        str(one.keys.pop(short, given.pop(long, "")))
        for short, long in (("mem_limit", "memory"), ("cpus", "cpus"), ("pids_limit", "pids"))
    )
    deploy |= {f"resources.limits.{key}": value for key, value in given.items()}
    share = round(float(cpus) * 100) if re.fullmatch(r"\d{0,3}\.?\d{1,9}", cpus) else 0
    found = {
        "memory": _size(memory),
        "cpu": f"{share}%" if share else "",
        "tasks": NUMBER.fullmatch(tasks) and int(tasks),
    }
    for (key, value), text in zip(found.items(), (memory, cpus, tasks), strict=True):
        if text not in ("", "0") and not value:
            project.note(one.name, f"the limit {text} of {key}: left out, because it is no amount")
    return {key: value for key, value in found.items() if value}


def _logging(one: Container, project: Project) -> dict[str, Any]:
    given = one.keys.pop("logging", {})
    options = expect(given.get("options"), dict, f"{one.name}.logging.options")
    count = str(options.get("max-file", ""))
    found = {"max_size": _size(options.get("max-size")), "max_file": NUMBER.fullmatch(count) and int(count)}
    found = {key: value for key, value in found.items() if value}
    if given.get("driver", "local") not in ("json-file", "local", "journald") or len(found) < len(options):
        project.note(one.name, "logging: only max-size and max-file are kept, because logs go to the journal")
    return found


def note_others(one: Container, project: Project) -> None:
    """Note the keys that nothing has taken."""
    for key, value in one.keys.items():
        fix = FIXES.get(key, "")
        reason = REASONS.get(key) or fix.partition("remove it: ")[2] or "the catalog has no such key"
        if value:
            project.note(one.name, f"{key}: left out, because {reason}")
