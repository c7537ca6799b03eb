"""What is known about an image without a build: its port, and the folders in which it writes."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path, PurePosixPath

from ansible_collections.tandem.platform.plugins.plugin_utils.builds.images.images import ALWAYS_WRITABLE
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.texts import read_text

VARIABLE = re.compile(r"\$\{(\w+)(?::?-([^}]*))?\}|\$(\w+)")
CONTINUED = re.compile(r"\\[^\S\n]*\n")
COMMENT = re.compile(r"(?m)^\s*#.*\n")
# By the name of a base image: its port, and the folders in which it writes.
BASES = {
    "caddy": (80, ("/config", "/data")),
    "httpd": (80, ("/usr/local/apache2/logs",)),
    "nginx": (80, ("/etc/nginx/conf.d", "/var/cache/nginx")),
    "nginx-unprivileged": (8080, ("/etc/nginx/conf.d",)),
    "aspnet": (8080, ()),
}
# By a pattern for the name of an image or its instructions (docs/how-to/images.md).
CAN_NOT_RUN = {
    r"linuxserver/|(gitea|forgejo):(?!.*rootless)|paperless-ngx|serversideup/|s6-overlay": "use a rootless image",
    r"^(?!.*(nginx|apache|caddy)).*\bfpm": "php-fpm speaks no HTTP. Add NGINX to the image, or use FrankenPHP",
}
HTTP_PORTS = (80, 8080, 3000, 8000)  # of several, the first of these
NOT_HTTP = (22, 443)


@dataclass(frozen=True)
class Stage:
    """A stage with those that it continues. `base`: their first image. `text`: their instructions."""

    base: str = ""
    folder: str = "/"
    ports: tuple[int, ...] = ()
    volumes: tuple[str, ...] = ()
    text: str = ""
    variables: Mapping[str, str] = field(default_factory=dict)

    @property
    def port(self) -> int | None:
        """The port on which it serves HTTP, if it tells."""
        return http_port(self.ports) or BASES.get(program(self.base), (None,))[0]

    @property
    def stored(self) -> list[str]:
        """Its volumes that keep data."""
        return [path for path in dict.fromkeys(self.volumes) if not is_below(path, ALWAYS_WRITABLE)]

    def writable(self, context: Path) -> list[str]:
        """Return the folders in which it is known to write what may be lost."""
        inner = ["log", "tmp"] if re.search(r"gem .rails\b", read_text(context / "Gemfile")) else []
        inner += [".next"] if ".next" in self.text else []
        if (context / "artisan").is_file():
            inner += ["bootstrap/cache", "storage/framework", "storage/logs"]
        own = BASES.get(program(self.base), (0, ()))[1]
        return [*own, *(posixpath.join(self.folder, name) for name in inner)]


def is_below(path: str, folders: Iterable[str]) -> bool:
    """Return whether a path is one of these folders, or in one."""
    return any(map(PurePosixPath(path).is_relative_to, folders))


def http_port(ports: Sequence[int]) -> int | None:
    """Return the port that most likely serves HTTP."""
    return next((port for port in (*HTTP_PORTS, *ports) if port in ports and port not in NOT_HTTP), None)


def obstacles(stage: Stage, image: str = "") -> list[str]:
    """Return TODOs for an image that is known not to run here. `image`: its name, if it has no Dockerfile."""
    text = " ".join(f"{stage.base} {stage.text}".split()) or image
    steps = (step for pattern, step in CAN_NOT_RUN.items() if re.search(pattern, text))
    return [f"its image does not run here as it is: {step}" for step in steps]


def program(image: str) -> str:
    """Return the name of an image without registry, owner, tag and digest."""
    return image.partition("@")[0].rpartition("/")[2].partition(":")[0]


def read_stage(file: Path, target: str = "", arguments: Mapping[str, str] | None = None) -> Stage:
    """Return the stage `target`, or the last one; an empty one if there is no file."""
    stages, name, given = {"": Stage()}, "", dict(arguments or {})
    for number, line in enumerate(CONTINUED.sub(" ", COMMENT.sub("", read_text(file))).splitlines()):
        instruction, rest = [*line.split(maxsplit=1), "", ""][:2]
        if instruction.upper() == "FROM" and (words := re.sub(r"--\S+", "", rest).split()):
            base = _filled(words[0], stages[""].variables)
            name = words[-1].lower() if words[1:] else str(number)
            stages[name] = stages.get(base.lower() or name) or Stage(base, variables=stages[""].variables)
        else:
            stages[name] = _after(stages[name], instruction.upper(), rest, given)
    return stages.get(target.lower() or name, Stage())


def _after(stage: Stage, instruction: str, rest: str, given: Mapping[str, str]) -> Stage:
    stage = replace(stage, text=f"{stage.text}{instruction} {rest}\n")
    words = re.findall(r"""[^\s,"'\[\]]+""", _filled(rest, stage.variables))
    if instruction in ("ARG", "ENV"):
        pairs = re.findall(r"""(\w+)[= ]["']?([^\s"']*)""", _filled(rest, stage.variables))
        return replace(stage, variables={**stage.variables, **dict(pairs), **given})
    if instruction == "WORKDIR" and words:
        return replace(stage, folder=posixpath.normpath(posixpath.join(stage.folder, words[0])))
    if instruction == "EXPOSE":
        ports = [int(found[1]) for word in words if (found := re.fullmatch(r"(\d{1,5})(/tcp)?", word))]
        return replace(stage, ports=(*stage.ports, *ports))
    if instruction == "VOLUME":
        paths = [word.rstrip("/") for word in words if word.startswith("/")]
        return replace(stage, volumes=(*stage.volumes, *paths))
    return stage


def _filled(text: str, variables: Mapping[str, str]) -> str:
    return VARIABLE.sub(lambda found: variables.get(found[1] or found[3]) or found[2] or "", text)
