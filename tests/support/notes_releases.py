"""Other releases of examples/flask."""

from __future__ import annotations

import json
import shutil
from pathlib import Path
from typing import Any

from tests.support.playbook import ROOT

# Code for a release that users can tell from the example.
NEXT = """

@app.get("/next")
def next_release():
    return "the next release"
"""


def app_with(code: str, folder: Path) -> str:
    """Copy the example into a folder, append code to it, and return the value for `app`."""
    app = folder / "notes"
    shutil.copytree(ROOT / "examples/flask", app, ignore=shutil.ignore_patterns("__pycache__"))
    with (app / "notes.py").open("a") as file:
        file.write(code)
    return str(app)


def override(**services: dict[str, Any]) -> str:
    """Return the option of `tandem` and of playbooks that changes or adds these entries of the catalog."""
    return f"--extra-vars={json.dumps({'services_override': services})}"
