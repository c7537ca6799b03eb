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

from tandem_cli.scaffold.application import label
from tandem_cli.scaffold.apps import deciding, images, node, programs, python, sites
from tandem_cli.scaffold.apps.application import Application
from tandem_cli.scaffold.apps.project import DOCKERFILES, NotLocked, NotReady, Project, collect
from tandem_cli.scaffold.apps.python_code import read_code
from tandem_cli.scaffold.apps.tables import table

REQUIREMENT = re.compile(r"([A-Za-z0-9][\w.-]*)(\[[\w,.-]+\])?==\d[\w.!+]*")


def read_application(path: Path, groups: Sequence[str] | None = None, platform: Path = Path()) -> Application:
    """Return the application in a folder or file, or a package such as `name==1.0`. Raises `NotReady`.

    `groups`: of dependencies, for a new lock. `platform`: the folder for the lock of a package.
    """
    if not path.exists() and REQUIREMENT.fullmatch(str(path)):
        return _closed(_read_requirement(str(path), platform))
    if not path.exists():
        raise NotReady(f"Correct the path {path}: nothing is there")
    if path.is_dir():
        return _decide(_begin(path), groups)
    if path.suffix == ".whl":
        return _read_wheel(path)
    if re.search(r"(?i)dockerfile|containerfile", path.name):
        return _closed(images.decide(_begin(path.parent), path.name))
    # A program that was built in its project, such as target/release/shop or target/shop.jar.
    own = [
        one
        for one in path.parents[1:3]
        for name in ("Cargo.toml", "pom.xml", "gradlew")
        if (one / name).exists()
    ]
    return _closed(programs.decide(collect(own[0]) if own else Project(path, path), path))


def _begin(folder: Path) -> Application:
    return Application(project=collect(folder), name=label(folder.resolve().name, "app"), path=folder)


def _closed(app: Application) -> Application:
    """Return an application with the remarks about all signs that its keys do not use."""
    for file in app.project.glob(*DOCKERFILES)[:1] if app.source == "app" else ():
        images.name_unused(app, file)
    if app.project.glob(".env") and not app.get("static"):
        app.note(
            f"releases are without {app.project.folder / '.env'}. If it needs that, name it in `env_file`"
        )
    app.remarks += deciding.remarks(app.project)
    return app


def _decide(app: Application, groups: Sequence[str] | None) -> Application:
    """Return the application in a folder. What has a server wins over what only builds pages. Raises `NotReady`."""
    project, code, row = app.project, read_code(app.project.trees), node.framework(app.project)
    dockerfile, is_python = "".join(project.glob(*DOCKERFILES)[:1]), project.glob(*layout.PYTHON_FILES)
    other: dict[str, str] = next(
        (one for one in table("frameworks")["languages"] if project.glob(one["manifest"])), {}
    )
    is_tool = not other or "site" in other
    lines = " ".join(line.text for line in (*app.declared("web"), *app.declared("process")))
    is_started = re.search(rf"\b(python3?|celery|{'|'.join(python.SERVERS)}) ", lines)
    if is_python and (code.servers or is_started or project.frameworks("python", "server")):
        _use_inner(app, f"{code.base}/{code.servers[0].target.replace('.', '/')}" if code.servers else "")
        return _closed(python.decide(app, code, groups))
    has_server = (row and row.kind == "server") or node.start_line(project)[1].startswith("node ")
    if project.package and (has_server or (row and is_tool) or not (other or is_python)):
        return _decide_node(app, dockerfile, groups)
    if other.get("name") == "Go" and (program := programs.of_go(project)):
        return _closed(programs.decide(project, program))
    named = (one for one in app.declared("root") if re.fullmatch(r"\w[\w/-]*", one.text))
    root = Path(project.folder, *(one.text for one in named if app.use(*one.place)))
    if (
        not (other or is_python)
        and (root / "index.html").is_file()
        and not (dockerfile and sites.published_code(root))
    ):
        return _closed(sites.decide(app, root))
    if dockerfile:
        return _closed(images.decide(app, dockerfile))
    if is_python and is_tool and (project.trees or not (other or app.signs.names("project"))):
        return _closed(python.decide(app, code, groups))
    raise programs.way(project, other) if other else _no_project(project)


def _use_inner(app: Application, module: str) -> None:
    """Use the sign of the folder that has the application. Raises `NotReady` if that has packages of its own."""
    for name in (
        name for name in app.signs.names("project") if module.removeprefix("./").startswith(f"{name}/")
    ):
        if app.project.glob(f"{name}/pyproject.toml", f"{name}/requirements.txt") and not app.project.glob(
            "requi*"
        ):
            raise _no_project(app.project)
        app.use("project", name)


def _decide_node(app: Application, dockerfile: str, groups: Sequence[str] | None) -> Application:
    """Return a project for Node.js. Its Dockerfile counts if releases can't install or start it as it is."""
    project, locks = app.project, set(app.signs.names("lock"))
    has_pages = project.glob("index.html") and not project.scripts.keys() & {"build", "start"}
    if dockerfile and ((locks and not locks & layout.NODE_LOCKS.keys()) or node.leads_elsewhere(project)):
        return _closed(images.decide(app, dockerfile))
    if has_pages or not (member := node.member(project)):
        return _closed(node.decide(project))
    found, line = read_application(project.folder / member, groups), node.start_line(project)[0]
    for place in (("project", member), ("manifest", "package.json"), line.place if line else ("",)):
        app.use(*place)
    for branch in ("variable", "framework", "lock"):
        app.note(
            f"the entry is that of {member}; variables and packages of other folders do not count", branch
        )
    found.remarks += deciding.remarks(project)
    return found


def _no_project(project: Project) -> NotReady:
    """Return the error for a folder without a project."""
    files = [*project.folder.glob("*/index.html"), *project.folder.glob("*/Dockerfile")]
    inner = {
        *(project.folder / name for name in project.signs.names("project")),
        *(one.parent for one in files),
    }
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
        app = Application(
            project=collect(Path(folder)), name=label(wheel.name.split("-")[0], "app"), path=wheel
        )
        app.use("manifest", lock_commands.LOCK_NAME)
        points = "".join(map(app.project.read, app.project.glob("*.dist-info/entry_points.txt")))
        scripts = re.findall(r"(\S+) *= *(\S+)", points.partition("[console_scripts]")[2].partition("\n[")[0])
        missing = python.describe_code(app, read_code(app.project.trees), dict(scripts))
        if missing or not lock.exists():
            raise NotReady(f"Lock its dependencies: {_lock_command([str(wheel.absolute()), *missing], lock)}")
        return _closed(deciding.finish(app))


def _read_requirement(text: str, platform: Path) -> Application:
    path, name = platform / text, re.split(r"[\[=]", text)[0].lower()
    if not Path(f"{path}.lock").exists():
        raise NotLocked(platform, _lock_command([text], Path(f"{path}.lock")))
    app = Application(project=Project(path, path), name=label(name, "app"), path=path)
    app.set("command", [name], "the name of the package")
    app.todo(
        "complete `command`, so that it listens on ${PORT}, and add its variables, `database` and `volumes`"
    )
    return deciding.finish(app)


def _lock_command(requirements: list[str], lock: Path) -> str:
    command = lock_commands.MAKE_LOCK.format(python=Target.python, source="-", lock=shlex.quote(str(lock)))
    return f"printf '%s\\n' {shlex.join(requirements)} | {command}"
