# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The types of single values in a catalog entry: what each may be, and how it is refused."""

from __future__ import annotations

import json
import re
import shlex
from typing import Annotated, Any

from pydantic import AfterValidator, BeforeValidator, ValidationInfo

from .. import names
from ..schema import as_list, wrong
from . import cron, schedules

# First parts of paths below a route that users never reach; the router's configuration has the same (role haproxy).
NOT_PUBLIC = frozenset({"health", "internal", "metrics"})
DEFAULT_HEALTH = "/health/ready"
TCP = "tcp"  # instead of the path: an instance is healthy if it accepts connections
HIGHEST_PORT, LOWEST_PORT = 65535, 1024
RESTART = re.compile(r"no|always|unless-stopped|on-failure(:[1-9]\d*)?")
# The end of a volume whose folder is backed up.
BACKED_UP = ",backup"


def _size(value: str) -> str:
    if not re.fullmatch(r"[1-9]\d*[KMGkmg]", value):
        raise wrong(f"{value!r} is not a size", "write a number with K, M or G, as in 256M")
    return value.upper()


def _share(value: str) -> str:
    if not re.fullmatch(r"[1-9]\d*%", value):
        raise wrong(f"{value!r} is not a share of one processor", "write a percentage, as in 50% or 200%")
    return value


def _restart(value: Any) -> Any:
    # YAML reads a bare `no` as false.
    if value is False:
        return "no"
    if isinstance(value, str) and not RESTART.fullmatch(value):
        raise wrong(
            f"{value!r} is not a restart policy",
            "write no, on-failure, on-failure:N, always or unless-stopped",
        )
    return value


def _route(value: str) -> str:
    parts = value.split("/")
    if not value.startswith("/") or not names.ROUTE.fullmatch(value) or ".." in parts or "." in parts:
        raise wrong(
            f"{value!r} is not a path", 'write "/users/" for all below it, or "/cart" for it and all below it'
        )
    if value.startswith("/.well-known/tandem") or f"{value}/".startswith("/static/"):
        raise wrong(f"{value!r} is reserved for the platform", "choose another path")
    if not NOT_PUBLIC.isdisjoint(parts):
        raise wrong(
            f"{value!r} is never public: the edges answer 404 to {', '.join(sorted(NOT_PUBLIC))} below a route",
            "choose another path",
        )
    return value


def _health(value: str) -> str:
    if value == TCP:
        return value
    if not value.startswith("/") or not names.ROUTE.fullmatch(value):
        raise wrong(
            f"{value!r} is not a path", f'write a path without query, as in "{DEFAULT_HEALTH}", or tcp'
        )
    return value


def _wsgi(value: str) -> str:
    if not names.WSGI.fullmatch(value):
        raise wrong(f"{value!r} is not a WSGI application", "write module:attribute, as in users.wsgi:app")
    return value


def inner_path(value: str) -> str:
    """Accept a path in the folder of an app, and return it without `./` and a slash at its end."""
    path = value.removeprefix("./").removesuffix("/")
    if not all(re.fullmatch(r"[\w.@+-]+", part) and part.strip(".") for part in path.split("/")):
        raise wrong(
            f"{value!r} is not a path in the app's folder",
            "write it from there, without .. and spaces: data/media",
        )
    return path


def _volume(value: str) -> str:
    source, _, rest = value.partition(":")
    target, _, mode = rest.partition(":")
    mode, _, option = mode.partition(",")
    sound = option in {"", "backup"} and source.startswith("/") and target not in ("", "ro", "rw")
    sound = sound and all(".." not in path.split("/") for path in (source, target))
    if not sound or mode not in {"", "ro", "rw"} or re.search(r"[\s%\\\"']", value):
        raise wrong(
            f"{value!r} is not a volume",
            'write "/host/path:/path", or "/host/path:media" for a folder of the app; the first path is absolute. '
            'Both are without spaces, with ":ro", ":rw" or ":rw,backup" after them',
        )
    if not target.startswith("/"):
        target = inner_path(target)
    return f"{source}:{target}:{mode or 'rw'}{BACKED_UP if option else ''}"


def _command(value: list[str]) -> list[str]:
    if not value or not value[0]:
        raise wrong(
            "the command is empty", "write a list: a console script of the app (or absolute path), arguments"
        )
    return value


PORT = re.compile(r"\$PORT\b|\$\{PORT:?-[^}]*\}")
CONTINUED_LINE = re.compile(r"\\\r?\n")


