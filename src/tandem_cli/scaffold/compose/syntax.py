"""The short and long forms of a service's keys (https://compose-spec.io), each as one form that merges key by key.

A list of ports or files becomes a mapping. In each of its values, `ITEM` has what is understood; other keys stay.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any, NamedTuple, TypeVar

Value = TypeVar("Value")
FORMS: dict[Any, str] = {dict: "a mapping", list: "a list", str: "one value"}
HIGHEST_PORT = 65535
ITEM = ""
PORT = re.compile(
    r"(?:(?:(?P<address>.*):)?(?P<published>[\d-]*):)?(?P<target>\d{1,5})(?P<rest>-\d+)?(?P<protocol>/\w+)?"
)


class ComposeError(Exception):
    """A Compose file can't be read; the message has the place and the fix."""


class Port(NamedTuple):
    """A published port. `is_plain`: a single one for TCP. `address`: the only one at which it was open."""

    target: int
    published: str
    is_plain: bool
    address: str


class Mount(NamedTuple):
    """`source`: a path of the host, the name of a volume, or empty. `content`: of a file within the Compose file."""

    source: Path | str
    is_read_only: bool = False
    is_in_memory: bool = False
    content: str | None = None


def expect(value: Any, form: type[Value], where: str) -> Value:
    """Return a value that has this form; an empty one for null. Raises `ComposeError`."""
    if value is None:
        return form()
    if not isinstance(value, form):
        raise ComposeError(f"{where} is not {FORMS[form]}. Next: correct it; see `docker compose config`")
    return value


def texts(value: Any, where: str) -> list[str]:
    """Return a text or a list of texts as a list."""
    return [expect(item, str, where) for item in _listed(value, where)]


def _listed(value: Any, where: str) -> list[Any]:
    return [value] if isinstance(value, str) else expect(value, list, where)


def pairs(value: Any, where: str) -> dict[str, str | None]:
    """Return a mapping or a list of NAME=value; a name without a value has None."""
    if isinstance(value, dict):
        return {name: item if item is None else _text(item, where) for name, item in value.items()}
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


def _ports(value: Any, where: str) -> dict[str, Any]:
    found = {}
    for item in expect(value, list, where):
        text, rest = item, dict(item) if isinstance(item, dict) else {}
        if isinstance(item, dict):
            defaults = {"host_ip": "", "published": "", "target": "", "protocol": "tcp"}
            text = "{}:{}:{}/{}".format(*(rest.pop(*default) for default in defaults.items()))
        parts = PORT.fullmatch(expect(text, str, where))
        if not parts or not 0 < int(parts["target"]) <= HIGHEST_PORT:
            raise ComposeError(f"{where}: {text!r} is not a port. Next: correct it, or set its variables")
        is_plain = not parts["rest"] and parts["protocol"] in (None, "/tcp")
        address = "" if re.fullmatch(r"[0.:\[\]]*", parts["address"] or "") else parts["address"]
        port = Port(int(parts["target"]), parts["published"] or "", is_plain, address)
        found[text.lstrip(":")] = {**rest, ITEM: port}
    return found


def path(text: str, folder: Path) -> Path:
    """Return a path of the host that can be relative to a folder."""
    return Path.home() / text[2:] if text[:2] in ("~", "~/") else folder / text


def _volumes(value: Any, where: str, folder: Path) -> dict[str, Any]:
    found = {}
    for item in expect(value, list, where):
        if isinstance(item, dict):
            rest = dict(item)
        else:
            parts = expect(item, str, where).split(":")
            source, target, options = ["", *parts, ""] if len(parts) == 1 else [*parts, ""][:3]
            flags = {"read_only" if flag == "ro" else flag for flag in options.split(",")} - {"", "rw"}
            rest = {"source": source, "target": target, **dict.fromkeys(sorted(flags), "true")}
        kind, source, target = (_text(rest.pop(key, ""), where) for key in ("type", "source", "target"))
        is_path = source and (kind == "bind" or source.startswith((".", "/", "~")))
        content = _text(rest.pop("content"), where) if "content" in rest else None
        is_read_only = rest.pop("read_only", "") == "true"
        mount = Mount(path(source, folder) if is_path else source, is_read_only, kind == "tmpfs", content)
        found[target.rstrip("/")] = {**rest, ITEM: mount}
    return found


def _env_files(value: Any, where: str, folder: Path) -> dict[str, Any]:
    """Return by path whether each file is required."""
    found = {}
    for item in _listed(value, where):
        rest = dict(item) if isinstance(item, dict) else {"path": item}
        file = path(_text(rest.pop("path", ""), where), folder)
        found[str(file)] = {ITEM: rest.pop("required", "") != "false", **rest}
    return found


def _granted(value: Any, where: str) -> dict[str, Any]:
    """Return the names of secrets or configs by their targets."""
    found = {}
    for item in expect(value, list, where):
        rest = dict(item) if isinstance(item, dict) else {"source": item}
        source = _text(rest.pop("source", ""), where)
        target = _text(rest.pop("target", source), where)
        found[target] = {**rest, ITEM: source}
    return found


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


def _deploy(value: Any, where: str) -> dict[str, Any]:
    deploy = expect(value, dict, where)
    return deploy | ({"labels": pairs(deploy["labels"], f"{where}.labels")} if "labels" in deploy else {})


def _set(value: Any, where: str) -> dict[str, None]:
    return dict.fromkeys(texts(value, where))


PLAIN: dict[str, Callable[[Any, str], Any]] = {
    **dict.fromkeys(("container_name", "hostname", "image", "restart"), _text),
    **dict.fromkeys(("command", "entrypoint"), _words),
    **dict.fromkeys(("configs", "secrets"), _granted),
    **dict.fromkeys(("depends_on", "networks"), _named),
    **dict.fromkeys(("environment", "labels"), pairs),
    **dict.fromkeys(("expose", "links", "profiles", "tmpfs"), _set),
    "deploy": _deploy,
    "ports": _ports,
}
WITH_PATHS: dict[str, Callable[[Any, str, Path], Any]] = {
    "build": _build,
    "env_file": _env_files,
    "volumes": _volumes,
}


def normalised(service: Mapping[str, Any], where: str, folder: Path) -> dict[str, Any]:
    """Return a service with the forms of this module. `folder`: where its paths start. Raises `ComposeError`."""
    found = dict(service)
    for key, value in service.items():
        if key in WITH_PATHS:
            found[key] = WITH_PATHS[key](value, f"{where}.{key}", folder)
        elif key in PLAIN:
            found[key] = PLAIN[key](value, f"{where}.{key}")
        if found[key] == {} and key != "build" and key in (*PLAIN, *WITH_PATHS):
            del found[key]
    return found
