"""Read Compose files as `docker compose` does: variables, overrides, `extends`, `include` and profiles."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, NamedTuple

import yaml
from ansible_collections.tandem.platform.plugins.plugin_utils.model.environment import references
from ansible_collections.tandem.platform.plugins.plugin_utils.model.environment.env_files import read_env_file

from tandem_cli.runner.yaml_limits import beyond_limit
from tandem_cli.scaffold.compose.syntax import ComposeError, expect, normalised, path, texts

NAMES = ("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml")
OVERRIDES = tuple(name.replace(".y", ".override.y") for name in NAMES)
LARGEST_FILE = 1024**2  # bytes
DEEPEST = 10  # levels of `extends` and `include`
WITHOUT_EFFECT = ("name", "networks", "version", "volumes")  # the services tell what is left out of them


class Tagged(NamedTuple):
    """A value with `!override`, or None for `!reset`."""

    value: Any


class Loader(yaml.SafeLoader):
    """Reads numbers and booleans as texts, as which they reach a program. Refuses a key that is there twice."""

    def construct_mapping(self, node: yaml.MappingNode, deep: bool = False) -> dict[Any, Any]:
        """Return a mapping whose keys are texts."""
        keys = [key.value for key, _ in node.value if isinstance(key, yaml.ScalarNode) and key.value != "<<"]
        if len(set(keys)) < len(keys) and not hasattr(node, "is_merged"):
            twice = next(key for key in keys if keys.count(key) > 1)
            raise yaml.MarkedYAMLError(
                problem=f"the key {twice} is there twice", problem_mark=node.start_mark
            )
        return {str(key): value for key, value in super().construct_mapping(node, deep).items()}

    def flatten_mapping(self, node: yaml.MappingNode) -> None:
        """Merge the keys of `<<`, which the mapping may repeat."""
        node.is_merged = True  # type: ignore[attr-defined]
        super().flatten_mapping(node)

    def override(self, node: yaml.Node) -> Tagged:
        """Return a value that is not merged."""
        if isinstance(node, yaml.MappingNode):
            return Tagged(self.construct_mapping(node, deep=True))
        return Tagged(
            self.construct_sequence(node, deep=True) if isinstance(node, yaml.SequenceNode) else node.value
        )


for tag in ("bool", "float", "int", "timestamp", "value"):
    Loader.add_constructor(f"tag:yaml.org,2002:{tag}", lambda _, node: node.value)
Loader.add_constructor("!reset", lambda *_: Tagged(None))
Loader.add_constructor("!override", Loader.override)


@dataclass
class Project:
    """The services with the forms of `syntax`. `notes`: what is left out or changed, by what it is about."""

    files: list[Path]
    variables: dict[str, str]
    services: dict[str, dict[str, Any]] = field(default_factory=dict)
    secrets: dict[str, dict[str, Any]] = field(default_factory=dict)
    configs: dict[str, dict[str, Any]] = field(default_factory=dict)
    notes: dict[str, list[str]] = field(default_factory=dict)

    @property
    def folder(self) -> Path:
        """Where relative paths start."""
        return self.files[0].parent

    def note(self, about: str, text: str) -> None:
        """Say what is left out or changed, once."""
        if text not in self.notes.setdefault(about, []):
            self.notes[about].append(text)


def read(named: Sequence[Path], profiles: Sequence[str], shell: Mapping[str, str]) -> Project:
    """Read files, of which later ones override earlier ones; a folder stands for its usual ones.

    `shell`: the variables of the command. Raises `ComposeError`.
    """
    files = [file for one in named for file in _files(one)]
    project = Project(files, {})
    project.variables = _variables(project.folder, shell)
    for file in files:
        _add(file, project.folder, project.variables, project, 0)
    for unread in (project.folder / name for name in OVERRIDES):
        if unread.is_file() and unread not in files:
            project.note(unread.name, f"not read. If it is for production, add --compose {unread}")
    known = {name for service in project.services.values() for name in service.get("profiles", ())}
    if unknown := sorted(set(profiles) - known):
        raise ComposeError(
            f"no service has the profile {unknown[0]}. Next: name one of: {', '.join(sorted(known)) or 'none'}"
        )
    profiles = profiles or project.variables.get("COMPOSE_PROFILES", "").split(",")
    for name, service in list(project.services.items()):
        if (own := service.pop("profiles", None)) and not own.keys() & set(profiles):
            project.note(name, f"left out: it needs --profile {next(iter(own))}")
            del project.services[name]
    if not project.services:
        raise ComposeError(
            f"{files[0]} has no `services` that run without a profile. Next: name another file, or --profile"
        )
    return project


def _files(named: Path) -> list[Path]:
    if not named.is_dir():
        return [named]
    found = [
        next((named / name for name in names if (named / name).is_file()), None)
        for names in (NAMES, OVERRIDES)
    ]
    if found[0] is None:
        raise ComposeError(f"{named} has no {NAMES[0]}. Next: name the Compose file")
    return [file for file in found if file]


def _content(file: Path) -> bytes:
    try:
        with file.open("rb") as stream:
            content = stream.read(LARGEST_FILE + 1)
    except OSError as error:
        raise ComposeError(f"{file} can't be read: {error.strerror}. Next: correct the path") from None
    if len(content) > LARGEST_FILE:
        raise ComposeError(f"{file} is larger than 1 MiB. Next: name another file")
    return content


def env_file(file: Path, known: Mapping[str, str]) -> dict[str, str]:
    """Return the variables of an env file, whose references can take `known`. Raises `ComposeError`."""
    found = read_env_file(_content(file).decode(errors="surrogateescape"), known.get)
    for problem in found.problems:
        raise ComposeError(f"{file}:{problem.line}: {problem.what}. Next: {problem.fix}")
    return dict(found.values)


def _variables(folder: Path, shell: Mapping[str, str]) -> dict[str, str]:
    return {**(env_file(folder / ".env", shell) if (folder / ".env").is_file() else {}), **shell}


def _load(file: Path) -> dict[str, Any]:
    content = _content(file)
    try:
        if beyond := beyond_limit(content):
            raise ComposeError(f"{file}:{beyond[0]}: {beyond[1]}")
        return expect(Loader(content).get_single_data(), dict, str(file))
    except yaml.MarkedYAMLError as error:
        line = error.problem_mark.line + 1 if error.problem_mark else 1
        raise ComposeError(f"{file}:{line}: {error.problem}. Next: correct the YAML") from None
    except yaml.YAMLError:
        raise ComposeError(f"{file} is no text in UTF-8. Next: save it as UTF-8") from None


def _interpolated(value: Any, variables: Mapping[str, str], project: Project) -> Any:
    """Return a value with its references replaced. A variable that is not set is empty, also one that is required."""
    if isinstance(value, Tagged):
        return Tagged(_interpolated(value.value, variables, project))
    if isinstance(value, dict):
        return {
            key: _interpolated(item, variables, project) for key, item in value.items() if key[:2] != "x-"
        }
    if isinstance(value, list):
        return [_interpolated(item, variables, project) for item in value]
    if isinstance(value, str) and "\0" in value:
        raise ComposeError(f"{project.files[0]}: a value has the character NUL. Next: remove it")
    if not isinstance(value, str) or "$" not in value:
        return value
    unset = list[str]()
    try:
        references.expand(value, variables.get, unset.append)
        for name in filter(str.isidentifier, unset):
            project.note("variables that are set neither in .env nor in the shell, and so are empty", name)
        known = {**variables, **dict.fromkeys(unset, "\0")}
        return references.expand(value, known.get, str).replace("\0", "")
    except references.BeyondLimit as error:
        raise ComposeError(f"{project.files[0]}: {error.args[0]}. Next: {error.args[1]}") from None


def _untagged(value: Any, place: tuple[str, ...], tagged: list[tuple[str, ...]]) -> Any:
    """Return a value without tags, and add their places to `tagged`."""
    if isinstance(value, Tagged):
        tagged.append(place)
        return _untagged(value.value, place, tagged)
    if not isinstance(value, dict):
        return value
    found = {key: _untagged(item, (*place, key), tagged) for key, item in value.items()}
    return {key: item for key, item in found.items() if value[key] != Tagged(None)}


def _merged(base: Any, other: Any, replaced: Sequence[tuple[str, ...]] = ()) -> Any:
    """Return two values as one. `replaced`: the places in which the first one does not count."""
    if not (isinstance(base, dict) and isinstance(other, dict)):
        return other
    kept = {key: value for key, value in base.items() if (key,) not in replaced}
    inner = {key: [place[1:] for place in replaced if place[:1] == (key,)] for key in other}
    return kept | {key: _merged(kept.get(key), value, inner[key]) for key, value in other.items()}


def _add(file: Path, folder: Path, variables: Mapping[str, str], project: Project, depth: int) -> None:
    """Merge a file into the project. `folder`: where its paths start."""
    tagged: list[tuple[str, ...]] = []
    top = _untagged(_interpolated(_load(file), variables, project), (), tagged)
    for files in _included(top.pop("include", None), f"{file}: include", folder, depth):
        for other in files:
            _add(other, files[0].parent, _variables(files[0].parent, variables), project, depth + 1)
    services = expect(top.pop("services", None), dict, f"{file}: services")
    found = {name: _service(name, services, file, folder, variables, project, 0) for name in services}
    project.services = _merged(
        project.services, found, [place[1:] for place in tagged if place[:1] == ("services",)]
    )
    for kind, known in (("secrets", project.secrets), ("configs", project.configs)):
        for name, source in expect(top.pop(kind, None), dict, f"{file}: {kind}").items():
            known[name] = dict(expect(source, dict, f"{file}: {kind}.{name}"))
            if "file" in known[name]:
                known[name]["file"] = path(expect(source["file"], str, f"{file}: {kind}.{name}.file"), folder)
    for key in sorted(top.keys() - set(WITHOUT_EFFECT)):
        project.note(file.name, f"{key}: left out, because only `services` are read")


def _included(value: Any, where: str, folder: Path, depth: int) -> Iterator[list[Path]]:
    for item in expect(value, list, where):
        if depth >= DEEPEST or (isinstance(item, dict) and set(item) != {"path"}):
            raise ComposeError(
                f"{where} has a cycle, or other keys than `path`. Next: use `docker compose config`"
            )
        yield [path(name, folder) for name in texts(item["path"] if isinstance(item, dict) else item, where)]


def _service(
    name: str,
    services: Mapping[str, Any],
    file: Path,
    folder: Path,
    variables: Mapping[str, str],
    project: Project,
    depth: int,
) -> dict[str, Any]:
    """Return a service of a file with all that it extends."""
    where = f"{file}: services.{name}"
    if name not in services or depth >= DEEPEST:
        raise ComposeError(f"{where} does not exist, or extends itself. Next: correct `extends`")
    own = normalised(expect(services[name], dict, where), where, folder)
    if not (extends := own.pop("extends", None)):
        return own
    extends = expect({"service": extends} if isinstance(extends, str) else extends, dict, f"{where}.extends")
    if "file" in extends:
        file = Path(os.path.normpath(path(expect(extends["file"], str, f"{where}.extends.file"), folder)))
        top = _untagged(_interpolated(_load(file), variables, project), (), [])
        services, folder = expect(top.get("services"), dict, f"{file}: services"), file.parent
    other = expect(extends.get("service"), str, f"{where}.extends.service")
    merged: dict[str, Any] = _merged(
        _service(other, services, file, folder, variables, project, depth + 1), own
    )
    return merged
