"""Name each sign of a project that no step has used: as a note if it is known to be harmless, otherwise as a TODO."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import partial

from tandem_cli.scaffold.compose import coolify
from tandem_cli.scaffold.compose.containers import APP, Containers
from tandem_cli.scaffold.compose.reading import UNSET, Project
from tandem_cli.scaffold.signs import Place, Remark

UNKNOWN = "!not translated: check that the service works without it"
# What users are told, with the patterns for the beginning of a place whose keys are joined with dots.
# The first one that matches counts. A text that begins with ! is a TODO.
OF_APPLICATIONS = {
    "only for other tools": r"(.*\.)?x-|exclude_from_hc$",
    "a service is checked at its port, and a worker is healthy while it runs": r"healthcheck\.test$",
    "the platform has its own times": r"(healthcheck\.(interval|timeout|retries|start_\w+|disable)|stop_\w+)$",
    "users come through the edges": r"ports\.((\S*:)?(443|5005|9229)(/\w+)?|.*\.(mode|name|app_protocol))$",
    "!closed: users reach only one port of a service, by HTTP": r"ports\.",
    "services reach what `calls`, `database` and `connects` name": r"(expose|depends_on|networks)\.",
    "the edges have their own settings": r"(deploy\.)?labels\.traefik\.(docker\.|swarm\.|constraint"
    r"|http\.(middlewares\.|routers\.[^.]+\.(tls|priority)))",
    "!no proxy and no scheduler reads labels here": r"(deploy\.)?labels\.(traefik|caddy|swag|ofelia|chadburn)",
    "the platform has no labels": r"(deploy\.|build\.)?labels\.|annotations",
    "a service has a user of its own, no capabilities and a read-only system": r"(user|group_add|read_only"
    r"|cap_drop|security_opt|init|(secrets|configs|volumes)\..*\.(uid|gid|mode))$",
    "!a service has no privileges on its host: check that it works without them": r"privileged|cap_add|devices"
    r"|gpus|runtime|sysctls|(pid|ipc)$|deploy\.resources\.reservations\.devices",
    "!a service has the network and the names of its host": r"network_mode|extra_hosts|dns",
    "!commands start in the image's WORKDIR: check that this is the same folder": r"working_dir",
    "not needed here": r"(platform|pull_policy|tty|stdin_open|build\.(cache_\w+|platforms|tags|pull))$|develop\."
    r"|volumes\..*\.([zZ]|cached|delegated|consistency|nocopy|is_?[dD]irectory|create_host_path|size)$",
    "the platform places, limits, logs and restarts processes by its own keys": r"ulimits|shm_size|mem(_|swap)"
    r"|cpu|oom_|pids_|logging\.|deploy\.(resources|mode|placement|(update|rollback)_config|restart_policy)",
}
OF_REPLACED = {
    "!these scripts do not run. Unless you move the data, add them to database.init": r"volumes.*initdb",
    "!the edges have no such rules": r"configuration\.(rewrite|redir|uri|sub_filter|limit_(req|conn|except))$",
    "not taken over": "",
}
OF_PROJECT = {
    "only for anchors or other tools": r"(.*\.)?x-",
    "!the volume is now a folder of each host. For a share or a disk, mount that there": r"volumes.*\.driver",
    "not needed here": r"networks\.|volumes\..*\.(external|name|labels)|\.env\.COMPOSE_(?!ENV_FILES)"
    r"|(secrets|configs)\..*\.(file|environment|content|external|name)$",
}


def remarks(project: Project, found: Containers) -> list[Remark]:
    """Return all that the user has to know. The place of each remark has only the container that it is about."""
    signs = project.signs
    for name, profile in project.inactive.items():
        signs.note(f"left out: it needs --profile {profile}", "services", name, "")
    # Names alone say nothing that the services do not say.
    for key in ("version", "name", "volumes", "networks", "secrets", "configs"):
        for place in ((key,), *((key, name) for name in signs.names(key))):
            signs.use(*place)
            if signs.get(*place, "driver") == "local":
                signs.use(*place, "driver")
    result = []
    for (text, is_todo, place), left in signs.remarks(partial(_explain, found)).items():
        said = f"{_listed(left)}: {text}" if left else UNSET.sub(r"${\1}", text)
        result.append(Remark(said, is_todo, place[1:2] or place))
    return [*result, *_unset(project, found)]


def _explain(found: Containers, place: Place) -> Remark:
    """Return why a sign is not used."""
    about, table = place[:0], OF_PROJECT
    if place[0] == "services":
        about = place[:2]
        table = OF_APPLICATIONS if place[1] in found and found[place[1]].kind == APP else OF_REPLACED
    reason = next((text for text, start in table.items() if re.match(start, ".".join(_keys(place)))), UNKNOWN)
    return Remark(reason.removeprefix("!"), reason.startswith("!"), about)


def _keys(place: Place) -> Place:
    """Return the place of a sign within its service, if it is in one."""
    return tuple(filter(None, place[2:])) if place[0] == "services" else place


def _listed(places: list[Place]) -> str:
    """Return places in short, as in `healthcheck (interval, retries), tty`."""
    groups: dict[str, list[str]] = {}
    for first, *rest in filter(None, map(_keys, places)):
        groups.setdefault(first, []).append(".".join(rest))
    return ", ".join(f"{key} ({', '.join(inner)})" if any(inner) else key for key, inner in groups.items())


def _unset(project: Project, found: Containers) -> Iterator[Remark]:
    """Yield what to do about variables without a value. In a template for Coolify, most of them are optional."""
    apps = {("services", name) for name, one in found.items() if one.kind == APP}
    names = {name: None for name, place in project.unset if place[:2] in apps and "healthcheck" not in place}
    needed = [it for it in names if not project.template or it in project.required or coolify.site(it)]
    step = "If a value is needed, set it in .env, remove these entries, and write them again"
    for listed in filter(None, (needed, [name for name in names if name not in needed])):
        yield Remark(f"not set, and so empty: {', '.join(listed)}. {step}", listed is needed)
