"""Which applications serve HTTP on which port, and for whom: from their ports, and from their proxies."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from itertools import islice
from pathlib import Path

from tandem_cli.scaffold.compose.containers import APP, PROXY, Container
from tandem_cli.scaffold.compose.reading import Project
from tandem_cli.scaffold.compose.syntax import HIGHEST_PORT
from tandem_cli.scaffold.images import exposed, http_port

PUBLIC_NAME = re.compile(r"([a-z0-9-]+\.)+(?!(localhost|local|test)$)[a-z]{2,}")
MOST_FILES, LONGEST = 50, 100_000  # of a proxy's configuration; bytes of each
# The lowest one gets the route `/`.
BY_PROXY, ON_PORT_80, ON_ANOTHER_PORT = 0, 1, 2
FRONT = re.compile(r"front|web|client|ui")


@dataclass
class Web:
    """`rank`: None if users do not reach it. `hostnames`, `paths`: what the proxy's rules say."""

    port: int
    rank: tuple[int, bool] | None = None
    hostnames: list[str] = field(default_factory=list)
    paths: list[str] = field(default_factory=list)


def web(one: Container, others: Mapping[str, Container], project: Project) -> Web | None:
    """Return how an application serves; None for a worker. Takes its ports and the labels for Traefik."""
    ports, expose = one.keys.pop("ports", {}), one.keys.pop("expose", {})
    labels = _traefik_labels(one)
    rules = " ".join(value for key, value in labels.items() if key.endswith(".rule"))
    published = http_port([port.target for port in ports.values() if port.is_plain])
    inner = http_port([int(text) for text in expose if re.fullmatch(r"[1-9]\d{0,3}", text)]) or exposed(
        one.stage
    )
    named = [value for key, value in labels.items() if key.endswith(".port")] + [
        one.variables.get("VIRTUAL_PORT", "")
    ]
    proxies = " ".join(text for other in others.values() if other.kind == PROXY for text in _settings(other))
    hostnames = re.findall(
        r"[\w.-]+", " ".join([*re.findall(r"Host\(([^)]*)", rules), one.variables.get("VIRTUAL_HOST", "")])
    )
    proxied = (
        _first_port(named)
        or _port_in(proxies, one)
        or ((published or inner or 80) if hostnames or rules else None)
    )
    callers = " ".join(
        value for other in others.values() if other.kind == APP for value in other.variables.values()
    )
    port = (
        proxied
        or published
        or _port_in(callers, one)
        or (inner if expose or _is_behind(one, others) else None)
    )
    for text, given in ports.items():
        if given.target != port or not given.is_plain:
            project.note(
                one.name, f"ports {text}: left out, because users reach only one port of a service, by HTTP"
            )
        elif given.is_local and not proxied:
            project.note(
                one.name,
                f"ports {text}: was only for the own host, and is now public. To limit it, see allow_from",
            )
    if port is None:
        return None
    is_public = proxied or published or _is_behind(one, others)
    way = (
        BY_PROXY
        if proxied
        else ON_PORT_80
        if any(p.published == "80" for p in ports.values())
        else ON_ANOTHER_PORT
    )
    for name in hostnames:
        if not PUBLIC_NAME.fullmatch(name.lower()):
            project.note(one.name, f"the host name {name}: left out, because it is not a public one")
    return Web(
        port,
        (way, not FRONT.search(one.name)) if is_public else None,
        list(dict.fromkeys(name.lower() for name in hostnames if PUBLIC_NAME.fullmatch(name.lower()))),
        list(dict.fromkeys(re.findall(r"PathPrefix\(.(/[\w./-]*).\)", rules))),
    )


def _traefik_labels(one: Container) -> dict[str, str]:
    """Take the labels that `web` understands."""
    labels = one.keys.get("labels", {})
    known = re.compile(
        r"traefik\.(enable|docker\.network|http\.(routers\..*\.(rule|entrypoints|tls.*)|services\..*\.port))"
    )
    found = {key: value or "" for key, value in labels.items() if known.fullmatch(key)}
    one.keys["labels"] = {key: value for key, value in labels.items() if key not in found}
    return {} if found.get("traefik.enable") == "false" else found


def _is_behind(one: Container, others: Mapping[str, Container]) -> bool:
    return any(other.kind == PROXY and one.name in other.needs for other in others.values())


def _first_port(texts: list[str]) -> int | None:
    return next(
        (int(text) for text in texts if re.fullmatch(r"\d{1,5}", text) and 0 < int(text) <= HIGHEST_PORT),
        None,
    )


def _port_in(text: str, one: Container) -> int | None:
    """Return the port with which a text names a container."""
    names = "|".join(map(re.escape, one.hostnames))
    ports = re.findall(rf"(?<![\w.-])(?:{names}):(\d+)", text)
    return _first_port(ports) or (80 if re.search(rf"http://(?:{names})(?![\w.:-])", text) else None)


def _settings(proxy: Container) -> Iterator[str]:
    """Return the texts that can configure a proxy."""
    yield from (*proxy.variables.values(), *(proxy.keys.get("command") or ()))
    places = [
        mount.source for mount in proxy.keys.get("volumes", {}).values() if isinstance(mount.source, Path)
    ]
    if proxy.build:
        places += [
            Path(proxy.build["context"], name) for name in re.findall(r"(?m)^COPY (\S+)", proxy.stage.text)
        ]
    for place in places:
        for file in islice(place.glob("*"), MOST_FILES) if place.is_dir() else [place]:
            if file.is_file():
                with file.open("rb") as stream:
                    yield stream.read(LONGEST).decode(errors="replace")
