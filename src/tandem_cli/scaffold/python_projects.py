"""Read a project in Python: a folder, or a wheel."""

from __future__ import annotations

import shlex
import tempfile
import tomllib
import zipfile
from collections.abc import Sequence
from dataclasses import replace
from importlib import metadata
from pathlib import Path

from ansible_collections.tandem.platform.plugins.plugin_utils.builds.inputs import reader
from ansible_collections.tandem.platform.plugins.plugin_utils.builds.sources.folders import read_project
from ansible_collections.tandem.platform.plugins.plugin_utils.projects import asked_versions, lock_commands
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.target import Target
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.texts import read_text

from tandem_cli.scaffold import node_projects
from tandem_cli.scaffold.application import Application, NotLocked, NotReady, label
from tandem_cli.scaffold.python_entries import Code, describe, with_included

# A build backend would leave these out.
BESIDE_PACKAGES = {"alembic.ini", "manage.py", "migrations", "prestart.sh", "Procfile"}


def read_folder(folder: Path, groups: Sequence[str] | None = None) -> Application:
    """Return the application in a folder. `groups`: of dependencies, for a new lock. Raises `NotReady`."""
    file = folder / "pyproject.toml"
    try:
        project = tomllib.loads(read_text(file))
    except tomllib.TOMLDecodeError as error:
        raise NotReady(f"Correct {file}: {error}") from None
    about = project.get("project") or project.get("tool", {}).get("poetry", {})
    read = reader(folder)
    names = {path.name for path in folder.iterdir()}
    lock = folder / lock_commands.lock_file(names, read)
    sources = [
        folder / name
        for name in ("pyproject.toml", *lock_commands.REQUIREMENTS, "Pipfile", "setup.cfg", "setup.py")
    ]
    sources = [source for source in sources if source.exists()]
    if not lock.exists() and not sources:
        raise NotReady(f"Write the packages that it needs into {folder}/requirements.txt")
    local = project.get("tool", {}).get("tandem", {}).get("local", [])  # packages of the same repository
    scripts = {key: value for key, value in about.get("scripts", {}).items() if isinstance(value, str)}
    code = Code.read(folder, [lock] if lock.exists() else sources, scripts, [folder / path for path in local])
    found, missing = describe(label(str(about.get("name", folder.resolve().name)), "app"), folder, code)
    asked = asked_versions.python(read)
    version = asked.version if asked else Target.python
    command = lock_commands.lock_command(str(folder), names, read, version, missing, groups)
    if not lock.exists() or groups is not None:
        is_private = any("git+" in with_included(source) for source in sources)  # may need the user's keys
        if "uv pip compile" in command and (is_private or "setup.py" in command or command.startswith("cd ")):
            raise NotReady(f"Lock its packages: {command}")
        raise NotLocked(command, folder)
    if missing:
        listed = file if about.get("dependencies") else next(iter(sources[file.exists() :]), file)
        raise NotReady(
            f"Add to the dependencies in {listed}: {', '.join(missing)}; or choose a group that has it, with --group",
            f"Lock its packages: {command}",
        )
    needs_folder = names & BESIDE_PACKAGES or "working_dir" in found.keys
    whole = {"package": False} if needs_folder and read_project(folder).is_package else {}
    return with_bundler(replace(found, keys={"python": version, **whole, **found.keys}))


def read_wheel(wheel: Path) -> Application:
    """Return the application in a wheel. Raises `NotReady`."""
    lock = Path(f"{wheel}.lock")
    if not zipfile.is_zipfile(wheel):
        raise NotReady(f"Build {wheel} again: it is no wheel")
    with tempfile.TemporaryDirectory() as folder, zipfile.ZipFile(wheel) as archive:
        archive.extractall(folder)
        (information,) = Path(folder).glob("*.dist-info")
        scripts = metadata.PathDistribution(information).entry_points.select(group="console_scripts")
        declared = lock if lock.exists() else information / "METADATA"
        code = Code.read(Path(folder), [declared], {script.name: script.value for script in scripts})
        found, missing = describe(label(wheel.name.partition("-")[0], "app"), wheel, code)
    if missing or not lock.exists():
        requirements = shlex.join([str(wheel.absolute()), *missing])
        python = Target.python
        command = lock_commands.MAKE_LOCK.format(python=python, source="-", lock=shlex.quote(str(lock)))
        raise NotReady(f"Lock its dependencies: printf '%s\\n' {requirements} | {command}")
    return found


def with_bundler(application: Application) -> Application:
    """Return an application whose build begins with that of its package.json, if it has one."""
    folder, keys = application.path, application.keys
    tool = node_projects.package_manager(folder) if (folder / "package.json").is_file() else ""
    if not tool or "build" not in node_projects.scripts_of(node_projects.read_json(folder / "package.json")):
        return application
    build = keys.get("build", {})
    commands = [[tool, "run", "build"], *build.get("commands", [])]
    node = {"python": keys["python"], "node": node_projects.version(folder)}
    return replace(application, keys=node | keys | {"build": build | {"commands": commands}})
