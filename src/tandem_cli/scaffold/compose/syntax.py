"""The short and long forms of a service's keys (https://compose-spec.io), each as one form that merges key by key."""

from __future__ import annotations

import re
import shlex
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any, NamedTuple, TypeVar

Value = TypeVar("Value")
FORMS: dict[Any, str] = {dict: "a mapping", list: "a list", str: "one value"}
HIGHEST_PORT = 65535
PORT = re.compile(
    r"(?:(?:(?P<address>.*):)?(?P<published>[\d-]*):)?(?P<target>\d{1,5})(?P<rest>-\d+)?(?P<protocol>/\w+)?"
)


class ComposeError(Exception):
    """A Compose file can't be read; the message has the place and the fix."""


class Port(NamedTuple):
    """A published port. `is_plain`: a single one for TCP. `is_local`: only for the own host."""

    target: int
    published: str
    is_plain: bool
    is_local: bool


class Mount(NamedTuple):
    """`source`: a path of the host, the name of a volume, or empty for an anonymous one or `tmpfs`."""

    source: Path | str
    is_read_only: bool = False
    is_in_memory: bool = False


def expect(value: Any, form: type[Value], where: str) -> Value:
    """Return a value that has this form; an empty one for null. Raises `ComposeError`."""
    if value is None:
        return form()
    if not isinstance(value, form):
        raise ComposeError(
            f"{where} is not {FORMS[form]}. Next: correct it; `docker compose config` checks the file"
        )
    return value


def texts(value: Any, where: str) -> list[str]:
    """Return a text or a list of texts as a list."""
    return [expect(item, str, where) for item in _listed(value, where)]


def _listed(value: Any, where: str) -> list[Any]:
    return [value] if isinstance(value, str) else expect(value, list, where)


def pairs(value: Any, where: str) -> dict[str, str | None]:
    """Return a mapping or a list of NAME=value; a name without a value has None."""
    if isinstance(value, dict):
        return {
            name: item if item is None else expect(item, str, f"{where}.{name}")
            for name, item in value.items()
        }
    split = (expect(item, str, where).partition("=") for item in expect(value, list, where))
    return {name: text if sign else None for name, sign, text in split}


def _named(value: Any, where: str) -> dict[str, dict[str, Any]]:
    if isinstance(value, dict):
        return {name: expect(item, dict, f"{where}.{name}") for name, item in value.items()}
    return {name: {} for name in texts(value, where)}


def _words(value: Any, where: str) -> list[str] | None:
    if not isinstance(value, str):
        return None if value is None else texts(value, where)
    try:
        return shlex.split(value)
    except ValueError as error:
        raise ComposeError(f"{where}: {error}. Next: write it as a list") from None


def _ports(value: Any, where: str) -> dict[str, Port]:
    found = {}
    for item in expect(value, list, where):
        text = item
        if isinstance(item, dict):
            text = "{host_ip}:{published}:{target}/{protocol}".format_map(
                {"host_ip": "", "published": "", "target": "", "protocol": "tcp"} | item
            )
        parts = PORT.fullmatch(expect(text, str, where))
        if not parts or not 0 < int(parts["target"]) <= HIGHEST_PORT:
            raise ComposeError(
                f"{where}: {text!r} is not a port. Next: correct it, or set its variables in .env"
            )
        is_plain = not parts["rest"] and parts["protocol"] in (None, "/tcp")
        is_local = (parts["address"] or "").startswith(("127.", "[::1]", "::1"))
        found[text.lstrip(":")] = Port(int(parts["target"]), parts["published"] or "", is_plain, is_local)
    return found


def path(text: str, folder: Path) -> Path:
    """Return a path of the host that can be relative to a folder."""
    return Path.home() / text[2:] if text[:2] in ("~", "~/") else folder / text


def _volumes(value: Any, where: str, folder: Path) -> dict[str, Mount]:
    found = {}
    for item in expect(value, list, where):
        if isinstance(item, dict):
            kind, source, target = (expect(item.get(key), str, where) for key in ("type", "source", "target"))
            is_read_only = item.get("read_only") == "true"
        else:
            parts = expect(item, str, where).split(":")
            source, target, options = ["", *parts, ""] if len(parts) == 1 else [*parts, ""][:3]
            kind, is_read_only = (
                "bind" if source.startswith((".", "/", "~")) else "volume",
                "ro" in options.split(","),
            )
        place = path(source, folder) if kind == "bind" else source
        found[target.rstrip("/")] = Mount(place, is_read_only, kind == "tmpfs")
    return found


def _env_files(value: Any, where: str, folder: Path) -> dict[Path, bool]:
    """Return whether each file is required."""
    items = [item if isinstance(item, dict) else {"path": item} for item in _listed(value, where)]
    return {
        path(expect(item.get("path"), str, where), folder): item.get("required") != "false" for item in items
    }


def _granted(value: Any, where: str) -> dict[str, str]:
    """Return the names of secrets or configs by their targets."""
    items = [item if isinstance(item, dict) else {"source": item} for item in expect(value, list, where)]
    sources = [expect(item.get("source"), str, where) for item in items]
    return {
        expect(item.get("target", name), str, where): name for item, name in zip(items, sources, strict=True)
    }


def _build(value: Any, where: str, folder: Path) -> dict[str, Any]:
    build = dict(expect({"context": value} if isinstance(value, str) else value, dict, where))
    forms: dict[str, Callable[[Any, str], Any]] = {"args": pairs, "secrets": _granted}
    forms |= dict.fromkeys(("context", "dockerfile", "target"), _text)
    for key in build.keys() & forms.keys():
        build[key] = forms[key](build[key], f"{where}.{key}")
    if "context" in build and not re.match(r"\w+://|git@", build["context"]):
        build["context"] = path(build["context"], folder)
    return build


def _text(value: Any, where: str) -> str:
    return expect(value, str, where)


def _mapping(value: Any, where: str) -> dict[str, Any]:
    return expect(value, dict, where)


def _set(value: Any, where: str) -> dict[str, None]:
    return dict.fromkeys(texts(value, where))


PLAIN: dict[str, Callable[[Any, str], Any]] = {
    **dict.fromkeys(("container_name", "cpus", "hostname", "image", "mem_limit", "pids_limit"), _text),
    **dict.fromkeys(("restart", "scale"), _text),
    **dict.fromkeys(("command", "entrypoint"), _words),
    **dict.fromkeys(("configs", "secrets"), _granted),
    **dict.fromkeys(("depends_on", "networks"), _named),
    **dict.fromkeys(("deploy", "healthcheck", "logging"), _mapping),
    **dict.fromkeys(("environment", "labels"), pairs),
    **dict.fromkeys(("expose", "links", "profiles", "tmpfs"), _set),
    "ports": _ports,
}
WITH_PATHS: dict[str, Callable[[Any, str, Path], Any]] = {
    "build": _build,
    "env_file": _env_files,
    "volumes": _volumes,
}


def normalised(service: Mapping[str, Any], where: str, folder: Path) -> dict[str, Any]:
    """Return a service with the forms of this module. `folder`: where its paths start. Raises `ComposeError`."""
    found = {key: value for key, value in service.items() if not key.startswith("x-")}
    for key, value in found.items():
        if key in WITH_PATHS:
            found[key] = WITH_PATHS[key](value, f"{where}.{key}", folder)
        elif key in PLAIN:
            found[key] = PLAIN[key](value, f"{where}.{key}")
    return found


def printable(text: str) -> str:
    """Return text of a Compose file for a terminal, with line breaks and other control characters escaped."""
    return "".join(character if character.isprintable() else repr(character)[1:-1] for character in text)
