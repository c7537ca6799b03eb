"""The commands in the documentation: ansible-playbook with playbooks of the collection, and tandem."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

from tests.support.playbook import ROOT

COMMAND = re.compile(r"ansible-playbook (?P<words>tandem\.platform\.[^`#|\n]*)")
# In code between backticks, or at the beginning of a line; up to a comment, a pipe or a redirection.
TANDEM = re.compile(
    r"""(?:`|^ *)tandem (?P<words>[a-z](?:'[^'`\n]*'|"[^"`\n]*"|[^`#|<>;\n])*)""", re.MULTILINE
)


def pages() -> list[Path]:
    """Return the files of the documentation."""
    return [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]


def documented() -> dict[str, set[str]]:
    """Return every documented command without its inventory, and the files that name it."""
    found: dict[str, set[str]] = {}
    for file in pages():
        for match in COMMAND.finditer(file.read_text()):
            words = re.sub(r" -i inventory\b", "", match["words"]).split(":")[0].strip().rstrip(".,;)")
            found.setdefault(words, set()).add(str(file.relative_to(ROOT)))
    return found


def documented_tandem() -> dict[str, set[str]]:
    """Return every documented command of `tandem` without its first word, and the files that name it."""
    found: dict[str, set[str]] = {}
    for file in pages():
        for match in TANDEM.finditer(file.read_text()):
            found.setdefault(match["words"].strip(), set()).add(str(file.relative_to(ROOT)))
    return found


def playbook_of(words: str) -> Path:
    """Return the file of the playbook that a command names."""
    return Path("playbooks") / f"{shlex.split(words)[0].removeprefix('tandem.platform.')}.yml"
