"""Run the command that locks the packages of a Python project."""

from __future__ import annotations

import os
import shutil
import tempfile
from dataclasses import replace
from pathlib import Path

import click

from tandem_cli.application import NotReady
from tandem_cli.versions import collection_module

NO_SANDBOX = "Warning: without bubblewrap, the code of packages that have no wheel runs with all your rights."


def lock_packages(command: str, folder: Path, secrets: Path) -> None:
    """Write the lock of the project in a folder, with the folder `secrets` hidden. Raises `NotReady` if it can't."""
    program = shutil.which("uv")
    if not program:
        raise NotReady("Install uv, which locks packages: pip install uv")
    click.echo(f"Locking its packages: {command}")
    # The lock begins with the command that renews it.
    environment = {**os.environ, "UV_CUSTOM_COMPILE_COMMAND": command}
    words = ["/bin/sh", "-c", command]
    if "uv pip compile" in command:
        # To read the dependencies of a package without a wheel, uv runs its setup.py.
        sandbox = replace(collection_module("releases.sandbox").Sandbox.find(str(secrets)), network=True)
        if sandbox.program:
            words = sandbox.wrap(words, folder, [Path(program), *Path("/etc").glob("resolv.conf")])
            environment |= {"UV_CACHE_DIR": f"{tempfile.gettempdir()}/uv", "UV_PYTHON_DOWNLOADS": "never"}
            # The command can name the folder from the current one, which the sandbox lacks if it is below /tmp.
            words[words.index("--") : words.index("--")] = [
                "--dir",
                str(Path.cwd()),
                "--chdir",
                str(Path.cwd()),
            ]
        else:
            click.echo(NO_SANDBOX, err=True)
    done = collection_module("releases.children").run(words, env=environment, capture_output=True, text=True)
    if done.returncode != 0:
        shown = collection_module("releases.tool_output").cause(done.stderr)
        advice = collection_module("releases.locking").lock_advice(done.stderr)
        steps = [f"{advice[0].upper()}{advice[1:]}"] if advice else []
        raise NotReady(*steps, f"Correct this, and lock its packages: {command}\n{shown}")