def _words(value: Any) -> Any:
    """Refuse a command as one text, as Compose has it, with its list."""
    if isinstance(value, str):
        try:
            words = shlex.split(PORT.sub("${PORT}", CONTINUED_LINE.sub("", value)))
            listed = json.dumps(words, ensure_ascii=False)
        except ValueError:
            listed = "[program, argument]"
        raise wrong(f"{value!r} is not a list", f"write a list, as in {listed}")
    return value


def _env_file(value: Any) -> Any:
    """Refuse Compose's mapping with a path."""
    if isinstance(value, dict) and isinstance(value.get("path"), str):
        raise wrong("is a mapping", f'write the path alone, as in "{value["path"]}"')
    return value


def _relative_or_absolute(value: str) -> str:
    if not value.strip():
        raise wrong("the path is empty", "write a path that starts in platform_project_dir")
    return value


def _package(value: str) -> str:
    # apt takes a name with - or + at its end as an order to remove or install it.
    if not names.DEBIAN_PACKAGE.fullmatch(value) or value.endswith("-"):
        raise wrong(
            f"{value!r} is not the name of a Debian package", "write the name only, as in [nodejs, ffmpeg]"
        )
    return value


def _variable(name: str) -> str:
    if not names.ENVIRONMENT_NAME.fullmatch(name):
        raise wrong(f"{name!r} is not a variable's name", "use letters, digits and _, not a digit first")
    return name


def _text(value: Any) -> Any:
    """Turn numbers and booleans into the text that a process sees; never repeat a value, it may be a secret."""
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, int | float):
        return str(value)
    if value is None:
        raise wrong(
            "has no value", 'write "" for an empty value, and quotes around a value that begins with # or &'
        )
    if not isinstance(value, str):
        raise wrong("is neither text, number nor boolean", "write one value; quote it where YAML needs it")
    if "\0" in value:
        raise wrong("contains the character NUL, which no process can get", "remove it, or use a volume")
    return value


def _variables(value: Any) -> Any:
    """Refuse other forms without repeating them: they may contain secrets."""
    if not isinstance(value, dict):
        raise wrong(
            "is not a mapping", "write a mapping, as in {LOG_LEVEL: info}, also where Compose has a list"
        )
    return value


def _schedule(value: str) -> str:
    if calendar := cron.as_calendar(value):
        raise wrong(
            f"{value!r} is written as for cron",
            f'write it as systemd does, as in "{calendar}", in UTC or with a time zone at its end',
        )
    if not schedules.CHARACTERS.fullmatch(value.strip()):
        raise wrong(f"{value!r} is not a schedule", 'write it as systemd does, as in "*-*-* 09:00:00"')
    return value.strip()


Size = Annotated[str, AfterValidator(_size)]
Share = Annotated[str, AfterValidator(_share)]
Route = Annotated[str, AfterValidator(_route)]
Volume = Annotated[str, AfterValidator(_volume)]
Package = Annotated[str, AfterValidator(_package)]
Environment = Annotated[
    dict[Annotated[str, AfterValidator(_variable)], Annotated[str, BeforeValidator(_text)]],
    BeforeValidator(_variables),
]
Command = Annotated[list[str], BeforeValidator(_words), AfterValidator(_command)]
EnvFiles = Annotated[list[Annotated[str, BeforeValidator(_env_file)]], BeforeValidator(as_list)]
Seconds = Annotated[int, BeforeValidator(schedules.seconds)]
ProjectPath = Annotated[str, AfterValidator(_relative_or_absolute)]
Restart = Annotated[str, BeforeValidator(_restart)]
Health = Annotated[str, AfterValidator(_health)]
Wsgi = Annotated[str, AfterValidator(_wsgi)]
Schedule = Annotated[str, AfterValidator(_schedule)]


def _dns_name(value: str, info: ValidationInfo) -> str:
    value = names.ascii_name(value)
    if value.startswith(names.WILDCARD) and info.field_name != "hostnames":
        raise wrong(f"{value!r} is a wildcard", "only the hostnames of a service can have wildcards")
    if not names.is_dns_name(value.removeprefix(names.WILDCARD)):
        raise wrong(
            f"{value!r} is not a DNS name", "write a lower-case name with a dot, as in shop.example.org"
        )
    return value


DnsName = Annotated[str, AfterValidator(_dns_name)]
