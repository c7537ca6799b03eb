"""Add applications to the service catalog of an inventory. What is there stays as it is, with its comments."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Collection, Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

import yaml
from ansible_collections.tandem.platform.plugins.plugin_utils import component
from ansible_collections.tandem.platform.plugins.plugin_utils.model import names

from tandem_cli.runner.syntax import Loader
from tandem_cli.scaffold.signs import MARK, Entry, printable

Services = Mapping[str, Mapping[str, Any]]

FIRST_PORT = 5000
PORT_STEP = 100  # more than a service can have instances
LONGEST_PART = 26  # characters of a name
RESERVED_SECRET = re.compile(r"(broker|database|redis|valkey)_password|bucket_secret_key|internal_token.*")
INDENT = "  "
ANY_NAME = "{{ platform_public_names[0] }}"


class Platform(NamedTuple):
    """What new entries must fit. `folder`: where their paths start. `public`: its host name. `groups`: of its hosts."""

    folder: Path
    public: str
    services: Services
    groups: Mapping[str, list[str]] = {}


class Text(str):
    """A text that Ansible must not take for a template."""


class Dumper(yaml.SafeDumper):
    """Writes each text on one line."""

    def represent_text(self, text: str) -> yaml.ScalarNode:
        """Return the node of a text."""
        tag = "!unsafe" if isinstance(text, Text) else "tag:yaml.org,2002:str"
        return self.represent_scalar(tag, str(text), style=None if text.isprintable() else '"')


Dumper.add_representer(str, Dumper.represent_text)
Dumper.add_representer(Text, Dumper.represent_text)


def as_written(value: Any) -> Any:
    """Return a value of another program's file, in which Ansible sees no templates."""
    if isinstance(value, dict):
        return {key: as_written(item) for key, item in value.items()}
    if isinstance(value, list):
        return [as_written(item) for item in value]
    is_template = isinstance(value, str) and re.search(r"\{[{%#]", value.replace(ANY_NAME, ""))
    return Text(value) if is_template else value


def read(text: str) -> dict[str, dict[str, Any]]:
    """Return the entries of a catalog by name."""
    loaded = Loader(text).get_single_data()
    services = loaded.get("services") if isinstance(loaded, dict) else None
    entries = services if isinstance(services, dict) else {}
    return {str(name): entry for name, entry in entries.items() if isinstance(entry, dict)}


def label(text: str, default: str, longest: int = 20) -> str:
    """Return a text as a name of at most `longest` lower-case letters, digits and '-' that starts with a letter."""
    letters = re.sub("[\u0300-\u036f]", "", unicodedata.normalize("NFKD", text.casefold()))  # without accents
    return re.sub(r"[^a-z0-9]+", "-", letters).lstrip("-0123456789")[:longest].strip("-") or default


def new_name(wanted: str, services: Services) -> str:
    """Return a name that no other entry and no component has."""
    taken = {*services, *names.RESERVED_SERVICE_NAMES, *component.reserved_names(component.load_components())}
    numbered = [f"{start}-{number}" for start in (wanted[:17], "my") for number in range(2, len(taken))]
    free = (name for name in (wanted, *numbered) if name not in taken)
    return next(name for name in free if not names.is_reserved_database(name.replace("-", "_")))


def part_name(service: str, end: str, taken: Collection[str]) -> str:
    """Return a free name for a part of a service."""
    ends = [label(end, "part", LONGEST_PART - len(service) - 1), *range(2, len(taken) + 3)]
    return next(f"{service}-{one}" for one in ends if f"{service}-{one}" not in taken)


def secret_name(wanted: str) -> str:
    """Return a name that a service can give to a secret."""
    name = re.sub(r"[^a-z0-9]+", "_", wanted.lower()).strip("_")
    return name if name[:1].isalpha() and not RESERVED_SECRET.fullmatch(name) else f"own_{name}"


def free_port(services: Services) -> int:
    """Return a port above those of all entries."""
    ports = [port for entry in services.values() if isinstance(port := entry.get("port"), int)]
    return max([FIRST_PORT, *(used // PORT_STEP * PORT_STEP + PORT_STEP for used in ports)])


def has_root(services: Services) -> bool:
    """Return whether an entry has the route `/` of the public name."""
    return any("/" in (one.get("routes") or ()) and not one.get("hostnames") for one in services.values())


def entries_text(entries: Mapping[str, Entry], undecided: Iterable[str]) -> str:
    """Return a service and its parts as YAML, with a comment for each thing that the user has to decide."""
    blocks = [[f"{name}:", *entry_lines(one)] for name, one in entries.items()]
    blocks[0] += [f"{INDENT}# {MARK}: {one_line(text)}" for text in undecided]
    return "".join(f"{line}\n" for block in blocks for line in block)


def one_line(text: str) -> str:
    """Return a text, which can be from any file, so that it can be a comment."""
    return printable(" ".join(text.split()))


def entry_lines(entry: Entry) -> Iterator[str]:
    """Return the lines of an entry. Mappings that people extend, or whose keys have sources, have a line for each."""

    def comment(key: str) -> str:
        return f"  # {one_line(source)}" if (source := entry.sources.get(key)) else ""

    for key, value in entry.keys.items():
        is_long = key in ("build", "environment") or (key == "files" and len(value) > 1)
        if value and (is_long or any(name.startswith(f"{key}.") for name in entry.sources)):
            yield f"{INDENT}{key}:{comment(key)}"
            for inner, item in value.items():
                yield f"{INDENT * 2}{flow(inner)}: {flow(as_written(item))}{comment(f'{key}.{inner}')}"
        else:
            yield f"{INDENT}{key}: {flow(as_written(value))}{comment(key)}"


def flow(value: Any) -> str:
    """Return a value as YAML on one line."""
    text = yaml.dump(
        value, Dumper=Dumper, default_flow_style=True, width=2**30, allow_unicode=True, sort_keys=False
    )
    return text.removesuffix("...\n").strip()


def add(text: str, entry: str) -> str:
    """Return the text of a catalog with a further entry at the end of `services`.

    Raises `ValueError` if it has another form than one block per service.
    """
    root = yaml.compose(text, Loader)
    pairs = root.value if isinstance(root, yaml.MappingNode) else []
    number = next((number for number, (key, _) in enumerate(pairs) if key.value == "services"), None)
    if number is None:
        raise ValueError("it has no `services`")
    key, services = pairs[number]
    lines = text.splitlines(keepends=True)
    line_end = "\r\n" if lines[0].endswith("\r\n") else "\n"
    if isinstance(services, yaml.ScalarNode) and not services.tag.endswith(":null"):
        raise ValueError("`services` is an expression")
    if isinstance(services, yaml.ScalarNode) or not services.value:
        # `services: {}` or `services:`
        end, indent = key.end_mark.line + 1, len(INDENT)
        lines[end - 1] = (
            "services:" + lines[end - 1][max(services.end_mark.column, key.end_mark.column + 1) :]
        )
    elif services.flow_style:
        raise ValueError("`services` is on one line")
    else:
        end = pairs[number + 1][0].start_mark.line if number + 1 < len(pairs) else len(lines)
        while not lines[end - 1].strip("\r\n") or lines[end - 1].startswith(("#", "...")):
            end -= 1
        indent = services.value[0][0].start_mark.column
    if not lines[end - 1].endswith(("\r", "\n")):
        lines[end - 1] += line_end
    added = [f"{' ' * indent}{line}{line_end}" for line in entry.splitlines()]
    return "".join([*lines[:end], *added, *lines[end:]])
