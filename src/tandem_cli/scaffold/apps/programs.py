"""Compiled programs, and the way to one, or to an image, for the languages that releases can't build."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

from tandem_cli.scaffold.application import label
from tandem_cli.scaffold.apps import deciding, processes, stores, variables
from tandem_cli.scaffold.apps.application import Application
from tandem_cli.scaffold.apps.project import NotReady, Project

COMPILED, SCRIPT = b"\x7fELF", b"#!"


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
        app.set(
            "command", ["/usr/bin/java", "-Dserver.port=${PORT}", "-jar", path.name], "as Spring needs it"
        )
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
    elif ".Run()" not in project.text:  # Gin then reads PORT
        variables.check_port(app)
    if "go:embed" not in project.text and (folders := project.glob("templates", "static", "public", "views")):
        app.todo(
            f"the release has only the program. If it reads {folders[0]}, name an archive with both in `app`"
        )
    return deciding.finish(app)


def of_go(project: Project) -> Path | None:
    """Return the compiled program at the top of a project in Go."""
    found = (path for path in sorted(project.folder.iterdir()) if path.is_file() and begins(path, COMPILED))
    return min(found, key=lambda path: path.name != _go_name(project), default=None)


def _go_name(project: Project) -> str:
    module = re.search(r"(?m)^module\s+(\S+)", project.read("go.mod"))
    return re.sub(r"/v\d+$", "", module[1] if module else "app").rpartition("/")[2]


def way(project: Project, language: dict[str, str]) -> NotReady:
    """Return the steps after which a project in another language can be deployed."""
    folder, manifest = project.folder, project.glob(language["manifest"])[0]
    marks = {"FOLDER": shlex.quote(str(folder)), "MANIFEST": manifest, "STEM": Path(manifest).stem}
    marks["VERSION"] = [*re.findall(r"<TargetFramework>net(\d+\.\d)", project.read(manifest)), "10.0"][0]
    files = (path for depth in range(4) for path in sorted(folder.glob(f"{'*/' * depth}*.go")))
    mains = [
        path
        for path in files
        if re.search(r"(?ms)\A(?!.*build ignore).*^package main", project.read(str(path.resolve())))
    ]
    usual = ("server", "web", "api", name := _go_name(project))
    main = min(
        mains, key=lambda path: (path.parent != folder, path.parent.name not in usual), default=folder / "_"
    )
    marks |= {
        "GO_NAME": shlex.quote(name),
        "GO_MAIN": shlex.quote(f"./{main.parent.relative_to(folder)}".removesuffix("/.")),
    }
    text = (
        re.sub(r"@([A-Z_]+)@", lambda found: marks[found[1]], language["way"])
        .strip()
        .replace("\n", "\n     ")
    )
    return NotReady(
        f"It is a project of {language['name']} ({manifest}), which Tandem does not build. {text}"
    )
