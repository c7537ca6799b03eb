"""The last steps from signs to keys, which all kinds of projects share, and the remarks about unused signs."""

from __future__ import annotations

import re

from tandem_cli.scaffold.apps import platforms, processes, stores, variables
from tandem_cli.scaffold.apps.application import Application
from tandem_cli.scaffold.apps.project import COMPOSE, Project
from tandem_cli.scaffold.apps.tables import Framework
from tandem_cli.scaffold.signs import Remark

HEALTH = re.compile(r"""\b(?:app|fastify|server)\.(?:get|route)\(\s*["'`](/(?:health[\w/-]*|up))["'`]""")
# By the branch of the signs, what is said about those that nothing uses. Other platforms' keys are a TODO, too.
NOTES = {
    "variable": "these variables stay unset",
    "framework": "no key follows from",
    "lock": "not used",
    "harmless": "left out",
}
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
    if app.is_web and "health" not in app.keys and "health/ready" not in app.project.text:
        page = HEALTH.search(app.project.text)
        app.set(
            "health",
            page[1] if page else "tcp",
            "a route in the code" if page else "no page for it was found",
        )
    addons = re.sub(r"heroku-(postgresql|redis)[\w:-]*|\W", "", str(app.signs.get("app.json", "addons")))
    if not addons and (app.get("database") or app.get("redis")):
        app.use("app.json", "addons")
    clients = " and ".join(row.name for row in app.take("internet"))
    if not app.is_web:
        app.set("connects", ["internet"], "it answers no requests, so it is likely to send some")
    elif clients:
        app.todo(f"it uses {clients}. If it connects to other servers, add  connects: [internet]")
    return app


def remarks(project: Project) -> list[Remark]:
    """Return the notes and TODOs of a project, with one for each branch of the signs that nothing has used."""
    for name in project.glob(*COMPOSE):
        if name.count(".") == 1 and re.findall(r"(?m)^\s+(?:build:|<<: \*)", project.read(name))[1:]:
            project.signs.todo(f"{name} may have further processes; --compose reads it", "manifest", name)
    found, unused = [], dict[str, list[str]]()
    for one in project.signs.remarks(lambda place: Remark("", place=place)):
        branch, key = (*one.place, "")[0], ".".join(one.place[1:])
        if one.text:
            found.append(Remark(one.text, one.is_todo))
        elif branch == "manifest" and re.search(r"compose|Dockerfile|mkdocs|hugo|_config", key):
            unused.setdefault("harmless", []).append(key)
        elif platforms.meaning(one.place)[0] == "harmless":
            unused.setdefault("harmless", []).append(f"{one.place[1]} of {branch}")
        else:
            unused.setdefault(branch, []).append(key)
    for branch, names in unused.items():
        text = (NOTES | TODOS).get(branch, f"{branch} is not translated")
        found.append(
            Remark(f"{text}: {', '.join(dict.fromkeys(names))}".removesuffix(": "), branch not in NOTES)
        )
    return list(dict.fromkeys(found))
