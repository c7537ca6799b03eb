# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Everything that needs a package index goes through pip, so that the machine's own pip settings hold."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Mapping, Sequence
from importlib.util import find_spec
from pathlib import Path

from packaging.utils import canonicalize_name

from . import build_inputs, children
from .lock import Lock
from .sandbox import Sandbox
from .target import Target
from .tool_output import cause

TIMEOUT_SECONDS = 1200
OPTIONS = ("--disable-pip-version-check", "--no-input")
# Wheels are archives with times in them; a fixed time makes two builds of the same source alike (1980-02-01:
# the oldest a zip archive knows, whatever the time zone).
SOURCE_DATE_EPOCH = "318211200"

NO_WHEEL = re.compile(r"No matching distribution found for (?P<package>[\w.-]+)")
SETTING = re.compile(r"(?m)^(?:global|download|:env:)\.([\w-]+)='(.*)'$")


class PipError(Exception):
    """pip could not do it; the message has pip's reason."""


def download(
    requirements: str, destination: Path, target: Target, options: Sequence[str], sandbox: Sandbox
) -> None:
    """Download the wheels of a requirements file (text) that fit the hosts. Raises `PipError`."""
    _download(requirements, destination, [*target.pip_options(), *options], sandbox)


def settings() -> dict[str, str]:
    """Return the user's settings of pip by name, such as `index-url`; variables win over files."""
    listed = children.run([*_command(), "config", "list"], capture_output=True, text=True).stdout
    lines = sorted(listed.splitlines(), key=lambda line: (line[0] == ":", line[0] == "d"))
    return {name: value.replace("\\n", " ") for name, value in SETTING.findall("\n".join(lines))}


def download_backends(lock: Lock, destination: Path, sandbox: Sandbox) -> None:
    """Download the locked build backends, which the controller runs. Raises `PipError`."""
    requirements = "\n".join([*lock.options, *(pin.line() for pin in lock.pins)])
    _download(requirements, destination, ["--no-deps", "--require-hashes", "--only-binary=:all:"], sandbox)


def _download(requirements: str, destination: Path, options: Sequence[str], sandbox: Sandbox) -> None:
    file = destination / "requirements.txt"
    file.write_text(requirements, encoding="utf-8")
    environment = build_inputs.for_pip(os.environ, sandbox.reads or ()) if sandbox.branch else os.environ
    run(
        [*_command(), "download", "--dest", str(destination), *options, "-r", str(file)],
        destination,
        environment,
    )
    file.unlink()


def install_backends(requires: Sequence[str], prefix: Path, backends: Path, sandbox: Sandbox) -> None:
    """Install build requirements from a folder of wheels into a virtual environment. Raises `PipError`."""
    if requires:
        words = ["--python", str(prefix / "bin/python"), "install", *_only(backends), "--", *requires]
        run(sandbox.wrap([*_command(), *words], prefix, [backends]), prefix, build_environment(sandbox))


def build(
    folder: Path, destination: Path, backends: Path, sandbox: Sandbox, variables: Mapping[str, str]
) -> None:
    """Build a folder's own wheel, also if its backend asks for further packages of `backends`. Raises `PipError`.

    `variables`: part of the environment, unless the user has set them.
    """
    # The controller's Python builds it, but it is the hosts' Python that must fulfil requires-python.
    options = ["--use-pep517", "--no-deps", "--ignore-requires-python", "--wheel-dir", str(destination)]
    command = [*_command(), "wheel", *options, *_only(backends), str(folder)]
    environment = {**variables, **build_environment(sandbox)}
    run(sandbox.wrap(command, folder.parent, [backends]), folder.parent, environment)


def _only(backends: Path) -> list[str]:
    """Return the options with which only locked packages get into the environment of a build."""
    return ["--no-index", "--find-links", str(backends), "--no-cache-dir"]


def build_environment(sandbox: Sandbox) -> dict[str, str]:
    """Return the variables of a build without the machine's settings of pip, which could add an index."""
    own = {name: value for name, value in sandbox.environment().items() if not name.startswith("PIP_")}
    return own | {"PIP_CONFIG_FILE": os.devnull}


def without_wheel(message: str) -> str:
    """Return the normal name of the package of which pip has found no wheel for the hosts; empty for other errors."""
    found = NO_WHEEL.search(message)
    return canonicalize_name(found["package"]) if found else ""


def _command() -> list[str]:
    if find_spec("pip") is not None:
        return [sys.executable, "-m", "pip", *OPTIONS]
    for name in ("pip3", "pip"):
        found = shutil.which(name)
        if found:
            return [found, *OPTIONS]
    raise PipError(
        f"there is no pip on the controller. Next: {sys.executable} -m ensurepip, or apt install python3-pip"
    )


def run(command: Sequence[str], folder: Path, environment: Mapping[str, str], name: str = "pip") -> None:
    """Run pip or a build in a folder. Raises `PipError`, whose message calls it `name`."""
    done = children.run(
        command,
        cwd=folder,
        env={**environment, "SOURCE_DATE_EPOCH": SOURCE_DATE_EPOCH, "PYTHONDONTWRITEBYTECODE": "1"},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        timeout=TIMEOUT_SECONDS,
        text=True,
    )
    if done.returncode != 0:
        raise PipError(f"{name} failed:\n{cause(done.stdout)}")
