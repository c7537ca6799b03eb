"""Choose the kind of an application by all its signs, and return its entry with all that the user has to know."""

from __future__ import annotations

import re
import shlex
import shutil
import tempfile
import zipfile
from collections.abc import Sequence
from pathlib import Path

from ansible_collections.tandem.platform.plugins.plugin_utils.projects import layout, lock_commands
from ansible_collections.tandem.platform.plugins.plugin_utils.projects.target import Target

from tandem_cli.scaffold.apps import deciding, images, node, programs, python, sites
from tandem_cli.scaffold.apps.application import Application
from tandem_cli.scaffold.apps.project import NotLocked, NotReady, Project, collect
from tandem_cli.scaffold.apps.python_code import read_code
from tandem_cli.scaffold.apps.tables import languages
from tandem_cli.scaffold.catalog import label

REQUIREMENT = re.compile(r"([A-Za-z0-9][\w.-]*)(\[[\w,.-]+\])?==\d[\w.!+]*")
OF_PROGRAMS = ("Cargo.toml", "pom.xml", "gradlew")  # above target/release/shop or target/shop.jar


def read_application(path: Path, groups: Sequence[str] | None = None, platform: Path = Path()) -> Application:
    """Return the application in a folder or file, or a package such as `name==1.0`. Raises `NotReady`.

    `groups`: of dependencies, for a new lock. `platform`: the folder for the lock of a package.
    """
    if path.is_dir():
        app = _read_folder(path, groups)
    elif not path.exists():
        app = _read_requirement(path, platform)
    elif path.suffix == ".whl":
        return _read_wheel(path)
    elif re.search(r"(?i)dockerfile|containerfile", path.name):
        app = images.decide(_begin(path.parent), path.name)
    else:
        source = [one for one in path.parents[1:3] if any((one / name).exists() for name in OF_PROGRAMS)]
        app = programs.decide(collect(source[0]) if source else Project(path, path), path)
    if app.source == "app" and app.project.dockerfile:
        images.name_unused(app, app.project.dockerfile)
    if app.project.glob(".env") and not app.get("static"):
        file = app.project.folder / ".env"
        app.note(f"releases are without {file}. If it needs that, name it in `env_file`")
    app.remarks += deciding.remarks(app.project)
    return app


def _begin(folder: Path) -> Application:
    return Application(project=collect(folder), name=label(folder.resolve().name, "app"), path=folder)


def _read_folder(folder: Path, groups: Sequence[str] | None) -> Application:
    """Return the application in a folder. What has a server wins over what only builds pages. Raises `NotReady`."""
    app = _begin(folder)
    project, code, framework = app.project, read_code(app.project.trees), node.framework(app.project)
    other = next((one for one in languages() if project.glob(one.manifest)), None)
    has_other_code = other and not other.site
    has_python = project.glob(*layout.PYTHON_FILES)
    if has_python and (code.servers or python.is_started(app) or project.frameworks("python", "server")):
        _use_inner(app, f"{code.base}/{code.servers[0].target.replace('.', '/')}" if code.servers else "")
        return python.decide(app, code, groups)
    has_server = (framework and framework.kind == "server") or node.start_line(project)[1].startswith("node ")
    if project.package and (has_server or (framework and not has_other_code) or not (other or has_python)):
        return _decide_node(app, groups)
    if other and other.name == "Go" and (program := programs.of_go(project)):
        return programs.decide(project, program)
    if not (other or has_python) and (pages := sites.folder_of_pages(app)):
        return sites.decide(app, pages)
    if project.dockerfile:
        return images.decide(app, project.dockerfile)
    if has_python and not has_other_code and (project.trees or not (other or app.signs.names("project"))):
        return python.decide(app, code, groups)
    raise programs.way(project, other) if other else _no_project(project)


