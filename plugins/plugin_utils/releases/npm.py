# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Run npm on the controller: downloads, which run no scripts of packages, and builds in the sandbox."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import tempfile
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path

from . import build_inputs, children
from .sandbox import Sandbox
from .tool_output import cause

TIMEOUT_SECONDS = 1200
NPM_FILES = "lib/node_modules"  # beside the folder of Node.js, in its own releases
QUIET = ("--ignore-scripts", "--no-audit", "--no-fund")
# A folder without the settings of any project.
NEUTRAL = Path("/")
LOGINS = (
    "\nA branch gets no logins of registries. If every branch may have them, add ~/.npmrc, or the variable that "
    "its .npmrc uses, to platform_build_reads"
)


class NpmError(Exception):
    """npm has failed; the message has the end of its output."""


def install(folder: Path, sandbox: Sandbox, *options: str) -> None:
    """Install the locked packages of a project. Raises `NpmError` and `SandboxError`."""
    download(folder, sandbox, ["ci", *options, *QUIET])


def download(folder: Path, sandbox: Sandbox, arguments: Sequence[str], pnpm: Path | None = None) -> None:
    """Run a command of npm, or of the program `pnpm`, that downloads packages. Raises `NpmError` and `SandboxError`."""
    if not sandbox.branch:
        _run(folder, sandbox.for_downloads(), arguments, [], {}, pnpm)
        return
    # The branch's .npmrc can name any registry, variable, file and program.
    listed = children.run([_program(), "config", "list", "--json"], cwd=NEUTRAL, capture_output=True)
    settings = build_inputs.npm_settings({} if listed.returncode else json.loads(listed.stdout))
    named = [settings.get("cafile"), *(os.environ.get(name) for name in sorted(build_inputs.AUTHORITIES))]
    with tempfile.NamedTemporaryFile("w", prefix="tandem-npmrc-", encoding="utf-8") as file:
        file.writelines(f"{name}={value}\n" for name, value in settings.items())
        file.flush()
        readable = [Path(name) for name in (file.name, *named) if name and Path(name).exists()]
        variables = {"npm_config_globalconfig": str(Path(file.name).resolve()), "npm_config_git": "git"}
        if pnpm:
            readable.append(pnpm.parents[1])
            variables |= {f"pnpm_config_{name.replace('-', '_')}": value for name, value in settings.items()}
        _run(folder, sandbox.for_downloads(), arguments, readable, variables, pnpm)


def run(folder: Path, sandbox: Sandbox, *arguments: str) -> None:
    """Run npm in a folder. Raises `NpmError` and `SandboxError`."""
    _run(folder, sandbox, arguments, [], {})


def run_pnpm(
    folder: Path, sandbox: Sandbox, pnpm: Path, variables: Mapping[str, str], *arguments: str
) -> None:
    """Run the program `pnpm` in a folder, with further variables. Raises `NpmError` and `SandboxError`."""
    with tempfile.TemporaryDirectory(prefix="tandem-programs-") as place:
        programs = Path(place).resolve()
        (programs / "pnpm").symlink_to(pnpm)  # for scripts that start other ones
        search = {"PATH": f"{programs}{os.pathsep}{os.environ['PATH']}"}
        _run(folder, sandbox, arguments, [pnpm.parents[1], programs], {**variables, **search}, pnpm)


def _run(
    folder: Path,
    sandbox: Sandbox,
    arguments: Sequence[str],
    readable: Sequence[Path],
    variables: Mapping[str, str],
    pnpm: Path | None = None,
) -> None:
    program, environment = _program(), {**sandbox.environment(), **variables}
    search = os.environ["PATH"]
    node = None if sandbox.reads is None else _managed_node(NEUTRAL if sandbox.branch else folder, search)
    if node:  # the manager's files are hidden, so the build starts it directly
        program, readable = "npm", [*readable, node, node.parent / NPM_FILES]
        environment["PATH"] = f"{node}{os.pathsep}{variables.get('PATH', search)}"
    title = "pnpm" if pnpm else "npm"
    try:
        done = children.run(
            sandbox.wrap([str(pnpm or program), *arguments], folder, readable),
            cwd=folder,
            env={**environment, "CI": "1", "npm_config_update_notifier": "false"},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            timeout=TIMEOUT_SECONDS,
            text=True,
        )
    except subprocess.TimeoutExpired:
        raise NpmError(f"{title} {arguments[0]} did not end within {TIMEOUT_SECONDS} s") from None
    if done.returncode != 0:
        refused = sandbox.network and any(code in done.stdout for code in ("E401", "E403", "E404"))
        advice = LOGINS if refused else sandbox.advice(done.stdout, readable)
        raise NpmError(f"{title} {' '.join(arguments[:2])} failed:\n{cause(done.stdout)}{advice}")


def _program() -> str:
    program = shutil.which("npm")
    if program is None:
        raise NpmError(
            "npm, which builds static files and projects for Node.js, is not installed on the controller. "
            "Next: apt-get install --no-install-recommends nodejs npm"
        )
    return program


# Once, before the build: it could write files that tell the manager what to start.
@cache
def _managed_node(folder: Path, search: str) -> Path | None:
    """Return the folder of the Node.js that a version manager starts in `folder`; None if `search`, PATH, has it."""
    try:
        done = children.run(
            ["node", "--print", "process.execPath"], cwd=folder, capture_output=True, text=True
        )
    except OSError:
        return None  # npm reports it
    found = Path(done.stdout.strip()).parent
    is_managed = not done.returncode and str(found) not in search.split(os.pathsep)
    return found if is_managed and (found.parent / NPM_FILES).is_dir() else None
