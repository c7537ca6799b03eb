"""Run the command that locks the packages of a Python project."""

from __future__ import annotations

import os
import shutil
import sysconfig
from pathlib import Path

import click
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.isolation.sandbox import Sandbox
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.isolation.tool_output import cause
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.python import uv
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.lock_commands import lock_advice

from tandem_cli.scaffold.application import NotReady

NO_SANDBOX = "Warning: without bubblewrap, the code of packages that have no wheel runs with all your rights."


def lock_packages(command: str, folder: Path, secrets: Path) -> None:
    """Write the lock of the project in a folder, with the folder `secrets` hidden. Raises `NotReady` if it can't."""
    # pipx and uv put only the command `tandem` on the PATH.
    path = os.pathsep.join([os.environ.get("PATH", os.defpath), sysconfig.get_path("scripts")])
    if not shutil.which("uv", path=path):
        raise NotReady("Install uv, which locks packages: pipx install uv")
    click.echo(f"Locking its packages: {command}")
    sandbox = Sandbox.find(str(secrets))
    if not sandbox.program:
        click.echo(NO_SANDBOX, err=True)
    if errors := uv.lock(command, folder, sandbox, path):
        advice = lock_advice(errors)
        steps = [f"{advice[0].upper()}{advice[1:]}"] if advice else []
        raise NotReady(*steps, f"Correct this, and lock its packages: {command}\n{cause(errors)}")
