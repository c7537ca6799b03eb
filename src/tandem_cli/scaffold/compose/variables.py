"""The variables of an application: new addresses, secrets, and what still points to the old server."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog import service_names

from tandem_cli.scaffold.compose import coolify, links
from tandem_cli.scaffold.compose.addresses import Addresses, instead
from tandem_cli.scaffold.compose.containers import Container, Containers
from tandem_cli.scaffold.compose.reading import UNSET, env_file
from tandem_cli.scaffold.compose.secrets import IN_VALUE, is_secret
from tandem_cli.scaffold.compose.services import Service
from tandem_cli.scaffold.compose.syntax import ITEM
from tandem_cli.scaffold.signs import Entry

REFERENCE = re.compile(r"\$(?=\{[A-Za-z_]\w*(\}|:?[-+?]))")  # in the catalog, $$ keeps it as text
OWN_LOGIN = re.compile(r"\$\{(database:\w+|REDIS_PASSWORD)\}")
PUBLIC = re.compile(
    r"(?i)ALLOWED_(HOST|ORIG)|BASE_?UR|CALLBACK|DOMAIN$|EXTERNAL|ORIGIN$|PUBLIC|REDIRECT|SITE"
)
LOCAL = re.compile(r"(\w+://)?(localhost|127\.0\.0\.1)\b[^a-z]*(/.*)?")
# An address whose host is not in DNS.
HOST = re.compile(
    r"(?:^|(?:https?|wss?|sql|gres|redis|amqp|db):)//(?:[^/\s]*@)?([a-z][\w-]*|host\.docker\.internal)(?::\d+)?(?:/|$)"
)
OF_PLATFORM = {*service_names.COMMON_NAMES - {"HOST_NAME"}, *service_names.DATABASE_NAMES}


@dataclass
class Surroundings:
    """What the variables of a project can point to. `urls`: of its sites. `folder`: where the catalog's paths start."""

    found: Containers
    services: Sequence[Service]
    urls: Mapping[str, str]
    folder: Path

    def filled(self, text: str, one: Container, name: str) -> str:
        """Return a text with Coolify's addresses. Other variables that are not set become empty, and are recorded."""

        def value(unset: re.Match[str]) -> str:
            if url := self.urls.get(coolify.site(unset[1]) or "\0"):
                return url.removeprefix("https://") if "_FQDN_" in unset[1] else url
            one.project.unset.append((unset[1], ("services", one.name, name)))
            return ""

        return UNSET.sub(value, text)


def translate(one: Container, service: Service, entry: Entry, around: Surroundings) -> None:
    """Set `environment`, `env_file` and `calls`. Of the env files, the catalog repeats only variables that change."""
    for name in one.names("environment"):
        one.take("environment", name)
        if coolify.site(name) and one.variables.get(name, "/")[:1] in "/":
            one.variables[name] = f"\0{name}\0"
    escaped = {name: REFERENCE.sub("$$", value) for name, value in one.variables.items()}
    own = Addresses(one, service, around.services, around.found, escaped)
    own.rewrite()
    _check(one, own, around)
    for name, path in service.secrets.take_files(one, own.changed).items():
        own.set(name, path, "the secret's new path")
    from_files, lost = _env_files(one, entry, around.folder), []
    port = service.port_of(one)
    for name, text in own.values.items():
        is_same = text == f"${{{name}}}" or name in service_names.PYTHON_FLAGS or (name == "PORT" and port)
        if is_same or service_names.is_of_unit(name, port) or name in OF_PLATFORM or not name.isidentifier():
            lost += [] if is_same or coolify.site(name) else [name]
        elif (new := _value(name, own, around))[1] or from_files.get(name) != one.variables[name]:
            entry.set(f"environment.{name}", *new)
    if lost:
        one.todo(f"the platform sets these variables itself, or can't pass such names: {', '.join(lost)}")
    if own.changed:
        one.note(f"these variables have new values: {', '.join(own.changed)}")
    if own.calls:
        entry.set("calls", list(dict.fromkeys(own.calls)), "its variables name them")


def _value(name: str, own: Addresses, around: Surroundings) -> tuple[str, str]:
    """Return the value of a variable for the catalog, and why it differs from the old one."""
    one, text = own.one, around.filled(own.values[name], own.one, name)
    is_generated = one.project.has_generated(text)
    if name in own.changed and not is_generated and not IN_VALUE.search(OWN_LOGIN.sub("", text)):
        return text, own.changed[name]
    if is_secret(name, old := around.filled(one.variables[name], one, name)) or is_generated:
        if name in own.changed:
            one.todo(f"{name} has a further password, so it is a secret with its old addresses: correct that")
        why = "generated, as by Coolify" if is_generated else "its value is in the secret store"
        return f"${{secret:{own.service.secrets.add(name, old)}}}", why
    unset = UNSET.findall(own.values[name])
    return text, ", ".join(f"from {it}" if coolify.site(it) else f"{it} is not set" for it in unset)


def _env_files(one: Container, entry: Entry, folder: Path) -> dict[str, str]:
    """Set `env_file`, and return the variables that the platform reads from these files."""
    files, values = [], dict[str, str]()
    for name in one.names("env_file"):
        is_required, file = one.take("env_file", name, ITEM), Path(name)
        if not file.is_file():
            (one.todo if is_required else one.note)(f"{file} does not exist: create it, and write this again")
        elif (read := env_file(file, {})).keys() & {*service_names.REDIS_NAMES, "BROKER_URL"}:
            one.note(f"the variables of {file.name} are in the entry: it would hide the platform's addresses")
        else:
            files.append(os.path.relpath(file, folder))
            values |= read
    if files:
        entry.set("env_file", files, "env_file")
    return values


def _check(one: Container, own: Addresses, around: Surroundings) -> None:
    """Name each address that is still one of the old server."""
    unknown = []
    left = [link for link in links.links(one, around.found) if link.where not in one.variables]
    for name, value in own.values.items():
        left += links.in_variable(name, re.sub(r"\$\{[\w:]+\}", "", value), around.found)
        host = HOST.search(f"//{value}" if name.upper().endswith("_HOST") else value)
        is_not_in_dns = host and host[1] != "localhost" and not links.named(host[1], around.found)
        if is_not_in_dns or (PUBLIC.search(name) and LOCAL.fullmatch(value)):
            unknown.append(name)
    if unknown:
        one.todo(f"only the old server knew the hosts in {', '.join(unknown)}: write their new addresses")
    for server in dict.fromkeys(link.server for link in left if link.server is not one):
        places = ", ".join(dict.fromkeys(link.where for link in left if link.server is server))
        step = instead(server)
        for called in (it for it in around.services if it.main is server and it.port):
            own.calls.append(called.name)
            old, new = called.entry.keys["container_port"], called.entry.keys["port"]
            step = f"only HTTP reaches it, and only its port {old}, which is now 127.0.0.2:{new}"
        own.service.servers.append(server)
        one.todo(f"the container {server.name} is still named in {places}: {step}")
