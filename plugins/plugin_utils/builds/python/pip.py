# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Everything that needs a package index goes through pip, so that the machine's own pip settings hold."""

from __future__ import annotations

import json
import os
import re
import shutil
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from importlib.util import find_spec
from pathlib import Path

from packaging.utils import canonicalize_name

from ...projects.requirements_lock import Lock, Pin, local_paths
from ...projects.target import Target
from ..isolation import user_environment
from ..isolation.sandbox import Sandbox
from ..isolation.tool_output import cause

GUARD = Path(__file__).with_name("guard")
SDIST_DOWNLOAD = Path(__file__).with_name("sdist_download.py")
OPTIONS = ("--disable-pip-version-check", "--no-input")
# Wheels are archives with times in them; a fixed time makes two builds of the same source alike (1980-02-01:
# the oldest a zip archive knows, whatever the time zone).
SOURCE_DATE_EPOCH = "318211200"

NO_WHEEL = re.compile(r"No matching distribution found for (?P<package>[\w.-]+)")
SETTING = re.compile(r"(?m)^(?:global|download|:env:)\.([\w-]+)='(.*)'$")
REFUSED = re.compile(r"\b40[13]\b|No matching distribution|EOFError|prompt")
LOGINS = (
    "\nA branch gets no logins of indexes. If it needs them, and every branch may have them, add ~/.netrc, "
    "~/.config/pip or PIP_INDEX_URL to platform_build_reads"
)


class PipError(Exception):
    """pip could not do it; the message has pip's reason."""


def download(
    requirements: str, destination: Path, target: Target, options: Sequence[str], sandbox: Sandbox
) -> None:
    """Download the wheels of a requirements file (text) that fit the hosts. Raises `PipError`."""
    _download(requirements, destination, [*target.pip_options(), *options], sandbox)


def download_source(pin: Pin, options: Sequence[str], folder: Path, sandbox: Sandbox) -> Path | None:
    """Download the source archive with one of a pin's hashes into a folder; None if no index has one.

    `options`: lines of the lock. Raises `PipError` if an index or file can't be read.
    """
    place = sandbox.for_downloads()
    with _settings(sandbox) as (variables, readable):
        asked = {
            "name": pin.name,
            "version": pin.requirement.partition("==")[2],
            "hashes": sorted(pin.hashes),
            "options": list(options),
            "settings": _listed(place, variables, readable),
        }
        done = place.run(
            [sys.executable, "-P", SDIST_DOWNLOAD],
            folder,
            writable=[folder],
            readable=[SDIST_DOWNLOAD, *readable, *local_paths(options)],
            variables=variables,
            given=json.dumps(asked),
        )
    if done.returncode:
        raise PipError(cause(done.stderr))
    return next(folder.iterdir(), None)


def download_backends(lock: Lock, destination: Path, sandbox: Sandbox) -> None:
    """Download the locked build backends, which the controller runs. Raises `PipError`."""
    requirements = "\n".join([*lock.options, *(pin.line() for pin in lock.pins)])
    _download(requirements, destination, ["--no-deps", "--require-hashes", "--only-binary=:all:"], sandbox)


def _download(requirements: str, destination: Path, options: Sequence[str], sandbox: Sandbox) -> None:
    file = destination / "requirements.txt"
    file.write_text(requirements, encoding="utf-8")
    place = sandbox.for_downloads()
    search = os.pathsep.join(filter(None, [str(GUARD), place.environment().get("PYTHONPATH")]))
    command = [*_command(), "download", "--dest", str(destination), *options, "-r", str(file)]
    with _settings(sandbox) as (variables, readable):
        readable += [GUARD, *local_paths(requirements.splitlines())]
        try:
            run(command, destination, place, readable, {**variables, "PYTHONPATH": search})
        except PipError as error:
            raise PipError(
                f"{error}{LOGINS if sandbox.branch and REFUSED.search(str(error)) else ''}"
            ) from None
    file.unlink()


