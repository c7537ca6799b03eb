"""Names for applications, and their source files."""

from __future__ import annotations

import os
import re
import unicodedata
from pathlib import Path

# As in releases: neither tests nor what tools create.
LEFT_OUT = {"build", "dist", "docs", "node_modules", "test", "tests", "venv"}
SOURCES = {".cjs", ".js", ".jsx", ".mjs", ".prisma", ".py", ".ts", ".tsx"}


def label(text: str, default: str, longest: int = 20) -> str:
    """Return a text as a name of lower-case letters, digits and '-' that starts with a letter.

    `longest`: maximum number of characters; names of services have at most 20.
    """
    letters = re.sub("[\u0300-\u036f]", "", unicodedata.normalize("NFKD", text.casefold()))  # without accents
    return re.sub(r"[^a-z0-9]+", "-", letters).lstrip("-0123456789")[:longest].strip("-") or default


def source_files(folder: Path) -> list[Path]:
    """Return the files with source code of a project."""
    found = []
    for place, folders, names in os.walk(folder):
        folders[:] = [
            name
            for name in folders
            if name not in LEFT_OUT
            and not name.startswith(".")
            and not Path(place, name, "pyvenv.cfg").exists()
        ]
        found += [Path(place, name) for name in names if Path(name).suffix in SOURCES]
    return sorted(found)
