"""Find errors in the YAML of an inventory: for variables of groups and hosts, Ansible does not name the file."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator
from pathlib import Path

import yaml

PARSER_ERROR = 4  # the exit code of ansible-playbook, also if hosts did not respond
FOLDERS = ("group_vars", "host_vars")
SUFFIXES = ("", ".yml", ".yaml", ".json")


class Loader(yaml.SafeLoader):
    """Reads a file of the inventory without knowing Ansible's tags, such as !vault."""


Loader.add_multi_constructor("!", lambda *_: None)


def sources(named: Iterable[str]) -> list[Path]:
    """Return the files and folders of the inventory: those that are named, or Ansible's setting."""
    if not named:
        from ansible import constants  # only here: it takes a third of a second

        named = constants.config.get_config_value("DEFAULT_HOST_LIST")
    return [Path(source) for source in named if "," not in source]


def errors(inventory: Iterable[Path]) -> Iterator[str]:
    """Return the errors in the files with variables, as PATH:LINE:COLUMN: error. No value is repeated."""
    bases = {source if source.is_dir() else source.parent for source in inventory}
    for folder in sorted(base / name for base in bases for name in FOLDERS):
        for path in sorted(folder.rglob("*")):
            if path.is_file() and path.suffix in SUFFIXES and not path.name.startswith("."):
                yield from _error(path)


def _error(path: Path) -> Iterator[str]:
    shown = os.path.relpath(path)
    try:
        Loader(path.read_bytes().decode("utf-8-sig")).get_single_data()
    except yaml.MarkedYAMLError as error:
        mark = error.problem_mark or error.context_mark
        place = f":{mark.line + 1}:{mark.column + 1}" if mark else ""
        yield f"{shown}{place}: {error.problem or error.context}"
    except UnicodeDecodeError:
        yield f"{shown}: its encoding is not UTF-8. Next: save it as UTF-8"
    except yaml.YAMLError as error:
        yield f"{shown}: {error}"
    except OSError:
        yield f"{shown}: it can't be read"
