"""Translate a Compose project as `tandem new` does, without its other steps."""

import json
import re
from typing import NamedTuple

import yaml

from tandem_cli.scaffold.compose.writing import Import

PUBLIC = "shop.example.org"


class Result(NamedTuple):
    entries: dict
    todos: str
    notes: str
    text: str
    made: Import


def translated(*files, profiles=(), known=None, hostname=""):
    made = Import(files, profiles, files[0].parent.parent / "shop", hostname)
    text = "".join(made.entries(PUBLIC, known or {}))
    entries = yaml.safe_load(text.replace("!unsafe ", ""))
    return Result(entries, "\n".join(re.findall(r"# TODO: (.*)", text)), made.report(), text, made)


def write(folder, services, files=None, **top):
    """Write a project with further files, and return its Compose file."""
    for name, text in {"compose.yaml": json.dumps({"services": services, **top}), **(files or {})}.items():
        (folder / "notes" / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / "notes" / name).write_text(text)
    return folder / "notes/compose.yaml"