@contextmanager
def _settings(sandbox: Sandbox) -> Iterator[tuple[dict[str, str], list[Path]]]:
    """Return the variables and files with which the pip of a branch finds the user's indexes, without their logins."""
    if not sandbox.branch:
        yield {}, []
        return
    found = user_environment.public_settings(
        _listed(sandbox.with_logins(), {}, []), user_environment.PIP_SETTINGS
    )
    named = local_paths(f"--find-links {word}" for value in found.values() for word in value.split())
    with tempfile.TemporaryDirectory(prefix="tandem-pip-") as place:
        # As settings of the system: files and variables that `platform_build_reads` names win.
        file = Path(place, "pip/pip.conf")
        file.parent.mkdir()
        lines = ["[global]", *(f"{name} = {value}" for name, value in found.items())]
        file.write_text("\n".join(lines), encoding="utf-8")
        yield {"XDG_CONFIG_DIRS": place}, [file, *named, *user_environment.authorities()]


def _listed(sandbox: Sandbox, variables: Mapping[str, str], readable: Sequence[Path]) -> dict[str, str]:
    """Return the settings that pip has in a sandbox by name, such as `index-url`; variables win over files."""
    listed = sandbox.run([*_command(), "config", "list"], readable=readable, variables=variables).stdout
    lines = sorted(listed.splitlines(), key=lambda line: (line.startswith(":"), line.startswith("d")))
    return {name: value.replace("\\n", " ") for name, value in SETTING.findall("\n".join(lines))}


def install_backends(requires: Sequence[str], prefix: Path, backends: Path, sandbox: Sandbox) -> None:
    """Install build requirements from a folder of wheels into a virtual environment. Raises `PipError`."""
    if requires:
        words = ["--python", str(prefix / "bin/python"), "install", *_only(backends), "--", *requires]
        run([*_command(), *words], prefix, sandbox, [backends], build_variables(sandbox, {}))


def build(
    folder: Path, destination: Path, backends: Path, sandbox: Sandbox, variables: Mapping[str, str]
) -> None:
    """Build a folder's own wheel, also if its backend asks for further packages of `backends`. Raises `PipError`.

    `variables`: part of the environment, unless the user has set them.
    """
    # The controller's Python builds it, but it is the hosts' Python that must fulfil requires-python.
    options = ["--use-pep517", "--no-deps", "--ignore-requires-python", "--wheel-dir", str(destination)]
    command = [*_command(), "wheel", *options, *_only(backends), str(folder)]
    run(command, folder.parent, sandbox, [backends], build_variables(sandbox, variables))


def _only(backends: Path) -> list[str]:
    """Return the options with which only locked packages get into the environment of a build."""
    return ["--no-index", "--find-links", str(backends), "--no-cache-dir"]


def build_variables(sandbox: Sandbox, defaults: Mapping[str, str]) -> dict[str, str | None]:
    """Return what changes in the variables of a build: it gets no settings of pip, which could add an index."""
    own = sandbox.environment()
    return {
        **{name: value for name, value in defaults.items() if name not in own},
        **{name: None for name in own if name.startswith("PIP_")},
        "PIP_CONFIG_FILE": os.devnull,
    }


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


def run(
    command: Sequence[str | Path],
    folder: Path,
    sandbox: Sandbox,
    readable: Sequence[Path],
    variables: Mapping[str, str | None],
    name: str = "pip",
) -> None:
    """Run pip or a build in a folder, which it can change. Raises `PipError`, whose message calls it `name`."""
    variables = {**variables, "SOURCE_DATE_EPOCH": SOURCE_DATE_EPOCH, "PYTHONDONTWRITEBYTECODE": "1"}
    done = sandbox.run(
        command, folder, writable=[folder], readable=readable, variables=variables, merged=True
    )
    if done.returncode != 0:
        raise PipError(f"{name} failed:\n{cause(done.stdout)}")
