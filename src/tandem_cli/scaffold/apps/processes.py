"""The keys for what a project declares about its processes: the server, steps before it, workers and timers."""

from __future__ import annotations

import re
import shlex

from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog.cron import as_calendar

from tandem_cli.scaffold.apps import shell
from tandem_cli.scaffold.apps.application import SERVICE, Application
from tandem_cli.scaffold.apps.platforms import Declared
from tandem_cli.scaffold.apps.project import section
from tandem_cli.scaffold.apps.tables import Framework
from tandem_cli.scaffold.signs import Entry, describe

# They write files, which only a build can.
OF_BUILD = re.compile(r"\b(build|collectstatic|compile\w*|compress|generate|tsc|sass|webpack)\b(?![/.])")
MIGRATION = re.compile(r"migrat|upgrade|\bdb[: ](push|prepare|setup)")
INSTALLS = re.compile(r"(python3? -m )?(pip3?|uv|poetry|pipenv|p?npm|yarn|bun) (install|ci|i|sync)\b.*|yarn")
SCHEDULER = re.compile(r"(?<![a-z])((celery)?beat|clock|cron|scheduler?)(?![a-z])")
FOR_DEVELOPMENT = re.compile(r"\b(runserver|flask( --?\w+( \S+)?)* run|nodemon|reload|watch)\b| dev($| -)")
# Of Debian, without the servers that the platform has.
PACKAGE = re.compile(r"(?!nginx|postgresql($|-\d)|haproxy|redis($|-server)|rabbitmq)[a-z0-9][a-z0-9+.-]+")
TOOLS = ("npm", "pnpm", "yarn", "bun", "deno", "turbo", "nx", "lerna", "make", "bin/start-nginx")


def steps(app: Application, line: str) -> list[str]:
    """Return the commands of a line, with those of npm's scripts and of plain shell scripts in their place."""
    if app.source == "image":
        return shell.steps_of(line, {})
    plain = shell.SHELL_SCRIPT.sub(lambda found: shell.plain(app.project.read(found[1])) or found[0], line)
    return shell.steps_of(plain, app.project.scripts)


def start(app: Application, line: str, source: str) -> None:
    """Set the command of a server. The builds and migrations in its line get their own keys."""
    *before, last = steps(app, line) or [line]
    set_command(app, app, [*sorted_out(app, before, source), shell.with_port(last)], source)


def sorted_out(app: Application, given: list[str], source: str, is_release: bool = False) -> list[str]:
    """Add the steps that belong to the build or the migration to their keys, and return the others."""
    others = []
    for step in (step for step in given if not INSTALLS.fullmatch(step)):
        is_build = OF_BUILD.search(step) and app.source == "app"
        if MIGRATION.search(step) or (is_release and not is_build):
            app.add("database.migrate", step, source)  # a list of steps until `finish`
        elif is_build:
            app.add("build.commands", shell.one_command([step]), source)
        else:
            others.append(step)
    return others


def set_command(app: Application, entry: Entry, given: list[str], source: str) -> None:
    """Set the command of the entry of an application or its part, and the variables that its line sets."""
    variables, words = shell.command_of(*given)
    variables.pop("PORT", None)
    own = [f"{name}={variables.pop(name)}" for name in list(variables) if "${PORT}" in variables[name]]
    entry.set("command", ["/usr/bin/env", *own, *words] if own else words, source)
    for name, value in variables.items():
        entry.set(f"environment.{name}", value, source)
    _check_programs(app, given)


def _check_programs(app: Application, given: list[str]) -> None:
    """Add a TODO for each program in these steps that a release does not have."""
    if app.source == "image":
        return
    for program in shell.programs(" && ".join(given)):
        names = {program, f"{program}-cli", f"@{program}js/cli", f"@{program}/cli"}
        if names & section(app.project.package, "dependencies").keys():
            continue
        if program in TOOLS or re.match(r"pm2|/(?!usr/|bin/)", program):
            app.todo(f"a running release has no {program}: write the commands without it, or a Dockerfile")
        for name in names & section(app.project.package, "devDependencies").keys():
            app.todo(f"releases have no devDependencies: move {name} to `dependencies`, and update the lock")


