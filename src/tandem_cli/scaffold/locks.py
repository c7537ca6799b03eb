"""Run the command that locks the packages of a Python project."""

from __future__ import annotations

import os
import shutil
import sysconfig
import tempfile
from dataclasses import replace
from pathlib import Path

import click
from ansible_collections.tandem.platform.plugins.plugin_utils.releases import children
from ansible_collections.tandem.platform.plugins.plugin_utils.releases.locking import lock_advice
from ansible_collections.tandem.platform.plugins.plugin_utils.releases.sandbox import Sandbox
from ansible_collections.tandem.platform.plugins.plugin_utils.releases.tool_output import cause

from tandem_cli.scaffold.application import NotReady

NO_SANDBOX = "Warning: without bubblewrap, the code of packages that have no wheel runs with all your rights."


def lock_packages(command: str, folder: Path, secrets: Path) -> None:
    """Write the lock of the project in a folder, with the folder `secrets` hidden. Raises `NotReady` if it can't."""
    # pipx and uv put only the command `tandem` on the PATH.
    path = os.pathsep.join([os.environ.get("PATH", os.defpath), sysconfig.get_path("scripts")])
    program = shutil.which("uv", path=path)
    if not program:
        raise NotReady("Install uv, which locks packages: pipx install uv")
    click.echo(f"Locking its packages: {command}")
    # The lock begins with the command that renews it.
    environment = {**os.environ, "PATH": path, "UV_CUSTOM_COMPILE_COMMAND": command}
    words = ["/bin/sh", "-c", command]
    if "uv pip compile" in command:
        # To read the dependencies of a package without a wheel, uv runs its setup.py.
        sandbox = replace(Sandbox.find(str(secrets)), network=True)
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
    done = children.run(words, env=environment, capture_output=True, text=True)
    if done.returncode != 0:
        shown = cause(done.stderr)
        advice = lock_advice(done.stderr)
        steps = [f"{advice[0].upper()}{advice[1:]}"] if advice else []
        raise NotReady(*steps, f"Correct this, and lock its packages: {command}\n{shown}")
