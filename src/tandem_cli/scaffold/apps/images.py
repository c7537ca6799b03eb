"""Projects that their Dockerfile builds, and what a Dockerfile says about a project that does not use it."""

from __future__ import annotations

import re

from tandem_cli.scaffold.apps import deciding, processes, stores
from tandem_cli.scaffold.apps.application import Application
from tandem_cli.scaffold.images import Stage, is_below, obstacles, read_stage

INSTALLED = re.compile(r"(?:apt-get|apt|apk|dnf|yum)\b[^&;\n]*? (?:install|add) ([^&;\n]*)")
# Hosts have these, or releases don't need them.
USUAL = re.compile(
    r"\W.*|bash|build-\w+|ca-cert.*|curl|dumb-init|g\+\+|gcc|git|make|openssl|pkg.*|python3?|tini"
    r"|lib(c6|ffi|jpeg|mariadb|pq|ssl|webp).*|zlib.*|tzdata|wget|.*-dev"
)


def decide(app: Application, file: str) -> Application:
    """Make an application the image that a Dockerfile builds. `file`: its path in the project."""
    project, stage = app.project, read_stage(app.project.folder / file)
    app.source, app.home = "image", stage.folder
    app.language = next((name for name, packages in project.packages.items() if packages), "other")
    for place in (place for branch in ("manifest", "lock", "project") for place in app.signs.places(branch)):
        app.use(*place)  # the image builds them in its own way
    for name, value in stage.variables.items():
        if value and "SECRET" not in name:
            app.use("variable", name)
    if file != "Dockerfile":
        app.set("build.dockerfile", file, "the project's folder is taken for its context")
    for row in app.take("server", "site")[:1]:
        deciding.apply(app, row if app.language == "other" else row._replace(environment={}, todo=""))
    _add_folders(app, stage)
    _start(app, stage, file)
    processes.add_declared(app)
    if {"rails", "pg"} <= project.packages["other"].keys():
        _add_database_of_rails(app)
    elif "rails" not in project.packages["other"]:
        stores.add_database(app)
    if app.get("database"):
        app.set("database.as_owner", True, "an image may change its tables when it starts")
    return deciding.finish(app)


def _add_folders(app: Application, stage: Stage) -> None:
    for name in stage.stored:
        stores.volume(app, name, "a VOLUME of the image")
    for name in stage.writable(app.project.folder):
        if not is_below(name, app.folders):
            app.add("writable", name, "the image writes there")


def _start(app: Application, stage: Stage, file: str) -> None:
    """Set the command, if the image has none, and the port."""
    line = app.web_line()
    if line and not re.search("(?m)^(CMD|ENTRYPOINT) ", stage.text):
        processes.start(app, line.text, app.use(*line.place))
    elif line:  # it may be meant for a buildpack, whose files are elsewhere
        say = app.todo if len(processes.steps(app, line.text)) > 1 else app.note
        say(f"{line.place[0]}: the image's own command runs instead of  {line.text}", *line.place)
    is_told = "${PORT}" in str(app.get("command"))
    if stage.port and not is_told:
        app.set("container_port", stage.port, f"{file}: EXPOSE")
    elif not (is_told or app.signs.get("variable", "PORT") or re.search(r"\bPORT\b", stage.text)):
        app.todo(f"{file} has no EXPOSE: add container_port. A worker has no `port`, `routes` and `health`")
    for text in obstacles(stage):
        app.todo(text)


def _add_database_of_rails(app: Application) -> None:
    """Add Postgres, whose address Rails reads itself, with the further databases for production."""
    stores.postgres(app, "its Gemfile has pg", has_tls=True)
    stores.add_database(app, can_use=True, is_libpq=True)
    production = re.findall(r"(?ms)^production:(.*?)(?=^\w|\Z)", app.project.read("config/database.yml"))
    for name in re.findall(r"(?m)^  (?!primary|variables)([a-z]\w*):\s*$", "".join(production)):
        app.add("database.others", name, "config/database.yml")


def name_unused(app: Application, file: str) -> None:
    """Say that a Dockerfile is not used. That is a TODO if the image has what the entry may lack."""
    stage = read_stage(app.project.folder / file)
    names = dict.fromkeys(" ".join(INSTALLED.findall(stage.text)).split())
    module = (app.get("wsgi") or "").partition(":")[0]
    scripts = re.findall(r"(?m)^(?:CMD|ENTRYPOINT) .*\bpython.*?([\w/-]+)\.py\b", stage.text)
    others = [name for name in scripts if module and not name.replace("/", ".").endswith((module, "manage"))]
    found = {
        "installs {} (see `packages`)": [name for name in names if not USUAL.fullmatch(name)],
        "keeps data in {} (see `volumes`)": [] if app.folders else stage.stored,
        "starts {}.py (see `command`)": others,
    }
    more = "".join(f"; it {text.format(', '.join(items))}" for text, items in found.items() if items)
    say = app.todo if more and not app.get("static") else app.note
    say(f"{file} is not used{more}. To use it, name it in --app", "manifest", file)
