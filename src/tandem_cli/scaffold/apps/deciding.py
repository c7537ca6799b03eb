"""The last steps from signs to keys, which all kinds of projects share, and the remarks about unused signs."""

from __future__ import annotations

import re

from tandem_cli.scaffold.apps import platforms, processes, stores, variables
from tandem_cli.scaffold.apps.application import Application
from tandem_cli.scaffold.apps.project import COMPOSE, Project
from tandem_cli.scaffold.apps.tables import Framework
from tandem_cli.scaffold.signs import Place, Remark

# By the branch of the signs, what is said about those that nothing uses. Other platforms' keys are a TODO, too.
NOTES = {
    "variable": "these variables stay unset",
    "framework": "no key follows from",
    "lock": "not used",
}
OF_TOOLS = re.compile("compose|Dockerfile|mkdocs|hugo|_config")  # manifests that start nothing else
TODOS = {
    "manifest": "what these files describe is neither built nor started",
    "folder": "these folders get no volume",
    "script": "these scripts of package.json never run; a process needs an entry with `part_of`",
    "project": "the projects in these folders are neither built nor started; add those that it needs with --app",
}


def apply(app: Application, row: Framework) -> None:
    """Add what a framework or library needs."""
    for name, value in row.environment.items():
        if value != f"${{{name}}}":
            app.set(f"environment.{name}", value, row.name)
    for name in row.writable:
        app.add("writable", app.inside(name), row.name)
    for name in row.data:
        stores.volume(app, name, f"{row.name} keeps uploads there")
    if row.todo:
        app.todo(f"{row.name}: {row.todo}")


def finish(app: Application) -> Application:
    """Add what follows from the signs in the same way for all languages."""
    for row in app.take("library", "needs redis"):
        apply(app, row)
    stores.add_redis(app)
    variables.add_declared(app)
    stores.add_folders(app)
    processes.finish(app)
    stores.finish(app)
    variables.finish(app)
    pages = [row.name for row in app.take("health")]
    if app.is_web and "health" not in app.keys and "health/ready" not in app.project.text:  # the default
        source = "a route in the code" if pages else "no page for it was found"
        app.set("health", pages[0] if pages else "tcp", source)
    clients = " and ".join(row.name for row in app.take("internet"))
    if not app.is_web:
        app.set("connects", ["internet"], "it answers no requests, so it is likely to send some")
    elif clients:
        app.todo(f"it uses {clients}. If it connects to other servers, add  connects: [internet]")
    return app


def remarks(project: Project) -> list[Remark]:
    """Return the notes and TODOs of a project, with one for each branch of the signs that nothing has used."""
    for name in project.glob(*COMPOSE):
        builds = re.findall(r"(?m)^\s+(?:build:|<<: \*)", project.read(name))
        if len(builds) > 1 and name.count(".") == 1:  # not such as compose.dev.yml
            project.signs.todo(f"{name} may have further processes; --compose reads it", "manifest", name)
    found = []
    for remark, places in project.signs.remarks(_explain).items():
        names = dict.fromkeys(".".join(place[1:] if remark.is_todo else place[1:2]) for place in places)
        found.append(Remark(f"{remark.text}: {', '.join(names)}".removesuffix(": "), remark.is_todo))
    return list(dict.fromkeys(found))


def _explain(place: Place) -> Remark:
    """Return why a sign is not used."""
    branch = place[0]
    if branch == "manifest" and OF_TOOLS.search(place[-1]):
        return Remark("left out")
    if platforms.meaning(place)[0] == "harmless":
        return Remark(f"left out of {branch}")
    return Remark((NOTES | TODOS).get(branch, f"{branch} is not translated"), is_todo=branch not in NOTES)
