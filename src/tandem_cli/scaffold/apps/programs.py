"""Compiled programs, and the way to one, or to an image, for the languages that releases can't build."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

from ansible_collections.tandem.platform.plugins.plugin_utils.projects.texts import read_text

from tandem_cli.scaffold.apps import deciding, processes, stores, variables
from tandem_cli.scaffold.apps.application import Application
from tandem_cli.scaffold.apps.project import NotReady, Project
from tandem_cli.scaffold.apps.tables import Language
from tandem_cli.scaffold.catalog import label

COMPILED, SCRIPT = b"\x7fELF", b"#!"
MAIN = re.compile(r"(?ms)\A(?!.*build ignore).*^package main")


def begins(path: Path, *starts: bytes) -> bool:
    """Return whether a file begins with one of these texts."""
    with path.open("rb") as file:
        return file.read(4).startswith(starts)


def decide(project: Project, path: Path) -> Application:
    """Return a program, a script or a jar. `project`: its source code, which can be empty. Raises `NotReady`."""
    if not begins(path, COMPILED, SCRIPT) and path.suffix != ".jar":
        raise NotReady(f"Name the folder of a project or a program for Linux: {path} is neither")
    app = Application(project=project, name=label(re.sub(r"-\d.*", "", path.stem), "app"), path=path)
    project.text = project.text or path.read_bytes().decode("latin-1")
    app.set("command", [path.name], "the program")
    if path.suffix == ".jar":
        words = ["/usr/bin/java", "-Dserver.port=${PORT}", "-jar", path.name]
        app.set("command", words, "as Spring needs it")
        app.set("packages", ["default-jre-headless"], "Debian's Java 21")
        app.set("jit", True, "Java generates machine code")
    for name in ("go.mod", "Cargo.toml", "pom.xml", "build.gradle", "build.gradle.kts"):
        app.use("manifest", name)
    processes.add_declared(app)
    stores.add_database(app)
    if not project.sources:
        app.todo("check that the program listens on ${PORT}, and add its variables and `volumes`")
        if "DATABASE_URL" in project.text:
            stores.postgres(app, "the program has the text DATABASE_URL", has_tls=False)
    elif not app.take("reads port"):
        variables.check_port(app)
    if "go:embed" not in project.text and (folders := project.glob("templates", "static", "public", "views")):
        app.todo(f"the release has only the program. If it reads {folders[0]}, name an archive in `app`")
    return deciding.finish(app)


def of_go(project: Project) -> Path | None:
    """Return the compiled program at the top of a project in Go."""
    found = (path for path in sorted(project.folder.iterdir()) if path.is_file() and begins(path, COMPILED))
    return min(found, key=lambda path: path.name != _go_name(project), default=None)


def _go_name(project: Project) -> str:
    module = re.search(r"(?m)^module\s+(\S+)", project.read("go.mod"))
    return re.sub(r"/v\d+$", "", module[1] if module else "app").rpartition("/")[2]


def _go_main(project: Project) -> str:
    """Return the package with the server of a project in Go."""
    folder, usual = project.folder, ("server", "web", "api", _go_name(project))
    files = (path for depth in range(4) for path in sorted(folder.glob(f"{'*/' * depth}*.go")))
    mains = [file.parent for file in files if MAIN.search(read_text(file))]
    main = min(mains, key=lambda one: (one != folder, one.name not in usual), default=folder)
    return "." if main == folder else f"./{main.relative_to(folder)}"


def way(project: Project, language: Language) -> NotReady:
    """Return the steps after which a project in another language can be deployed."""
    manifest, (pattern, default) = project.glob(language.manifest)[0], language.version
    version = re.search(pattern, f"{project.read(manifest)}\n{project.read('.ruby-version')}")
    marks = {
        "FOLDER": shlex.quote(str(project.folder)),
        "MANIFEST": manifest,
        "STEM": Path(manifest).stem,
        "VERSION": version[1] if version else default,
        "GO_NAME": shlex.quote(_go_name(project)),
        "GO_MAIN": shlex.quote(_go_main(project)),
    }
    text = re.sub(r"@(\w+)@", lambda found: marks[found[1]], language.way.strip().replace("\n", "\n     "))
    return NotReady(f"It is a project of {language.name} ({manifest}), which Tandem does not build. {text}")
