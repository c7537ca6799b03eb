# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Build a project's wheel with the hooks of its build backend (PEP 517), in an environment that is kept.

pip would install the backend again for each build, which takes most of its time.
"""

from __future__ import annotations

import hashlib
import os
import shutil
import sys
import tempfile
import tomllib
import venv
from collections.abc import Mapping, Sequence
from pathlib import Path

from ...projects.texts import read_text
from ..isolation.sandbox import Sandbox
from . import pip
from .backend import DEFAULT

DEFAULT_BACKEND = "setuptools.build_meta:__legacy__"
# Each hook gets its own process, as the standard asks. Nothing is built if the first one needs further packages.
HOOKS = """
import importlib, operator, os, sys
source, destination, name, *paths = sys.argv[1:]
os.chdir(source)
sys.argv, sys.path[:0] = ["build"], map(os.path.abspath, paths)
module, _, attribute = name.partition(":")
backend = importlib.import_module(module)
backend = operator.attrgetter(attribute)(backend) if attribute else backend
if os.fork() == 0:
    sys.exit(3 if getattr(backend, "get_requires_for_build_wheel", lambda _: [])(None) else 0)
code = os.waitstatus_to_exitcode(os.wait()[1])
if code != 0:
    sys.exit(code != 3)
backend.build_wheel(destination, None)
"""


def build(
    folder: Path, destination: Path, backends: Path, sandbox: Sandbox, variables: Mapping[str, str]
) -> None:
    """Build a folder's own wheel with the build backends of a folder of wheels. Raises `PipError`.

    `variables`: part of the environment, unless the user has set them.
    """
    system = tomllib.loads(read_text(folder / "pyproject.toml")).get("build-system", {})
    changes = {**pip.build_variables(sandbox, variables), "PYTHONPATH": None}
    try:
        prefix = _environment(backends, system.get("requires", DEFAULT), sandbox)
        backend = [system.get("build-backend", DEFAULT_BACKEND), *system.get("backend-path", [])]
        command = [prefix / "bin/python", "-P", "-c", HOOKS, folder, destination, *backend]
        path = os.pathsep.join([str(prefix / "bin"), *os.get_exec_path()])
        pip.run(command, folder.parent, sandbox, [prefix], changes | {"PATH": path}, "the build")
        if not any(destination.glob("*.whl")):
            pip.build(folder, destination, backends, sandbox, variables)
    except pip.PipError as error:
        raise pip.PipError(f"{error}{sandbox.advice(str(error))}") from None


def _environment(backends: Path, requires: Sequence[str], sandbox: Sandbox) -> Path:
    """Return a virtual environment with these requirements from a folder of wheels. Builds can only read it."""
    # What a branch has asked for is never used for the user's own code.
    key = sandbox.key(hashlib.sha256(repr([sys.base_prefix, *requires]).encode()).hexdigest()[:16])
    link = backends.with_name(f"{backends.name}-{key}")
    if not (link / "bin/python").exists():
        # Its scripts contain its path, so it can't be moved when it is complete.
        new = Path(tempfile.mkdtemp(prefix=f"{link.name}.", dir=link.parent)).resolve()
        try:
            venv.create(new, symlinks=True)
            pip.install_backends(requires, new, backends, sandbox)
        except BaseException:
            shutil.rmtree(new)
            raise
        (new / "link").symlink_to(new)
        (new / "link").replace(link)
    return link.resolve()
