"""Projects that their Dockerfile builds, and what a Dockerfile says about a project that does not use it."""

from __future__ import annotations

import re

from tandem_cli.scaffold import images
from tandem_cli.scaffold.apps import deciding, processes, stores
from tandem_cli.scaffold.apps.application import Application
from tandem_cli.scaffold.dockerfile import Stage, read_stage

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
    for name in (name for name, value in stage.variables.items() if value and "SECRET" not in name):
        app.use("variable", name)
    if file != "Dockerfile":
        app.set("build.dockerfile", file, "the project's folder is taken for its context")
    for row in app.take("server", "site")[:1]:
        deciding.apply(app, row if app.language == "other" else row._replace(environment={}, todo=""))
    _add_folders(app, stage)
    for line in app.declared("web")[:1]:
        if not re.search("(?m)^(CMD|ENTRYPOINT) ", stage.text):
            processes.start(app, line.text, app.use(*line.place))
        else:  # the line may be meant for a buildpack, whose files are elsewhere
            say = app.todo if processes.steps(app, line.text)[1:] else app.note
            say(f"{line.place[0]}: the image's own command runs instead of  {line.text}", *line.place)
    _add_port(app, stage, file)
    processes.add_declared(app)
    if "rails" in project.packages["other"]:
        _add_rails(app)
    else:
        stores.add_database(app)
    if app.get("database"):
        app.set("database.as_owner", True, "an image may change its tables when it starts")
    return deciding.finish(app)


def _add_folders(app: Application, stage: Stage) -> None:
    for name in images.stored(stage):
        stores.volume(app, name, "a VOLUME of the image")
    for name in images.writable(stage, app.project.folder):
        if f":{name.rpartition('/')[0]}:" not in str(app.get("volumes")):
            app.add("writable", name, "the image writes there")


def _add_port(app: Application, stage: Stage, file: str) -> None:
    reads_port = app.signs.get("variable", "PORT") or "PORT" in stage.text
    if (port := images.exposed(stage)) and "${PORT}" not in str(app.get("command")):
        app.set("container_port", port, f"{file}: EXPOSE")
    elif not reads_port and "${PORT}" not in str(app.get("command")):
        app.todo(
            f"{file} has no EXPOSE: add container_port. For a worker, remove `port`, `routes` and `health`"
        )
    is_fpm = "fpm" in stage.base and not re.search("nginx|caddy", stage.text)
    if is_fpm or re.search(r"s6-overlay|linuxserver|serversideup", stage.base + stage.text):
        app.todo("an image with s6-overlay, or only php-fpm, does not run here: see docs/how-to/images.md")


def _add_rails(app: Application) -> None:
    if "rails/health" in app.project.read("config/routes.rb"):
        app.set("health", "/up", "config/routes.rb")
    if "pg" in app.project.packages["other"]:
        stores.postgres(app, "its Gemfile has pg", has_tls=True)
        stores.add_database(app, can_use=True, is_libpq=True)
        production = "".join(
            re.findall(r"(?ms)^production:(.*?)(?=^\w|\Z)", app.project.read("config/database.yml"))
        )
        for name in re.findall(r"(?m)^  (?!primary|variables)([a-z]\w*):\s*$", production):
            app.add("database.others", name, "config/database.yml")


def name_unused(app: Application, file: str) -> None:
    """Say that a Dockerfile is not used. That is a TODO if the image has what the entry may lack."""
    stage = read_stage(app.project.folder / file)
    names = {name: 0 for line in INSTALLED.findall(stage.text) for name in line.split()}
    starts = (
        re.findall(r"(?m)^(?:CMD|ENTRYPOINT) (.*\bpython.*\.py\b.*)", stage.text) if app.get("wsgi") else []
    )
    found = {
        "installs {} (see `packages`)": [name for name in names if not USUAL.fullmatch(name)],
        "keeps data in {} (see `volumes`)": [] if app.get("volumes") else images.stored(stage),
        "starts {} (see `command`)": [
            line for line in starts if not re.search(rf"\b({app.get('wsgi').split(':')[0]}|manage)\.py", line)
        ],
    }
    more = "".join(f"; it {text.format(', '.join(items))}" for text, items in found.items() if items)
    say = app.todo if more and not app.get("static") else app.note
    say(f"{file} is not used{more}. To use it, name it in --app", "manifest", file)
