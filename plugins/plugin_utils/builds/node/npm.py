# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Run npm on the controller: downloads, in which no code of packages has the user's logins, and builds."""

from __future__ import annotations

import json
import os
import re
import shutil
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cache
from pathlib import Path

from ...projects.texts import read_text
from ..isolation import user_environment
from ..isolation.sandbox import Sandbox
from ..isolation.tool_output import cause
from ..sources import git

GUARD = Path(__file__).with_name("npm_guard.cjs")
NPM_FILES = "lib/node_modules"  # beside the folder of Node.js, in its own releases
QUIET = ("--ignore-scripts", "--no-audit", "--no-fund")
HOOKS = re.compile(r"(?m)^pnpmfileChecksum:.*")
NO_HOOKS = "--config.ignore-pnpmfile=true"
# A folder without the settings of any project.
NEUTRAL = Path("/")
LOGINS = (
    "\nBranches and the scripts of packages get no logins of registries. If all of them may have these, add ~/.npmrc, "
    "or the variable that the project's .npmrc uses, to platform_build_reads"
)


class NpmError(Exception):
    """npm has failed; the message has the end of its output."""


def install(folder: Path, sandbox: Sandbox, *options: str) -> None:
    """Install the locked packages of a project. Raises `NpmError` and `SandboxError`."""
    download(folder, sandbox, ["ci", *options, *QUIET])


def download(folder: Path, sandbox: Sandbox, arguments: Sequence[str]) -> None:
    """Run a command of npm that downloads packages. Raises `NpmError` and `SandboxError`.

    If npm wants to run code of a package, the user's logins only fill a cache, and the command runs again without them.
    """
    if sandbox.branch:
        _without_logins(folder, sandbox, arguments)
    elif not sandbox.program:
        _run(folder, sandbox.with_logins(), arguments, [], {})
    else:
        with tempfile.TemporaryDirectory(prefix="tandem-npm-") as place:
            notes, packages = Path(place).resolve(), Path(place).resolve() / "cache"
            if _with_logins(folder, sandbox, arguments, notes):
                return
            # The user's own cache has the packages of other projects, and must not be changed by a script.
            arguments = [*arguments, f"--cache={packages}"]
            _with_logins(folder, sandbox, arguments, notes)
            variables = dict(_mirrors(notes, sandbox))
            _without_logins(
                folder, sandbox, [*arguments, "--prefer-offline"], None, [packages, notes / "git"], variables
            )


def install_with_pnpm(folder: Path, sandbox: Sandbox, pnpm: Path, options: Sequence[str]) -> None:
    """Install the locked packages of a project with the program `pnpm`. Raises `NpmError` and `SandboxError`."""
    install = ["install", "--frozen-lockfile", "--ignore-scripts", *options]
    file = folder / "pnpm-lock.yaml"
    lock = read_text(file)
    if sandbox.branch:
        _without_logins(folder, sandbox, [*install, f"--store-dir={folder / '.pnpm-store'}"], pnpm)
    elif not HOOKS.search(lock):
        _run(folder, sandbox.with_logins(), [*install, NO_HOOKS], [], {}, pnpm)
    elif not sandbox.program:
        _run(folder, sandbox.with_logins(), install, [], {}, pnpm)
    else:
        # The lock needs the hooks of a pnpmfile, which can be code of packages. The logins only fill a store.
        with tempfile.TemporaryDirectory(prefix="tandem-pnpm-") as place:
            install += [f"--store-dir={place}/store", f"--config.cache-dir={place}/cache"]
            file.unlink()  # it can be read-only
            file.write_text(HOOKS.sub("", lock), encoding="utf-8")
            with suppress(NpmError):  # hooks can change what package.json asks for
                _run(folder, sandbox.with_logins(), [*install, NO_HOOKS], [], {}, pnpm, [Path(place)])
                install.append("--config.trust-lockfile=true")  # it was just compared with the registry
            file.write_text(lock, encoding="utf-8")
            shutil.rmtree(folder / "node_modules", ignore_errors=True)
            _without_logins(folder, sandbox, [*install, "--prefer-offline"], pnpm, [Path(place)])


def import_lock(folder: Path, sandbox: Sandbox, pnpm: Path) -> None:
    """Write the lock of pnpm with the versions of a project's yarn.lock. Raises `NpmError` and `SandboxError`."""
    settings = (
        "ignore-scripts=true",
        "package-manager-strict=false",
        "manage-package-manager-versions=false",
    )
    options = [NO_HOOKS, *(f"--config.{one}" for one in (*settings, f"store-dir={folder / '.pnpm-store'}"))]
    _without_logins(folder, sandbox, ["import", *options], pnpm)