def add_declared(app: Application) -> None:
    """Add all but the server: release steps, builds, further processes, packages and the health page."""
    for one in app.declared("release"):
        sorted_out(app, steps(app, one.text), app.use(*one.place), is_release=True)
    if app.source == "app":
        _add_build(app)
    for one in app.declared("health"):
        if app.is_web and re.fullmatch(r"/[\w./-]*", one.text):
            app.set("health", one.text, app.use(*one.place))
    for one in (*app.declared("process"), *app.declared("timer")):
        _add_part(app, one)


def _add_build(app: Application) -> None:
    """Add the declared steps of the build, and packages. A sign stays unused unless all of it is understood."""
    for one in app.declared("build"):
        given = steps(app, one.text)
        if ".sh" not in str(given) and not sorted_out(app, given, describe(one.place)):
            app.use(*one.place)
    for one in app.declared("packages"):
        names = [name for name in one.text.split(" && ") if name != "..."]
        if all(map(PACKAGE.fullmatch, names)):
            for name in names:
                app.add("packages", name, one.place[0])
            app.use(*one.place)


def _add_part(app: Application, line: Declared) -> None:
    """Add a process. If there is no server, the first one is the service itself."""
    given, part, when = steps(app, line.text), Entry(), (*line.place[:-1], "schedule")
    if FOR_DEVELOPMENT.search(" ".join(given)) or not given:
        app.todo(f"{describe(line.place)} seems to be for development, and is left out", *line.place)
        return
    if line.place[:2] == ("app.json", "cron"):
        if not (schedule := as_calendar(str(app.signs.get(*when)))):
            return
        part.set("schedule", schedule, app.use(*when))
    elif not app.is_web and "command" not in app.keys:
        part = app
    if SCHEDULER.search(f"{line.name} {line.text}") and "schedule" not in part.keys:
        part.set("run_on", "one_host", "a scheduler must not run twice")
    set_command(app, part, given, app.use(*line.place))
    if part is not app and part.keys not in [other.keys for _, other in app.parts]:
        app.parts.append((line.name, part))


def finish(app: Application) -> None:
    """Add the migrations of the project's tool, and name the workers that it may lack."""
    parts = [part.keys for _, part in app.parts]
    commands = " ".join(word for keys in (app.keys, *parts) for word in keys.get("command", ()))
    if tools := app.take("migrations"):
        _add_migration(app, tools[0], app.get("wsgi") or commands)
    if given := app.get("database.migrate"):
        app.set("database.migrate", shell.one_command(given), app.sources["database.migrate"])
        _check_programs(app, given)
    for name in app.signs.names("script"):
        if all(step in commands for step in steps(app, app.project.scripts[name])):
            app.use("script", name)
    has_worker = not app.is_web or any("run_on" not in keys and "schedule" not in keys for keys in parts)
    if (queues := app.take("queue")) and not has_worker:
        words = queues[0].command.replace("@MODULE@", _celery_module(app)).split() or ["..."]
        keys = f"part_of: {SERVICE}  and  command: [{', '.join(words)}]"
        app.todo(f"{queues[0].name} needs a worker: add an entry with  {keys}")


def _add_migration(app: Application, tool: Framework, commands: str) -> None:
    target = re.search(r"\b[a-zA-Z_][\w.]*:[a-zA-Z_]\w*(\(\))?", commands)
    command = tool.command.replace("@WSGI@", shlex.quote(target[0] if target else "app"))
    # An image need not have the tools of npm or pip.
    if not app.get("database") or (app.source == "image" and tool.language != "other"):
        app.todo(f"unless it migrates its database when it starts, something must run  {command}")
    elif not MIGRATION.search(str(app.get("database.migrate"))):
        app.add("database.migrate", command, tool.name)
        if tool.todo:
            app.todo(tool.todo)


def _celery_module(app: Application) -> str:
    files = [name for name, text in app.project.sources.items() if re.search(r"Celery\(|import celery", text)]
    file = min(files, key=lambda name: "celery" not in name, default="MODULE")
    return re.sub(rf"^(src|{app.get('working_dir')})/|(/__init__)?\.py$", "", file).replace("/", ".")
