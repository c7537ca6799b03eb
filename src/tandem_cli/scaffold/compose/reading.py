"""Read Compose files as `docker compose` does: variables, overrides, `extends`, `include` and profiles."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, NamedTuple

import yaml
from ansible_collections.tandem.platform.plugins.plugin_utils.model.environment import references
from ansible_collections.tandem.platform.plugins.plugin_utils.model.environment.env_files import read_env_file

from tandem_cli.runner.yaml_limits import beyond_limit
from tandem_cli.scaffold.compose import coolify
from tandem_cli.scaffold.compose.syntax import ComposeError, expect, normalised, path, texts
from tandem_cli.scaffold.signs import Place, Signs

NAMES = ("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml")
OVERRIDES = tuple(name.replace(".y", ".override.y") for name in NAMES)
SETTINGS = ("COMPOSE_FILE", "COMPOSE_PATH_SEPARATOR", "COMPOSE_PROFILES", "COMPOSE_PROJECT_NAME")
LARGEST_FILE = 1024**2  # bytes
DEEPEST = 10  # levels of `extends` and `include`
# Stands for a variable that is not set, in these keys of a service; elsewhere, such a variable is empty.
UNSET, WITH_UNSET = re.compile("\0(\\w+)\0"), ("command", "entrypoint", "environment")


class Tagged(NamedTuple):
    """A value with `!override`, or None for `!reset`."""

    value: Any


class Source(NamedTuple):
    """A file. `folder`: where its paths start. `depth`: the levels of `extends` and `include` that lead to it."""

    file: Path
    folder: Path
    variables: Mapping[str, str]
    depth: int


class Loader(yaml.SafeLoader):
    """Reads numbers and booleans as texts, as which they reach a program. Refuses a key that is there twice."""

    def construct_mapping(self, node: yaml.MappingNode, deep: bool = False) -> dict[Any, Any]:
        """Return a mapping whose keys are texts."""
        keys = [key.value for key, _ in node.value if isinstance(key, yaml.ScalarNode) and key.value != "<<"]
        if len(set(keys)) < len(keys) and not hasattr(node, "is_merged"):
            twice = next(key for key in keys if keys.count(key) > 1)
            raise yaml.MarkedYAMLError(None, None, f"the key {twice} is there twice", node.start_mark)
        return {str(key): value for key, value in super().construct_mapping(node, deep).items()}

    def flatten_mapping(self, node: yaml.MappingNode) -> None:
        """Merge the keys of `<<`, which the mapping may repeat."""
        node.is_merged = True  # type: ignore[attr-defined]
        super().flatten_mapping(node)

    def override(self, node: yaml.Node) -> Tagged:
        """Return a value that is not merged."""
        if isinstance(node, yaml.MappingNode):
            return Tagged(self.construct_mapping(node, deep=True))
        is_list = isinstance(node, yaml.SequenceNode)
        return Tagged(self.construct_sequence(node, deep=True) if is_list else node.value)  # type: ignore[arg-type]


for tag in ("bool", "float", "int", "timestamp", "value"):
    Loader.add_constructor(f"tag:yaml.org,2002:{tag}", lambda _, node: node.value)
Loader.add_constructor("!reset", lambda *_: Tagged(None))
Loader.add_constructor("!override", Loader.override)


@dataclass
class Project:
    """The merged files. `signs`: all their keys, with the forms of `syntax`. `variables`: of .env and the shell.

    `unset`: the variables without a value, each with a place that needs it. `required`: those that Compose demands.
    `inactive`: the services that need a profile, with its name. `template`: if the file leaves values to Coolify.
    """

    files: list[Path]
    variables: dict[str, str]
    signs: Signs = field(default_factory=Signs)
    unset: list[tuple[str, Place]] = field(default_factory=list)
    required: set[str] = field(default_factory=set)
    inactive: dict[str, str] = field(default_factory=dict)
    template: coolify.Template | None = None

    @property
    def folder(self) -> Path:
        """Where relative paths start."""
        return self.files[0].parent

    def has_generated(self, text: str) -> bool:
        """Return whether a text has a password that was made for a template."""
        return bool(self.template and any(value in text for value in self.template.generated.values()))


def read(named: Sequence[Path], profiles: Sequence[str], shell: Mapping[str, str]) -> Project:
    """Read files, of which later ones override earlier ones; a folder stands for those that Compose reads there.

    `shell`: the variables of the command. Raises `ComposeError`.
    """
    files = [file for one in named for file in _files(one, shell)]
    folder = files[0].parent
    variables = {"COMPOSE_PROJECT_NAME": folder.resolve().name} | _variables(folder, shell)
    project = Project(files, variables | {"PWD": str(folder.resolve())})
    project.template = coolify.template(b"\n".join(map(_content, files)).decode(errors="replace"), variables)
    if project.template:
        project.variables = project.template.defaults | project.template.generated | project.variables
    tree: dict[str, Any] = {}
    for file in files:
        tree = _added(tree, Source(file, folder, project.variables, 0), project)
    _select(tree["services"], profiles, project)
    project.signs.collect(tree)
    for name in _variables(folder, {}):
        if name.startswith("COMPOSE_") and name not in SETTINGS:
            project.signs.collect(None, ".env", name)
    for unread in sorted({*(folder / name for name in OVERRIDES), *_chosen(folder, shell)} - set(files)):
        if unread.is_file():
            project.signs.note(f"not read. If it is for production, add --compose {unread}", unread.name)
    return project


def _select(services: dict[str, Any], profiles: Sequence[str], project: Project) -> None:
    """Find the services that do not run with these profiles."""
    known = {name for service in services.values() for name in service.get("profiles", ())}
    if unknown := sorted(set(profiles) - known):
        listed = ", ".join(sorted(known)) or "none"
        raise ComposeError(f"no service has the profile {unknown[0]}. Next: name one of: {listed}")
    profiles = profiles or project.variables.get("COMPOSE_PROFILES", "").split(",")
    for name, service in services.items():
        if (own := service.pop("profiles", None)) and not own.keys() & set(profiles):
            project.inactive[name] = next(iter(own))
    if services.keys() <= project.inactive.keys():
        raise ComposeError(f"{project.files[0]} has no `services` that run. Next: name a file, or --profile")


def _chosen(folder: Path, shell: Mapping[str, str]) -> list[Path]:
    variables = _variables(folder, shell)
    names = variables.get("COMPOSE_FILE", "").split(variables.get("COMPOSE_PATH_SEPARATOR") or ":")
    return [path(name, folder) for name in names if name]


def _files(named: Path, shell: Mapping[str, str]) -> list[Path]:
    if not named.is_dir():
        return [named]
    usual = [[named / name for name in names if (named / name).is_file()][:1] for names in (NAMES, OVERRIDES)]
    if not usual[0] and not _chosen(named, shell):
        raise ComposeError(f"{named} has no {NAMES[0]}. Next: name the Compose file")
    return _chosen(named, shell) or [*usual[0], *usual[1]]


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


def _interpolated(value: Any, variables: Mapping[str, str], project: Project, place: Place = ()) -> Any:
    """Return a value with its references replaced. Extensions at the top only have anchors, and lose their content."""
    if isinstance(value, Tagged):
        return Tagged(_interpolated(value.value, variables, project, place))
    if isinstance(value, dict):
        return {
            key: _interpolated(item if place or key[:2] != "x-" else None, variables, project, (*place, key))
            for key, item in value.items()
        }
    if isinstance(value, list):
        return [_interpolated(item, variables, project, place) for item in value]
    if isinstance(value, str) and "\0" in value:
        raise ComposeError(f"{project.files[0]}: a value has the character NUL. Next: remove it")
    if not isinstance(value, str) or "$" not in value or place[2:] == ("volumes", "content"):
        return value
    unset = list[str]()
    try:
        references.expand(value, variables.get, unset.append)
        marks = {name: f"\0{name}\0" for name in unset if name.isidentifier()}
        text = references.expand(value, {**variables, **marks}.get, str)
    except references.BeyondLimit as error:
        raise ComposeError(f"{project.files[0]}: {error.args[0]}. Next: {error.args[1]}") from None
    project.required.update(re.findall(r"\$\{(\w+):?\?", value))
    if place[0] == "services" and place[2:] and place[2] in WITH_UNSET:
        return text
    project.unset += [(name, place) for name in marks]
    return UNSET.sub("", text)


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


def _added(tree: dict[str, Any], source: Source, project: Project) -> dict[str, Any]:
    """Return the keys of earlier files with those of this one."""
    (file, folder, variables, depth), tagged = source, list[Place]()
    top = _untagged(_interpolated(_load(file), variables, project), (), tagged)
    for item in expect(top.pop("include", None), list, f"{file}: include"):
        if depth >= DEEPEST:
            raise ComposeError(f"{file}: include has a cycle. Next: remove it")
        rest = dict(item) if isinstance(item, dict) else {"path": item}
        files = [path(name, folder) for name in texts(rest.pop("path", None), f"{file}: include")]
        for other in files:
            inner = files[0].parent
            tree = _added(tree, Source(other, inner, _variables(inner, variables), depth + 1), project)
        tree = _merged(tree, {"include": rest} if rest else {})
    services = expect(top.get("services"), dict, f"{file}: services")
    top["services"] = {name: _service(name, services, source, project) for name in services}
    for kind in ("secrets", "configs"):
        for name, given in expect(top.get(kind), dict, f"{file}: {kind}").items():
            if "file" in expect(given, dict, f"{file}: {kind}.{name}"):
                given["file"] = path(expect(given["file"], str, f"{file}: {kind}.{name}.file"), folder)
    return dict(_merged(tree, top, tagged))


def _service(name: str, services: Mapping[str, Any], source: Source, project: Project) -> dict[str, Any]:
    """Return a service of a file with all that it extends."""
    (file, folder, variables, depth), where = source, f"{source.file}: services.{name}"
    if name not in services or depth >= DEEPEST:
        raise ComposeError(f"{where} does not exist, or extends itself. Next: correct `extends`")
    own = normalised(expect(services[name], dict, where), where, folder)
    if not (extends := own.pop("extends", None)):
        return own
    rest = dict(expect({"service": extends} if isinstance(extends, str) else extends, dict, where))
    if "file" in rest:
        file = Path(os.path.normpath(path(expect(rest.pop("file"), str, f"{where}.extends.file"), folder)))
        top = _untagged(_interpolated(_load(file), variables, project), (), [])
        services, folder = expect(top.get("services"), dict, f"{file}: services"), file.parent
    other = expect(rest.pop("service", None), str, f"{where}.extends.service")
    base = _service(other, services, Source(file, folder, variables, depth + 1), project)
    return dict(_merged(base, own | ({"extends": rest} if rest else {})))