def _with_logins(folder: Path, sandbox: Sandbox, arguments: Sequence[str], notes: Path) -> bool:
    """Run npm so that it starts only git, and return whether that was all it wanted. See npm_guard.cjs."""
    options = f"{os.environ.get('NODE_OPTIONS', '')} --require {json.dumps(str(GUARD), ensure_ascii=False)}"
    variables = {"NODE_OPTIONS": options, "TANDEM_NPM_NOTES": str(notes)}
    try:
        _run(folder, sandbox.with_logins(), arguments, [GUARD], variables, writable=[notes])
    except NpmError:
        if not (notes / "skipped").exists():  # otherwise that can be the cause
            raise
    return not (notes / "skipped").exists()


def _mirrors(notes: Path, sandbox: Sandbox) -> Iterator[tuple[str, str]]:
    """Copy the repositories that npm has asked for, and return the variables with which git takes the copies."""
    (notes / "git").mkdir()
    count = 0
    for url in sorted(set(read_text(notes / "repositories").split())):
        with suppress(git.GitError):  # npm tries several addresses
            git.run(
                sandbox.with_logins(), notes / "git", "clone", "--quiet", "--mirror", "--", url, str(count)
            )
            yield f"GIT_CONFIG_KEY_{count}", f"url.file://{notes}/git/{count}.insteadOf"
            yield f"GIT_CONFIG_VALUE_{count}", url
            count += 1
    yield "GIT_CONFIG_COUNT", str(count)


def _without_logins(
    folder: Path,
    sandbox: Sandbox,
    arguments: Sequence[str],
    pnpm: Path | None = None,
    writable: Sequence[Path] = (),
    variables: Mapping[str, str] | None = None,
) -> None:
    """Download with the user's registries. Here an `.npmrc` may name any registry, variable, file and program."""
    listed = sandbox.with_logins().run([_program(), "config", "list", "--json"], NEUTRAL)
    known = {} if listed.returncode else json.loads(listed.stdout)
    settings = user_environment.public_settings(known, user_environment.NPM_SETTINGS)
    with tempfile.NamedTemporaryFile("w", prefix="tandem-npmrc-", encoding="utf-8") as file:
        file.writelines(f"{name}={value}\n" for name, value in settings.items())
        file.flush()
        readable = [
            *(Path(name) for name in (file.name, settings.get("cafile")) if name),
            *user_environment.authorities(),
        ]
        further = {**(variables or {}), "npm_config_globalconfig": file.name, "npm_config_git": "git"}
        if pnpm:
            further |= {f"pnpm_config_{name.replace('-', '_')}": value for name, value in settings.items()}
        _run(folder, sandbox.without_logins(), arguments, readable, further, pnpm, writable)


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
        _run(folder, sandbox, arguments, [programs], {**variables, **search}, pnpm)


def _run(
    folder: Path,
    sandbox: Sandbox,
    arguments: Sequence[str],
    readable: Sequence[Path],
    variables: Mapping[str, str],
    pnpm: Path | None = None,
    writable: Sequence[Path] = (),
) -> None:
    program, search = _program(), os.environ["PATH"]
    variables = {**variables, "CI": "1", "npm_config_update_notifier": "false"}
    readable = [*readable, *([pnpm.parents[1]] if pnpm else [])]
    asked = NEUTRAL if sandbox.branch else folder
    node = None if sandbox.reads is None else _managed_node(asked, search)
    if node:  # the manager's files are hidden, so the build starts it directly
        program, readable = "npm", [*readable, node, node.parent / NPM_FILES]
        variables["PATH"] = f"{node}{os.pathsep}{variables.get('PATH', search)}"
    command = [pnpm or program, *arguments]
    done = sandbox.run(
        command, folder, writable=[folder, *writable], readable=readable, variables=variables, merged=True
    )
    if done.returncode != 0:
        refused = any(code in done.stdout for code in ("E401", "E403", "E404"))
        advice = (
            LOGINS
            if refused and sandbox.network and not sandbox.logins
            else sandbox.advice(done.stdout, readable)
        )
        title = "pnpm" if pnpm else "npm"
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
    done = (
        Sandbox.find().with_logins().run(["node", "--print", "process.execPath"], folder, readable=[folder])
    )
    found = Path(done.stdout.strip()).parent
    is_managed = not done.returncode and str(found) not in search.split(os.pathsep)
    return found if is_managed and (found.parent / NPM_FILES).is_dir() else None