def _use_inner(app: Application, module: str) -> None:
    """Use the sign of the folder that has the application. Raises `NotReady` if that has packages of its own."""
    for name in app.signs.names("project"):
        if module.removeprefix("./").startswith(f"{name}/"):
            has_own = app.project.glob(f"{name}/pyproject.toml", f"{name}/requirements.txt")
            if has_own and not app.project.glob("requirements*"):
                raise _no_project(app.project)
            app.use("project", name)


def _decide_node(app: Application, groups: Sequence[str] | None) -> Application:
    """Return a project for Node.js. Its Dockerfile counts if releases can't install or start it as it is."""
    project, locks = app.project, set(app.signs.names("lock"))
    has_other_lock = locks and not locks & layout.NODE_LOCKS.keys()
    if project.dockerfile and (has_other_lock or node.leads_elsewhere(project)):
        return images.decide(app, project.dockerfile)
    has_pages = project.glob("index.html") and not project.scripts.keys() & {"build", "start"}
    if has_pages or not (member := node.member(project)):
        return node.decide(app)
    app.use("project", member)
    app.use("manifest", "package.json")
    if line := node.start_line(project)[0]:
        app.use(*line.place)
    for branch in ("variable", "framework", "lock"):
        app.note(f"the entry is that of {member}; other folders' variables and packages do not count", branch)
    found = _read_folder(project.folder / member, groups)
    found.remarks += deciding.remarks(project)
    return found


def _no_project(project: Project) -> NotReady:
    """Return the error for a folder without a project."""
    inner = {project.folder / name for name in project.signs.names("project")}
    inner |= {file.parent for name in ("*/index.html", "*/Dockerfile") for file in project.folder.glob(name)}
    if inner:
        return NotReady(f"Name one of these folders: {', '.join(map(str, sorted(inner)))}")
    if project.trees:
        return NotReady(f"Write the packages that it needs into {project.folder}/requirements.txt")
    kinds = "pyproject.toml, requirements.txt, package.json or index.html"
    return NotReady(f"Write a Dockerfile into {project.folder}, or name a program, or a folder with {kinds}")


def _read_wheel(wheel: Path) -> Application:
    lock = Path(f"{wheel}.lock")
    if not zipfile.is_zipfile(wheel):
        raise NotReady(f"Build {wheel} again: it is no wheel")
    with tempfile.TemporaryDirectory() as folder, zipfile.ZipFile(wheel) as archive:
        archive.extractall(folder)
        if lock.exists():
            shutil.copy(lock, Path(folder, lock_commands.LOCK_NAME))
        project = collect(Path(folder))
        app = Application(project=project, name=label(wheel.name.split("-")[0], "app"), path=wheel)
        app.use("manifest", lock_commands.LOCK_NAME)
        points = "".join(map(project.read, project.glob("*.dist-info/entry_points.txt")))
        scripts = re.findall(r"(\S+) *= *(\S+)", points.partition("[console_scripts]")[2].partition("\n[")[0])
        missing = python.describe_code(app, read_code(project.trees), dict(scripts))
        if missing or not lock.exists():
            raise NotReady(f"Lock its dependencies: {_lock_command([str(wheel.absolute()), *missing], lock)}")
        deciding.finish(app)
        app.remarks = deciding.remarks(project)
        return app


def _read_requirement(named: Path, platform: Path) -> Application:
    if not (requirement := REQUIREMENT.fullmatch(str(named))):
        raise NotReady(f"Correct the path {named}: nothing is there")
    path, name = platform / named, requirement[1].lower()
    if not Path(f"{path}.lock").exists():
        raise NotLocked(platform, _lock_command([str(named)], Path(f"{path}.lock")))
    app = Application(project=Project(path, path), name=label(name, "app"), path=path)
    app.set("command", [name], "the name of the package")
    app.todo("complete `command`, so that it listens on ${PORT}. Add its variables, `database` and `volumes`")
    return deciding.finish(app)


def _lock_command(requirements: list[str], lock: Path) -> str:
    command = lock_commands.MAKE_LOCK.format(python=Target.python, source="-", lock=shlex.quote(str(lock)))
    return f"printf '%s\\n' {shlex.join(requirements)} | {command}"
