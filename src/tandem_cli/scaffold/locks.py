"""Write the lock that releases install, for a project that lacks it."""

from __future__ import annotations

import os
import re
import shutil
import sysconfig
import tempfile
from pathlib import Path

import click
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.cache import Cache, default_folder
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.isolation.sandbox import (
    Sandbox,
    SandboxError,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.isolation.tool_output import cause
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.node import node_tools, npm
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.python import uv
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.sources.folders import (
    copy_files,
    read_node,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.lock_commands import lock_advice
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.texts import read_text

from tandem_cli.scaffold.apps.project import NotReady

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


def import_lock(folder: Path, secrets: Path) -> None:
    """Write pnpm-lock.yaml with the versions of the lock of Yarn or Bun. Raises `NotReady` if it can't."""
    click.echo(f"Writing {folder / 'pnpm-lock.yaml'} with the versions of its lock")
    with tempfile.TemporaryDirectory(prefix="tandem-lock-") as place:
        copy = Path(place)
        copy_files(folder, read_node(folder), copy)
        # pnpm reads only names and versions, and not from the lock of Bun.
        if found := re.findall(r'''\["(@?[^@"]+)@(\d[^"]*)"''', read_text(folder / "bun.lock")):
            lines = (
                f'"{name}@{version}":\n  version "{version}"\n' for name, version in dict.fromkeys(found)
            )
            (copy / "yarn.lock").write_text("\n".join(["# yarn lockfile v1\n", *lines]), encoding="utf-8")
        try:
            pnpm = node_tools.of_pnpm(10).program("pnpm", Cache(default_folder()))
            npm.import_lock(copy, Sandbox.find(str(secrets)), pnpm)
            shutil.copy(copy / "pnpm-lock.yaml", folder)
        except (npm.NpmError, SandboxError, OSError) as error:
            by_hand = "import" if (folder / "yarn.lock").exists() else "install --lockfile-only"
            raise NotReady(
                f"Write a Dockerfile into {folder}, or lock its packages with  npx pnpm@10 {by_hand}  there\n{error}"
            ) from None
