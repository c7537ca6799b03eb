"""Read what a Dockerfile tells about its image, without a build."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path

VARIABLE = re.compile(r"\$\{(\w+)(?::?-([^}]*))?\}|\$(\w+)")
CONTINUED = re.compile(r"\\[^\S\n]*\n")
COMMENT = re.compile(r"(?m)^\s*#.*\n")


@dataclass(frozen=True)
class Stage:
    """A stage with those that it continues. `base`: their first image. `text`: their instructions."""

    base: str = ""
    folder: str = "/"
    ports: tuple[int, ...] = ()
    volumes: tuple[str, ...] = ()
    text: str = ""
    variables: Mapping[str, str] = field(default_factory=dict)


def program(image: str) -> str:
    """Return the name of an image without registry, owner, tag and digest."""
    return image.partition("@")[0].rpartition("/")[2].partition(":")[0]


def read_stage(file: Path, target: str = "", arguments: Mapping[str, str] | None = None) -> Stage:
    """Return the stage `target`, or the last one; an empty one if the file can't be read."""
    try:
        text = file.read_text(encoding="utf-8-sig", errors="replace")
    except OSError:
        return Stage()
    stages, name, given = {"": Stage()}, "", dict(arguments or {})
    for number, line in enumerate(CONTINUED.sub(" ", COMMENT.sub("", text)).splitlines()):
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
        return replace(
            stage, volumes=(*stage.volumes, *(word.rstrip("/") for word in words if word[0] == "/"))
        )
    return stage


def _filled(text: str, variables: Mapping[str, str]) -> str:
    return VARIABLE.sub(lambda found: variables.get(found[1] or found[3]) or found[2] or "", text)
